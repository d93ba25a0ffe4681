package tempoblock

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/bucket"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/durable"
	"github.com/ringctl/ringctl/engine/internal/blocks/blockparts"
	"github.com/ringctl/ringctl/engine/trace"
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
	f, err := download(ctx, b, tenantID, id, filepath.Join(scratch, block.DataName))
	if err != nil {
		return nil, err
	}
	defer f.file.Close() //nolint:errcheck // only read
	w, err := block.NewWriter(block.WriterOptions{})
	if err != nil {
		return nil, err
	}
	defer w.Close() //nolint:errcheck // frees memory
	out, spans := blockparts.New(w, tenantID, scratch), 0
	var otlp []byte
	err = f.Each(ctx, func(_ trace.ID, one *trace.Builder) error {
		otlp, spans = one.Append(otlp[:0]), spans+one.Spans()
		return out.Add(otlp, one.Spans())
	})
	if err != nil {
		return nil, err
	}
	if spans == 0 {
		return nil, errors.New("it has no spans")
	}
	return out.Finish(ctx, dir, id)
}

// localFile is a File with the open file that it reads.
type localFile struct {
	*File
	file *os.File
}

// download copies the data.parquet of a block to path and opens it.
func download(ctx context.Context, b bucket.Bucket, tenantID, id, path string) (*localFile, error) {
	dedicated, err := readDedicated(ctx, b, tenantID, id)
	if err != nil {
		return nil, err
	}
	r, err := b.Get(ctx, block.Path(tenantID, id)+block.DataName)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	file, err := durable.Create(path)
	if err != nil {
		return nil, err
	}
	size, err := io.Copy(file, r)
	if err == nil {
		var f *File
		if f, err = Open(file, size, dedicated); err == nil {
			return &localFile{f, file}, nil
		}
	}
	return nil, errors.Join(err, file.Close())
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

// OpenTrace opens a block for one call of [Block.OpenTrace].
func OpenTrace(ctx context.Context, b bucket.Bucket, m *block.Meta, id trace.ID) (columnar.Source, error) {
	open, err := OpenBlock(ctx, b, m, block.NewCache(0))
	if err != nil {
		return nil, err
	}
	return open.OpenTrace(ctx, id)
}
