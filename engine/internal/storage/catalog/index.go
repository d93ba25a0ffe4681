package catalog

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// A tenant's index is the object IndexPrefix + tenant + indexSuffix. Tenant ids
// never contain "~", so it cannot collide with a tenant's folder.
const (
	IndexPrefix = "~index/"
	indexSuffix = ".json.gz"
)

// IndexVersion is the format version of indexes. Other versions are not read.
const IndexVersion = 1

// Size limits of an index, compressed and decompressed: about half a million
// blocks.
const (
	maxIndex     = 256 << 20
	maxIndexJSON = 1 << 30
)

// Index lists the visible blocks of a tenant at one point in time.
type Index struct {
	Version int    `json:"version"`
	Tenant  string `json:"tenant"`
	// Built is the time at which the bucket was listed, by the writer's clock.
	Built time.Time `json:"built"`
	// Blocks are the visible blocks without Groups and Fields.
	Blocks []*block.Meta `json:"blocks"`
	// Traces are the trace indexes. Blocks need not be in one.
	Traces []TraceIndex `json:"trace_indexes,omitempty"`
	// Summaries are those in the folders of Blocks, see [TenantBlocks.Summaries].
	Summaries []string `json:"summaries,omitempty"`
}

// IndexName returns the object name of a tenant's index.
func IndexName(tenantID string) string { return IndexPrefix + tenantID + indexSuffix }

// indexTenant returns the tenant of an index object.
func indexTenant(name string) (string, bool) {
	rest, ok1 := strings.CutPrefix(name, IndexPrefix)
	t, ok2 := strings.CutSuffix(rest, indexSuffix)
	return t, ok1 && ok2 && tenant.Valid(t) == nil
}

// Encode returns the content of the index object.
func (x *Index) Encode() ([]byte, error) {
	var b bytes.Buffer
	z, err := gzip.NewWriterLevel(&b, gzip.BestSpeed)
	if err != nil {
		return nil, fmt.Errorf("encode index: %w", err)
	}
	if err := errors.Join(json.NewEncoder(z).Encode(x), z.Close()); err != nil {
		return nil, fmt.Errorf("encode index: %w", err)
	}
	return b.Bytes(), nil
}

// ParseIndex decodes and checks the content of an index object.
func ParseIndex(b []byte) (*Index, error) {
	z, err := gzip.NewReader(bytes.NewReader(b))
	if err != nil {
		return nil, fmt.Errorf("parse index: %w", err)
	}
	plain, err := io.ReadAll(io.LimitReader(z, maxIndexJSON+1))
	if err == nil && len(plain) > maxIndexJSON {
		err = fmt.Errorf("larger than %d bytes", maxIndexJSON)
	}
	if err != nil {
		return nil, fmt.Errorf("parse index: %w", err)
	}
	x := new(Index)
	if err := json.Unmarshal(plain, x); err != nil {
		return nil, fmt.Errorf("parse index: %w", err)
	}
	if x.Version != IndexVersion {
		return nil, fmt.Errorf("parse index: format version %d, this build reads %d", x.Version, IndexVersion)
	}
	if err := tenant.Valid(x.Tenant); err != nil {
		return nil, fmt.Errorf("parse index: %w", err)
	}
	for i, m := range x.Blocks {
		if m == nil || m.Tenant != x.Tenant || uuid.Validate(m.ID) != nil || m.DataIndex > m.DataBytes {
			return nil, fmt.Errorf("parse index: entry %d is not a block of tenant %s", i, x.Tenant)
		}
		stripDetails(m)
	}
	for _, t := range x.Traces {
		if uuid.Validate(t.ID) != nil {
			return nil, fmt.Errorf("parse index: %q is not a trace index", t.ID)
		}
	}
	return x, nil
}

// ErrUnusable matches errors about the content of an index.
var ErrUnusable = errors.New("unusable index")

type unusable struct{ error }

// Is implements the interface of package errors.
func (unusable) Is(target error) bool { return target == ErrUnusable }

// Unwrap returns the cause.
func (u unusable) Unwrap() error { return u.error }

// ReadIndex reads the index of a tenant. The error wraps bucket.ErrNotFound if
// there is none.
func ReadIndex(ctx context.Context, b bucket.Bucket, tenantID string) (*Index, error) {
	raw, err := bucket.ReadAll(ctx, b, IndexName(tenantID), maxIndex)
	if err != nil {
		return nil, fmt.Errorf("read index of tenant %s: %w", tenantID, err)
	}
	x, err := ParseIndex(raw)
	if err == nil && x.Tenant != tenantID {
		err = fmt.Errorf("it describes tenant %s", x.Tenant)
	}
	if err != nil {
		return nil, fmt.Errorf("read index of tenant %s: %w", tenantID, unusable{err})
	}
	return x, nil
}

// RemoveIndex removes the index of a tenant that has no blocks left.
func RemoveIndex(ctx context.Context, b bucket.Bucket, tenantID string) error {
	if err := b.Delete(ctx, IndexName(tenantID)); err != nil {
		return fmt.Errorf("remove index of tenant %s: %w", tenantID, err)
	}
	return nil
}

// PutIndex writes the index of a tenant, and sets its version. x.Blocks are the visible blocks at the time x.Built.
func PutIndex(ctx context.Context, b bucket.Bucket, x Index) error {
	x.Version, x.Built, x.Blocks = IndexVersion, x.Built.UTC(), slices.Clone(x.Blocks)
	for i, m := range x.Blocks {
		c := *m
		x.Blocks[i] = stripDetails(&c)
	}
	raw, err := x.Encode()
	if err == nil {
		err = b.Put(ctx, IndexName(x.Tenant), bytes.NewReader(raw), int64(len(raw)))
	}
	if err != nil {
		return fmt.Errorf("write index of tenant %s: %w", x.Tenant, err)
	}
	return nil
}
