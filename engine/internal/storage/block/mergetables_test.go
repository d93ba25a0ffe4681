package block_test

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/parquet-go/parquet-go"

	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// largeResources returns the traces [from, to). Each has one span, and a resource of 100 kB with its number as the
// service. That of trace 0 is firstService.
func largeResources(from, to int, firstService trace.Value) []byte {
	var b trace.Builder
	for i := from; i < to; i++ {
		attrs := []trace.Attr{
			{Key: []byte(columnar.ServiceAttr), Value: trace.StringValue(fmt.Append(nil, i))},
			{Key: []byte("text"), Value: trace.StringValue(bytes.Repeat([]byte("a"), 100_000))},
		}
		if i == 0 {
			attrs[0].Value = firstService
		}
		b.SetResource(&trace.Group{Raw: trace.AppendResource(nil, &trace.Resource{Attrs: attrs})})
		b.SetScope(&trace.Group{Raw: []byte{}, SchemaURL: fmt.Append(nil, i%3)})
		b.AddSpan(&trace.Span{TraceID: trace.ID{1, byte(i)}, SpanID: trace.SpanID{1}, Start: 1, End: 1})
	}
	return b.Append(nil)
}

// mergeExports merges a block for each export, and returns the output with its folder.
func mergeExports(t *testing.T, exports ...[]byte) (out *block.Block, dir string) {
	t.Helper()
	b, err := local.Open(t.TempDir())
	id, ofID := block.NewID()
	w, ofWriter := block.NewWriter(block.WriterOptions{Scratch: true})
	if err := errors.Join(err, ofID, ofWriter); err != nil {
		t.Fatal(err)
	}
	shared := block.OpenOptions{Cache: block.NewCache(8 << 20)}
	open := func(id block.ID) *block.Block {
		opened, err := block.Open(t.Context(), b, "t", id, shared)
		if err != nil {
			t.Fatal(err)
		}
		return opened
	}
	var inputs []*block.Block
	for _, export := range exports {
		inputs = append(inputs, open(catalogtest.UploadOTLP(t, b, "t", time.Now(), export).ID))
	}
	dir = filepath.Join(b.Root(), "t", id)
	if _, err := w.Merge(t.Context(), dir, inputs, block.MergeOptions{Tenant: "t", ID: id}); err != nil {
		t.Fatal(err)
	}
	return open(id), dir
}

// 42 resources fill a row group. Later inputs repeat some that are already encoded, and some that are not.
func TestMergeOfResourcesInSeveralRowGroups(t *testing.T) {
	testsize.NotShort(t)
	const resources, scopes = 100, 3
	for listed, first := range map[bool]trace.Value{true: trace.StringValue([]byte("0")), false: trace.IntValue(0)} {
		out, dir := mergeExports(t, largeResources(0, 50, first), largeResources(31, resources, first))
		for i := range resources {
			got, err := out.Find(t.Context(), trace.ID{1, byte(i)})
			if want := largeResources(i, i+1, first); err != nil || !bytes.Equal(got, want) {
				t.Fatalf("trace %d: got %.60q and %v, want %.60q", i, got, err, want)
			}
		}
		if m := out.Meta(); m.ServicesListed != listed || m.ResourcesRaw/100_000 != resources {
			t.Errorf("got services_listed %t and %d bytes, want %t and 10 MB", m.ServicesListed, m.ResourcesRaw, listed)
		}
		type row struct {
			Kind    string `parquet:"kind"`
			ID      int32  `parquet:"id"`
			Service string `parquet:"service_name,optional"`
		}
		rows, err := parquet.ReadFile[row](filepath.Join(dir, block.ResourcesName))
		if err != nil || len(rows) != resources+scopes {
			t.Fatalf("got %d rows and %v, want %d", len(rows), err, resources+scopes)
		}
		for i := int32(1); i < resources+scopes; i++ {
			want := row{"resource", i, fmt.Sprint(i)}
			if i >= resources {
				want = row{"scope", i - resources, ""}
			}
			if rows[i] != want {
				t.Errorf("row %d: got %v, want %v", i, rows[i], want)
			}
		}
	}
}
