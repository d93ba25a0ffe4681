package compactor

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestUpload(t *testing.T) {
	one, two, other := trace.ID{1}, trace.ID{2}, trace.ID{3}
	var spans trace.Builder
	spans.SetResource(&trace.Group{})
	spans.SetScope(&trace.Group{})
	spans.AddSpan(&trace.Span{TraceID: one, SpanID: trace.SpanID{1}, Name: []byte("secret"), Start: 10, End: 20})
	spans.AddSpan(&trace.Span{TraceID: two, SpanID: trace.SpanID{1}, Name: []byte("public"), Start: 30, End: 40})
	w := must(block.NewWriter(block.WriterOptions{}))
	defer w.Close()
	id, tenantDir := must(block.NewID()), filepath.Join(t.TempDir(), "t")
	dir := filepath.Join(tenantDir, id)
	m := must(w.Seal(dir, must(recent.NewColumns(spans.Append(nil))),
		block.SealOptions{Tenant: "t", ID: id, Created: time.Unix(60, 0), Received: time.Unix(50, 0)}))
	for name, c := range map[string]struct {
		uploads [][]trace.ID // the deleted traces at each attempt
		want    []trace.ID
	}{
		"a trace of another block": {[][]trace.ID{{other}}, []trace.ID{one, two}},
		"one of its traces":        {[][]trace.ID{{one, other}}, []trace.ID{two}},
		"all of its traces":        {[][]trace.ID{{one, two}}, nil},
		"after a complete upload":  {[][]trace.ID{nil, {one}}, []trace.ID{one, two}},
	} {
		b := must(local.Open(t.TempDir()))
		for _, without := range c.uploads {
			if err := UploadWithout(t.Context(), b, dir, m, without); err != nil {
				t.Fatalf("%s: %v", name, err)
			}
		}
		uploaded := must(block.Open(t.Context(), b, "t", id, block.OpenOptions{}))
		got := slices.DeleteFunc([]trace.ID{one, two}, func(id trace.ID) bool {
			return len(must(uploaded.Find(t.Context(), id))) == 0
		})
		data := must(os.ReadFile(filepath.Join(b.Root(), "t", id, block.DataName)))
		hasName := bytes.Contains(data, []byte("secret"))
		if !slices.Equal(got, c.want) || hasName != slices.Contains(got, one) {
			t.Errorf("%s: got the traces %v and the name of the first: %t; want %v", name, got, hasName, c.want)
		}
		if u := uploaded.Meta(); u.Level != 0 || len(u.Replaces) > 0 || !u.Received.Equal(m.Received) || !u.End.Equal(m.End) {
			t.Errorf("%s: got %+v, want the level and times of %+v", name, u, m)
		}
		if left := must(os.ReadDir(tenantDir)); len(left) != 1 {
			t.Errorf("%s: the folder has %v, want only the block", name, left)
		}
	}
}
