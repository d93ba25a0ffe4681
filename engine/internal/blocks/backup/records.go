package backup

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/bucket"
	"github.com/ringctl/ringctl/engine/catalog"
	"github.com/ringctl/ringctl/engine/internal/checksum"
)

const (
	version = 1
	// recordPrefix precedes "<tenant>/<block id>" in the name of a record. A record is written empty before its block,
	// which marks the block as part of the backup, and gets its content once the block is checked.
	recordPrefix = "~backup/blocks/"
	lastRunName  = "~backup/last.json"
	maxRecord    = 16 << 20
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
	Sum   uint32 `json:"content_crc32c"`
}

// Write implements io.Writer.
func (o *objectSum) Write(p []byte) (int, error) {
	o.Bytes, o.Sum = o.Bytes+int64(len(p)), checksum.Update(o.Sum, p)
	return len(p), nil
}

// lastRun tells an operator what a copy has.
type lastRun struct {
	Version  int       `json:"version"`
	Began    time.Time `json:"began"`
	Finished bool      `json:"finished"`
	Missing  []string  `json:"missing,omitempty"`
}

func recordName(k blockKey) string { return recordPrefix + k.tenant + "/" + k.id }

// readRecords returns [run.recorded]. A block is untouched if it is whole, and no object is newer than its record.
func readRecords(
	ctx context.Context, b bucket.Bucket, held map[string]*catalog.TenantBlocks,
) (map[blockKey]bool, error) {
	records, written := map[blockKey]bucket.Object{}, map[blockKey]time.Time{}
	err := b.List(ctx, "", func(o bucket.Object) error {
		name, isRecord := strings.CutPrefix(o.Name, recordPrefix)
		switch parts := strings.Split(name, "/"); {
		case len(parts) < 2:
		case isRecord:
			records[blockKey{parts[0], parts[1]}] = o
		case o.Modified.After(written[blockKey{parts[0], parts[1]}]):
			written[blockKey{parts[0], parts[1]}] = o.Modified
		}
		return nil
	})
	whole, recorded := allBlocks(held), map[blockKey]bool{}
	for k, o := range records {
		recorded[k] = whole[k] && o.Size > 0 && !written[k].After(o.Modified)
	}
	return recorded, err
}

func writeJSON(ctx context.Context, b bucket.Bucket, name string, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	text = checksum.AddToJSON(text)
	return b.Put(ctx, name, bytes.NewReader(text), int64(len(text)))
}

func readJSON(ctx context.Context, b bucket.Bucket, name string, into any) error {
	text, err := bucket.ReadAll(ctx, b, name, maxRecord)
	if err != nil {
		return err
	}
	return cmp.Or(checksum.CheckJSON(text), json.Unmarshal(text, into))
}
