package main

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/engine/internal/upkeep/backendworker"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// meter counts what object storage would be asked for. A listing takes one request for 1,000 objects.
type meter struct {
	bucket.Bucket
	lists, gets, bytes atomic.Int64
}

func (m *meter) List(ctx context.Context, prefix string, f func(bucket.Object) error) error {
	n := int64(0)
	err := m.Bucket.List(ctx, prefix, func(o bucket.Object) error { n++; return f(o) })
	m.lists.Add(1 + n/1000)
	return err
}

func (m *meter) ReadAt(ctx context.Context, name string, p []byte, off int64) (int, error) {
	n, err := m.Bucket.ReadAt(ctx, name, p, off)
	m.gets.Add(1)
	m.bytes.Add(int64(n))
	return n, err
}

func (m *meter) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	r, err := m.Bucket.Get(ctx, name)
	m.gets.Add(1)
	return struct {
		io.Reader
		io.Closer
	}{io.TeeReader(r, counter{&m.bytes}), r}, err
}

type counter struct{ n *atomic.Int64 }

func (c counter) Write(b []byte) (int, error) { c.n.Add(int64(len(b))); return len(b), nil }

// cost counts the requests, bytes and time of an operation.
type cost struct {
	Lists, Gets, Bytes int64
	Time               time.Duration
}

func (m *meter) measure(f func() error) (cost, error) {
	l, g, b, began := m.lists.Load(), m.gets.Load(), m.bytes.Load(), time.Now()
	err := f()
	return cost{m.lists.Load() - l, m.gets.Load() - g, m.bytes.Load() - b, time.Since(began)}, err
}

// measured are the results of check.
type measured struct {
	Blocks       int
	List         cost // all blocks, without an index
	Index        cost // all blocks, from the index of the tenant
	Poll         cost // again, when nothing has changed
	Memory       int64
	Open         cost // one block
	TraceIndexes int
	Find, Again  cost // looking for a trace in the trace indexes, at first and later
	Candidates   int  // blocks that are opened for it
	Replaced     int  // bytes in the index for each block that another one has replaced
}

const tracesPerBlock = 64

// check generates a bucket of small blocks in dir and measures what depends on their number only.
func check(ctx context.Context, dir string, blocks int, progress io.Writer) (r measured, err error) {
	folder, err := local.Open(filepath.Join(dir, "bucket"))
	if err != nil {
		return r, err
	}
	b := &meter{Bucket: folder}
	now := time.Now()
	fmt.Fprintf(progress, "making %d blocks\n", blocks)
	if err := generate(ctx, b, filepath.Join(dir, "wal"), blocks, now); err != nil {
		return r, err
	}
	quiet := slog.New(slog.DiscardHandler)
	fmt.Fprintln(progress, "listing them")
	c, err := catalog.Open(b, catalog.Config{}, quiet, nil)
	if err != nil {
		return r, err
	}
	if r.List, err = b.measure(func() error { return c.Refresh(ctx) }); err != nil {
		return r, err
	}
	r.Blocks = len(c.Blocks(tenantID))
	r.Open, err = b.measure(func() error {
		_, err := c.OpenSource(ctx, tenantID, c.Blocks(tenantID)[0].ID)
		return err
	})
	if err != nil {
		return r, err
	}
	if err := os.MkdirAll(filepath.Join(dir, "worker"), 0o700); err != nil {
		return r, err
	}
	keep := func(string, compactor.Config) (compactor.Config, bool) { return compactor.Config{}, false }
	w, err := backendworker.New(backendworker.Config{Dir: filepath.Join(dir, "worker"), Tenant: keep}, b, all{}, quiet, nil)
	if err != nil {
		return r, err
	}
	fmt.Fprintln(progress, "building trace indexes")
	if err := w.Maintain(ctx); err != nil {
		return r, err
	}
	for range blocks/512 + 2 {
		if err := w.IndexTraces(ctx, tenantID); err != nil {
			return r, err
		}
	}
	if err := w.Maintain(ctx); err != nil {
		return r, err
	}
	if r.Replaced, err = replacedBytes(); err != nil {
		return r, err
	}
	return r, measureReader(ctx, b, &r, quiet)
}

// replacedBytes returns the size of one replaced block in the index.
func replacedBytes() (int, error) {
	const n = 10_000
	m := &block.Meta{}
	for range n {
		id, err := block.NewID()
		if err != nil {
			return 0, err
		}
		m.Replaces = append(m.Replaces, id)
	}
	raw, err := (&catalog.Index{Blocks: []*block.Meta{m}}).Encode()
	return len(raw) / n, err
}

// measureReader measures a process that starts with the index of the tenant.
func measureReader(ctx context.Context, b *meter, r *measured, log *slog.Logger) error {
	before := heap()
	c, err := catalog.Open(b, catalog.Config{ListEvery: 1000 * time.Hour}, log, nil)
	if err != nil {
		return err
	}
	x, err := catalog.ReadIndex(ctx, b, tenantID)
	if err != nil {
		return err
	}
	r.TraceIndexes = len(x.Traces)
	x = nil
	if r.Index, err = b.measure(func() error { return c.Refresh(ctx) }); err != nil {
		return err
	}
	if r.Poll, err = b.measure(func() error { return c.Refresh(ctx) }); err != nil {
		return err
	}
	r.Memory = heap() - before
	wanted := map[block.ID]bool{}
	for _, m := range c.Blocks(tenantID) {
		wanted[m.ID] = true
	}
	find := func() error {
		without := c.WithoutTrace(ctx, tenantID, traceID(r.Blocks/2, 7), wanted)
		r.Candidates = len(wanted) - len(without)
		return nil
	}
	if r.Find, err = b.measure(find); err == nil {
		r.Again, err = b.measure(find)
	}
	runtime.KeepAlive(c)
	return err
}

func heap() int64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC() // what pools hold survives the first
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

const tenantID = "single-tenant"

type all struct{}

func (all) Owns(uint32) bool { return true }

// generate writes blocks with the spans of the last two weeks, but not of the last day.
func generate(ctx context.Context, b bucket.Bucket, dir string, blocks int, now time.Time) error {
	at := now
	s, err := recent.Open(recent.Config{Dir: dir, Now: func() time.Time { return at }, Upload: func(ctx context.Context, _, dir string, m *block.Meta) error {
		return block.Upload(ctx, b, dir, m)
	}}, slog.New(slog.DiscardHandler), nil)
	if err != nil {
		return err
	}
	for i := range blocks {
		start := now.Add(-24*time.Hour - time.Duration(i)*(13*24*time.Hour/time.Duration(blocks)))
		err := s.Push(ctx, tenantID, export(i, start))
		if err == nil {
			err = s.Flush(ctx)
		}
		if err != nil {
			return errors.Join(err, s.Close())
		}
	}
	return s.Close()
}

// traceID returns the id of a trace of a block.
func traceID(block, n int) (id trace.ID) {
	rng := rand.New(rand.NewPCG(uint64(block), uint64(n)))
	binary.BigEndian.PutUint64(id[:], rng.Uint64())
	binary.BigEndian.PutUint64(id[8:], rng.Uint64())
	return id
}

func export(block int, start time.Time) []byte {
	var b trace.Builder
	b.SetResource(&trace.Group{Raw: trace.AppendAttr(nil, 1, &trace.Attr{Key: []byte("service.name"), Value: trace.StringValue([]byte("shop"))})})
	b.SetScope(&trace.Group{})
	for n := range tracesPerBlock {
		at := uint64(start.Add(time.Duration(n) * time.Millisecond).UnixNano())
		b.AddSpan(&trace.Span{TraceID: traceID(block, n), SpanID: trace.SpanID{7: byte(n + 1)}, Kind: trace.SpanKindServer, Name: []byte("buy"), Start: at, End: at + 1e6})
	}
	return b.Append(nil)
}
