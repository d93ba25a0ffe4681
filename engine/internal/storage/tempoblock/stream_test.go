package tempoblock

import (
	"bytes"
	"context"
	"errors"
	"math/rand"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/tempotest"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// randomCopy returns a block of a random layout, and the same block opened like for a conversion, but without a cache.
func randomCopy(t *testing.T, seed int64) (*localCopy, *Block) {
	t.Helper()
	const traces = 40
	r, dir := rand.New(rand.NewSource(seed)), t.TempDir()
	folder, err := local.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	l := tempotest.Layout{
		Version: 3 + int(seed%3), GroupTraces: traces/3 + r.Intn(traces), PageBytes: 64 << r.Intn(6),
		PageVersion: 2 - r.Intn(3)/2, Text: "a", Number: "b",
	}
	m := UploadOTLP(t, folder, l, "t", "b", querytest.Random(seed, traces))
	c := &localCopy{meta: m, dir: filepath.Join(dir, "t", "b")}
	c.dedicated, err = readDedicated(t.Context(), folder, "t", "b")
	if err != nil {
		t.Fatal(err)
	}
	b := &Block{meta: m, name: "t/b/" + block.DataName, cache: block.NewCache(0), streams: true}
	b.fetcher = rangecache.For(folder, false)
	if err := b.open(t.Context(), c.dedicated); err != nil {
		t.Fatal(err)
	}
	return c, b
}

// tracesOf returns the traces of a decoder as OTLP, and calls a function after each.
func tracesOf(
	ctx context.Context, t *testing.T, decode func(context.Context, traceVisitor) error, after func(),
) (all [][]byte) {
	t.Helper()
	err := decode(ctx, func(_ trace.ID, one *trace.Builder) error {
		all = append(all, one.Append(nil))
		after()
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func wantTraces(t *testing.T, got, want [][]byte) {
	t.Helper()
	if len(want) == 0 || !slices.EqualFunc(got, want, bytes.Equal) {
		t.Errorf("got %d traces, want the same %d as parquet-go reads", len(got), len(want))
	}
}

func TestAConversionReadsWhatParquetGoReads(t *testing.T) {
	for seed := range int64(12) {
		c, _ := randomCopy(t, seed)
		wantTraces(t, tracesOf(t.Context(), t, c.decode, func() {}), tracesOf(t.Context(), t, c.decodeAnyParquet, func() {}))
	}
}

func TestAConversionGivesWayToQueries(t *testing.T) {
	testsize.OnlyLong(t)
	for seed := range int64(3) {
		c, b := randomCopy(t, seed)
		want := tracesOf(t.Context(), t, c.decodeAnyParquet, func() {})
		synctest.Test(t, func(t *testing.T) {
			ctx := budget.NewContext(t.Context(), budget.New(0, "key").WithRoom(1, nil))
			query := func() {
				began := time.Now()
				_, release, err := budget.Decode(ctx, "key", 1, func(context.Context) (any, int64, error) { return nil, 1, nil })
				if waited, most := time.Since(began), 2*minTurn; err != nil || waited == 0 || waited > most {
					t.Errorf("seed %d: a query waited %v with error %v, want more than 0 and at most %v", seed, waited, err, most)
				}
				release()
			}
			wantTraces(t, tracesOf(ctx, t, b.each, func() {
				go query()
				synctest.Wait()
				time.Sleep(minTurn / 2)
			}), want)
			synctest.Wait()
		})
	}
}

func TestAFileWithAnotherCodecIsConverted(t *testing.T) {
	dir := t.TempDir()
	folder, err := local.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	l := tempotest.Layout{Version: 4, GroupTraces: 10, PageBytes: 1 << 10, PageVersion: 2, Gzip: true}
	m := UploadOTLP(t, folder, l, "t", "b", querytest.Random(1, 20))
	c := &localCopy{meta: m, dir: filepath.Join(dir, "t", "b")}
	if err := c.decode(t.Context(), func(trace.ID, *trace.Builder) error { return nil }); err == nil {
		t.Fatal("got no error of the decoder of queries, want a file that needs the other one")
	}
	got, err := Convert(t.Context(), folder, "t", "b", filepath.Join(dir, "u", "b"))
	if err != nil || got.Traces != 20 {
		t.Errorf("got %+v and error %v, want a block of 20 traces", got, err)
	}
	if left, _ := os.ReadDir(filepath.Join(dir, "u")); len(left) != 1 {
		t.Errorf("got the folders %v, want only that of the block", left)
	}
}

func TestADictionaryBeyondTheMemoryLimitIsRefused(t *testing.T) {
	_, b := randomCopy(t, 1)
	s, _ := b.segments[0].(*segment)
	c := s.chunk(b.spanKey)
	for limit, want := range map[int64]bool{c.Uncompressed: true, 3 * c.Uncompressed: false} {
		if err := s.checkDictionary(b.spanKey, limit); budget.IsExceeded(err) != want {
			t.Errorf("%d bytes with a limit of %d: got %v, want a refusal: %t", c.Uncompressed, limit, err, want)
		}
	}
}

func TestParquetGoRefusesDictionariesBeyondTheMemoryLimit(t *testing.T) {
	c, _ := randomCopy(t, 1)
	before := debug.SetMemoryLimit(100)
	err := c.decodeAnyParquet(t.Context(), func(trace.ID, *trace.Builder) error { return errors.New("it was read") })
	if debug.SetMemoryLimit(before); !budget.IsExceeded(err) {
		t.Errorf("got %v under a limit of 100 bytes, want a refusal", err)
	}
}

// Apache Arrow wrote this file, without indexes of pages.
func TestAConversionReadsTheFileOfAnotherWriter(t *testing.T) {
	data, err := os.ReadFile("testdata/arrow.parquet")
	c := &localCopy{meta: &block.Meta{DataBytes: int64(len(data))}, dir: t.TempDir()}
	if err := errors.Join(err, os.WriteFile(filepath.Join(c.dir, block.DataName), data, 0o600)); err != nil {
		t.Fatal(err)
	}
	c.dedicated = []DedicatedColumn{{Scope: "resource", Name: "cpu.arch"}, {Name: "http.route"}}
	wantTraces(t, tracesOf(t.Context(), t, c.decode, func() {}), tracesOf(t.Context(), t, c.decodeAnyParquet, func() {}))
}

// UploadOTLP uploads a block in Tempo's format, and returns its metadata.
func UploadOTLP(t testing.TB, b bucket.Bucket, l tempotest.Layout, tenantID, id string, messages [][]byte) *block.Meta {
	t.Helper()
	tempotest.UploadOTLP(t, b, l, tenantID, id, messages)
	m, err := block.ReadMeta(t.Context(), b, tenantID, id)
	if err != nil {
		t.Fatal(err)
	}
	return m
}
