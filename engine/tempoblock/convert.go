package tempoblock

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/bucket"
	"github.com/ringctl/ringctl/engine/bucket/local"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/durable"
	"github.com/ringctl/ringctl/engine/recent"
	"github.com/ringctl/ringctl/engine/trace"
)

// spansPerPart is the number of spans that Convert holds in memory.
const spansPerPart = 1 << 17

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
	p := parts{w: w, tenant: tenantID, dir: scratch}
	err = f.Each(ctx, func(_ trace.ID, one *trace.Builder) error {
		p.otlp = one.Append(p.otlp)
		if p.spans += one.Spans(); p.spans < spansPerPart {
			return nil
		}
		return p.seal()
	})
	if err == nil {
		err = p.seal()
	}
	if err != nil {
		return nil, err
	}
	return p.merge(ctx, dir, id)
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

// parts writes the spans of a block as several small blocks, which it merges.
type parts struct {
	w      *block.Writer
	tenant string
	dir    string // bucket of the parts
	n      int
	otlp   []byte
	spans  int
}

func (p *parts) seal() error {
	if p.spans == 0 {
		return nil
	}
	cols, err := recent.NewColumns(p.otlp)
	if err != nil {
		return err
	}
	id := strconv.Itoa(p.n)
	if _, err := p.w.Seal(filepath.Join(p.dir, p.tenant, id), cols, block.SealOptions{Tenant: p.tenant, ID: id}); err != nil {
		return err
	}
	p.otlp, p.spans, p.n = p.otlp[:0], 0, p.n+1
	return nil
}

func (p *parts) merge(ctx context.Context, dir, id string) (*block.Meta, error) {
	if p.n == 0 {
		return nil, errors.New("it has no spans")
	}
	b, err := local.Open(p.dir)
	if err != nil {
		return nil, err
	}
	inputs, cache := make([]*block.Block, p.n), block.NewCache(8<<20)
	for i := range inputs {
		if inputs[i], err = block.Open(ctx, b, p.tenant, strconv.Itoa(i), block.OpenOptions{Cache: cache}); err != nil {
			return nil, err
		}
	}
	return p.w.Merge(ctx, dir, inputs, block.MergeOptions{Tenant: p.tenant, ID: id})
}

// OpenTrace opens a block for one call of [Block.OpenTrace].
func OpenTrace(ctx context.Context, b bucket.Bucket, m *block.Meta, id trace.ID) (columnar.Source, error) {
	open, err := OpenBlock(ctx, b, m, block.NewCache(0))
	if err != nil {
		return nil, err
	}
	return open.OpenTrace(ctx, id)
}
