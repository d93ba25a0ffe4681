package tracemarks

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/support/checksum"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// An object is named prefix + tenant + "/" + kind + "-" + id.
const (
	prefix = "~marks/"

	kindDeletion = "deletion" // id: a UUID of version 7
	kindProgress = "progress" // id: progressID
	kindPin      = "pin"      // id: of the trace
	kindSpans    = "spans"    // the trace when it was pinned; written before its pin
	kindLate     = "late"     // further spans, which the backend worker has found

	progressID = "blocks"
)

// formatVersion is the version of the JSON objects. A later one is an error, because its traces could not be hidden.
const formatVersion = 1

// maxObject bounds the size of an object that is read.
const maxObject = 256 << 20

// ErrDamaged is wrapped by errors about an object that is not what was written.
var ErrDamaged = errors.New("the object is damaged")

// Origin records the time, the actor and the reason of a mark.
type Origin struct {
	Time   time.Time `json:"time"`
	Actor  string    `json:"actor"`
	Reason string    `json:"reason"`
}

// Deletion is one request to delete traces.
type Deletion struct {
	ID string `json:"id"`
	Origin
	Traces []block.HexID `json:"trace_ids"`
}

// Pin keeps a trace beyond the retention.
type Pin struct {
	Trace block.HexID `json:"trace_id"`
	Origin
}

// Progress is the state of the backend worker that owns the tenant.
type Progress struct {
	// Deletions lists the ids of the deletions that Clean and Pending refer to.
	Deletions []string `json:"deletions"`
	// Clean lists the blocks that have no trace of these, and no spans that a pin lacks.
	Clean []block.ID `json:"clean"`
	// Pending counts the blocks that have a deleted trace, or could not be examined.
	Pending int `json:"pending"`
}

// envelope adds the format version to the content of an object.
type envelope[T any] struct {
	Version int `json:"version"`
	Value   T   `json:"value"`
}

func objectName(tenantID, kind, id string) string { return prefix + tenantID + "/" + kind + "-" + id }

func parseName(name string) (tenantID, kind, id string, ok bool) {
	tenantID, rest, _ := strings.Cut(strings.TrimPrefix(name, prefix), "/")
	kind, id, ok = strings.Cut(rest, "-")
	return tenantID, kind, id, ok && tenant.Valid(tenantID) == nil
}

func readJSON[T any](ctx context.Context, b bucket.Bucket, name string) (*T, error) {
	raw, err := bucket.ReadAll(ctx, b, name, maxObject)
	if err != nil {
		return nil, err
	}
	var e envelope[T]
	if err := cmp.Or(checksum.CheckJSON(raw), json.Unmarshal(raw, &e)); err != nil {
		return nil, fmt.Errorf("parse %s: %w: %w", name, ErrDamaged, err)
	}
	if e.Version != formatVersion {
		return nil, fmt.Errorf("parse %s: format version %d, this build reads %d", name, e.Version, formatVersion)
	}
	return &e.Value, nil
}

func writeJSON[T any](ctx context.Context, b bucket.Bucket, name string, value T) error {
	raw, err := json.Marshal(envelope[T]{formatVersion, value})
	if err != nil {
		return err
	}
	return write(ctx, b, name, checksum.AddToJSON(raw))
}

// readSpans reads a copy of spans.
func readSpans(ctx context.Context, b bucket.Bucket, name string) ([]byte, error) {
	raw, err := bucket.ReadAll(ctx, b, name, maxObject+int64(checksum.ProtoSize))
	if err != nil {
		return nil, err
	}
	return checksum.CutProto(raw)
}

func writeSpans(ctx context.Context, b bucket.Bucket, name string, otlp []byte) error {
	return write(ctx, b, name, checksum.AddToProto(slices.Clip(otlp)))
}

func write(ctx context.Context, b bucket.Bucket, name string, raw []byte) error {
	return b.Put(ctx, name, bytes.NewReader(raw), int64(len(raw)))
}
