package tempoblock

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/debug"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/blockparts"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/durable"
)

// Convert writes a Tempo block in the format of package block to the new local folder dir.
// The copy has the same id. Scratch files are in dir+".tmp" until Convert returns.
func Convert(ctx context.Context, b bucket.Bucket, tenantID, id, dir string) (m *block.Meta, err error) {
	scratch := dir + ".tmp"
	defer func() {
		if err = errors.Join(err, os.RemoveAll(scratch)); err != nil {
			err = fmt.Errorf("convert Tempo block %s: %w", id, err)
		}
	}()
	if err := os.MkdirAll(scratch, 0o700); err != nil {
		return nil, err
	}
	dedicated, err := readDedicated(ctx, b, tenantID, id)
	if err != nil {
		return nil, err
	}
	c := localCopy{meta: &block.Meta{Tenant: tenantID, ID: id}, dedicated: dedicated, dir: scratch}
	if err := c.download(ctx, b); err != nil {
		return nil, err
	}
	m, err = c.write(ctx, dir, c.decode)
	if errors.Is(err, parquet.ErrDamaged) { // or written anew by another program, with codecs that Tempo does not use
		return c.write(ctx, dir, c.decodeAnyParquet)
	}
	return m, err
}

// localCopy is the data.parquet of a block in a folder.
type localCopy struct {
	meta      *block.Meta
	dedicated []DedicatedColumn
	dir       string
}

func (c *localCopy) download(ctx context.Context, b bucket.Bucket) error {
	r, err := b.Get(ctx, block.Path(c.meta.Tenant, c.meta.ID)+block.DataName)
	if err != nil {
		return err
	}
	defer r.Close()
	file, err := durable.Create(filepath.Join(c.dir, block.DataName))
	if err != nil {
		return err
	}
	c.meta.DataBytes, err = io.Copy(file, r)
	return errors.Join(err, file.Close())
}

// copyCache is the size of the cache for a conversion. Dictionaries that fit into it need no room.
const copyCache = 8 << 20

// decode visits the traces in little memory.
func (c *localCopy) decode(ctx context.Context, visit traceVisitor) error {
	folder, err := local.Open(c.dir)
	if err != nil {
		return err
	}
	b := &Block{meta: c.meta, name: block.DataName, cache: block.NewCache(copyCache), streams: true}
	b.fetcher = rangecache.For(folder, false)
	if err := b.open(ctx, c.dedicated); err != nil {
		return err
	}
	return b.each(ctx, visit)
}

// decodeAnyParquet visits the traces with parquet-go, which takes far more memory.
func (c *localCopy) decodeAnyParquet(ctx context.Context, visit traceVisitor) error {
	file, err := os.Open(filepath.Join(c.dir, block.DataName))
	if err != nil {
		return err
	}
	defer file.Close() //nolint:errcheck // only read
	f, err := Open(file, c.meta.DataBytes, c.dedicated)
	if err == nil {
		err = f.checkDictionaries(c.meta.ID, debug.SetMemoryLimit(-1))
	}
	if err != nil {
		return err
	}
	return f.Each(ctx, visit)
}

// write writes the traces of a decoder as a block to the new folder dir.
func (c *localCopy) write(
	ctx context.Context, dir string, decode func(context.Context, traceVisitor) error,
) (*block.Meta, error) {
	parts, err := os.MkdirTemp(c.dir, "parts")
	if err != nil {
		return nil, err
	}
	w, err := block.NewWriter(block.WriterOptions{})
	if err != nil {
		return nil, err
	}
	defer w.Close() //nolint:errcheck // frees memory
	out, spans := blockparts.New(w, c.meta.Tenant, parts), 0
	var otlp []byte
	err = decode(ctx, func(_ trace.ID, one *trace.Builder) error {
		otlp, spans = one.Append(otlp[:0]), spans+one.Spans()
		return out.Add(otlp, one.Spans())
	})
	if err != nil {
		return nil, err
	}
	if spans == 0 {
		return nil, errors.New("it has no spans")
	}
	return out.Finish(ctx, dir, c.meta.ID)
}

// CompactedName replaces meta.json in blocks that Tempo has marked for deletion.
const CompactedName = "meta.compacted.json"

// readDedicated reads the list of dedicated columns in meta.json.
func readDedicated(ctx context.Context, b bucket.Bucket, tenantID, id string) ([]DedicatedColumn, error) {
	raw, err := bucket.ReadAll(ctx, b, block.Path(tenantID, id)+block.MetaName, block.MaxMeta)
	if errors.Is(err, bucket.ErrNotFound) { // Tempo may have merged the block since it was listed
		raw, err = bucket.ReadAll(ctx, b, block.Path(tenantID, id)+CompactedName, block.MaxMeta)
	}
	if err != nil {
		return nil, err
	}
	var m struct {
		DedicatedColumns []DedicatedColumn `json:"dedicatedColumns"`
	}
	if err := json.Unmarshal(raw, &m); err != nil {
		return nil, fmt.Errorf("parse %s: %w", block.MetaName, err)
	}
	return m.DedicatedColumns, nil
}
