package recent

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// floodOfKeys returns spans that each have a key of their own. Only the last has an ordinary key too.
func floodOfKeys(t *testing.T, batch byte, spans int, pattern string) *block.Columns {
	t.Helper()
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	for i := range spans {
		attrs := []trace.Attr{{Key: fmt.Appendf(nil, pattern, batch, i), Value: trace.IntValue(1)}}
		if i == spans-1 {
			attrs = append(attrs, trace.Attr{Key: fmt.Appendf(nil, "route.%c", batch), Value: trace.IntValue(1)})
		}
		id := trace.ID{batch, byte(i >> 8), byte(i)}
		b.AddSpan(&trace.Span{TraceID: id, SpanID: trace.SpanID{1}, Start: 1e18, End: 1e18 + 1, Attrs: attrs})
	}
	columns, err := NewColumns(b.Append(nil))
	if err != nil {
		t.Fatal(err)
	}
	return columns
}

func mergeOf(t *testing.T, dir string, inputs ...*block.Block) *block.Block {
	t.Helper()
	w, err := block.NewWriter(block.WriterOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	options := block.MergeOptions{Tenant: "t", ID: "merged"}
	if _, err := w.Merge(t.Context(), filepath.Join(dir, "t", "merged"), inputs, options); err != nil {
		t.Fatal(err)
	}
	merged, err := block.Open(t.Context(), folder{dir: dir}, "t", "merged", block.OpenOptions{})
	if err != nil {
		t.Fatal(err)
	}
	return merged
}

func TestKeysWithIDsDisplaceNoOthers(t *testing.T) {
	testsize.OnlyLong(t)
	const withID, withoutID = "item.%c.%08d", "item.%c.%d"
	for name, c := range map[string]struct {
		spans   int
		pattern string
	}{
		"each input overflows":     {26_000, withID},
		"only the merge overflows": {12_000, withID},
		"ordinary keys overflow":   {26_000, withoutID},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			merged := mergeOf(t, dir, sealed(t, dir, floodOfKeys(t, 'x', c.spans, c.pattern), block.WriterOptions{}),
				sealed(t, dir, floodOfKeys(t, 'y', c.spans, c.pattern), block.WriterOptions{}))
			segment := merged.Segments()[0]
			for _, key := range []string{"route.x", "route.y", fmt.Sprintf(c.pattern, 'y', c.spans-1)} {
				if got := countValues(t, segment, key, columnar.Int); got != 1 {
					t.Errorf("got %d values of %s, want 1", got, key)
				}
			}
			if c.pattern == withID {
				checkShortList(t, merged)
			}
		})
	}
}

func checkShortList(t *testing.T, b *block.Block) {
	t.Helper()
	if got := len(b.Meta().Fields); got > columnar.MaxFields/10 {
		t.Errorf("got %d listed keys, want only examples of those with IDs", got)
	}
	if got := b.Segments()[0].Columns(nil, columnar.ScopeSpan, "absent"); len(got) > 0 {
		t.Errorf("got %d columns to read for an absent key, want none", len(got))
	}
	for _, filter := range []string{"", "{ duration > 0 }"} {
		r, err := tags.Keys(t.Context(), []columnar.Source{b}, tags.Request{Scope: columnar.ScopeSpan, Query: filter})
		if err != nil {
			t.Fatal(err)
		}
		keys := r.Scopes[0].Tags
		if got, want := keys[len(keys)-2:], []string{"route.x", "route.y"}; !slices.Equal(got, want) || len(r.Partial) != 1 {
			t.Errorf("filter %q: got the last keys %q and gaps %v, want %q and a gap", filter, got, r.Partial, want)
		}
	}
}

func TestTruncatedListKeepsTheKeysOfColumns(t *testing.T) {
	var set block.FieldSet
	columns := floodOfKeys(t, 'x', 26_000, "item.%c.%08d")
	set.Update(columns)
	last := columns.Attrs[len(columns.Attrs)-1]
	want := columnar.Field{Scope: columnar.ScopeSpan, Key: last.Key, Type: last.Type}
	if got := set.Fields(); !slices.Contains(got, want) {
		t.Errorf("got %d keys without %s, want those of all %d columns", len(got), last.Key, len(columns.Attrs))
	}
}

// A short list that promises nothing stands for a block of an earlier release, which may lack any key.
func TestMergePromisesNoKeysThatAnInputMayLack(t *testing.T) {
	dir := t.TempDir()
	m := sealed(t, dir, floodOfKeys(t, 'x', 26_000, "item.%c.%08d"), block.WriterOptions{}).Meta()
	m.Fields, m.PlainKeysListed, m.ColumnKeysListed = m.Fields[:10], false, false
	earlier, err := block.Open(t.Context(), folder{dir: dir}, "t", m.ID, block.OpenOptions{Meta: m})
	if err != nil {
		t.Fatal(err)
	}
	if got := countValues(t, mergeOf(t, dir, earlier).Segments()[0], "route.x", columnar.Int); got != 1 {
		t.Errorf("got %d values of an unlisted key, want 1", got)
	}
}
