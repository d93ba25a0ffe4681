package backup

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/query/summary"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/support/checksum"
)

const (
	version = 1
	// recordPrefix precedes "<tenant>/<block id>" in the name of a record. It says that the block has passed
	// its check. Earlier releases first wrote it empty.
	recordPrefix = "~backup/blocks/"
	lastRunName  = "~backup/last.json"
	// maxObject is above the largest manifest and pinned trace.
	maxObject = 1 << 30
)

// record lists the objects of a block.
type record struct {
	Version int         `json:"version"`
	Objects []objectSum `json:"objects"`
}

// objectSum describes the bytes that were written to it.
type objectSum struct {
	Name  string `json:"name"`
	Bytes int64  `json:"bytes"`
	Sum   uint32 `json:"content_crc32c"` // 0: unknown
}

// Write implements io.Writer.
func (o *objectSum) Write(p []byte) (int, error) {
	o.Bytes, o.Sum = o.Bytes+int64(len(p)), checksum.Update(o.Sum, p)
	return len(p), nil
}

func (o objectSum) check(name string, got objectSum) error {
	if got.Bytes != o.Bytes || (o.Sum != 0 && got.Sum != o.Sum) {
		return fmt.Errorf("%s: %w", name, errDiffers)
	}
	return nil
}

func recordName(k blockKey) string { return recordPrefix + k.Tenant + "/" + k.ID }

// objectsOf returns the objects of a block as it was checked. Without a record, only their present sizes are known.
func (c *Copy) objectsOf(ctx context.Context, k blockKey) (_ []objectSum, checked bool, err error) {
	if c.has(recordName(k)) {
		var rec record
		if err := readJSON(ctx, c.b, recordName(k), &rec); !isDamage(err) {
			return rec.Objects, true, err
		}
	}
	folder := c.below(k.folder())
	if len(folder) == 0 {
		return folder.sizesOf(k), false, nil
	}
	notes := slices.DeleteFunc(c.proofs()[k], func(name string) bool { return name == recordName(k) })
	if len(notes) > 0 { // other objects in the folder must not get into the record, which lets pruning remove them
		folder, err = c.written(ctx, k, notes)
	}
	return folder.sizesOf(k), false, err
}

func (l listing) sizesOf(k blockKey) (objects []objectSum) {
	meta, _ := l.find(k.folder() + block.MetaName)
	for _, o := range l.below(k.folder()) {
		// A summary may have names and IDs of traces that are deleted later, and the backend worker builds it again.
		isSummary := strings.HasPrefix(o.Name, k.folder()+summary.Prefix)
		if o != meta && !isSummary && !strings.HasSuffix(o.Name, bucket.Unreadable) {
			objects = append(objects, objectSum{Name: strings.TrimPrefix(o.Name, k.folder()), Bytes: o.Size})
		}
	}
	return append(objects, objectSum{Name: block.MetaName, Bytes: meta.Size})
}

func writeJSON(ctx context.Context, b bucket.Bucket, name string, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return put(ctx, b, name, checksum.AddToJSON(text))
}

// put writes an object and reads it back.
func put(ctx context.Context, b bucket.Bucket, name string, content []byte) error {
	if err := b.Put(ctx, name, bytes.NewReader(content), int64(len(content))); err != nil {
		return err
	}
	_, err := readSum(ctx, b, name, sumOf(name, content))
	return err
}

func sumOf(name string, content []byte) objectSum {
	return objectSum{name, int64(len(content)), checksum.Of(content)}
}

func readJSON(ctx context.Context, b bucket.Bucket, name string, into any) error {
	text, err := bucket.ReadAll(ctx, b, name, maxObject)
	if err != nil {
		return err
	}
	var head struct{ Version int }
	if err := cmp.Or(checksum.CheckJSON(text), json.Unmarshal(text, &head)); err != nil {
		return fmt.Errorf("%s: %w: %w", name, errDiffers, err)
	}
	if head.Version != version {
		return fmt.Errorf("%s has the format version %d; use a later release of tempod", name, head.Version)
	}
	return json.Unmarshal(text, into)
}
