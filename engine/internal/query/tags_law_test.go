package query_test

import (
	"context"
	"math/rand"
	"reflect"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// tagLines formats a result like Reference.Tags, without intrinsics.
func tagLines(r *tags.Result) []string {
	var out []string
	for _, s := range r.Scopes {
		for _, tag := range s.Tags {
			if s.Scope != columnar.ScopeIntrinsic {
				out = append(out, s.Scope.String()+" "+tag)
			}
		}
	}
	slices.Sort(out)
	return out
}

// valueLines formats a result like Reference.TagValues.
func valueLines(r *tags.ValuesResult) []string {
	var out []string
	for _, v := range r.Values {
		out = append(out, v.Type.String()+" "+v.Text())
	}
	slices.Sort(out)
	return out
}

var tagsOfRandom = []string{
	".a", ".b", "span.a", "span.rare", "span.svc", "resource.a", "resource.service.name", "resource.region", "instrumentation.a",
	"event.a", "link.a", "name", "status", "kind", "statusMessage", "duration", "traceDuration", "span:childCount", "event:name",
	"event:timeSinceStart", "instrumentation:name", "instrumentation:version", ".nowhere", "event.nowhere",
}

// randomSpanset returns a filter, sometimes one that needs whole traces, or an empty text.
func randomSpanset(r *rand.Rand) string {
	switch r.Intn(6) {
	case 0:
		return ""
	case 2:
		return "{ nestedSetParent < 0 && (" + querytest.RandomFilter(r, 0) + ") }"
	case 1:
		return querytest.RandomQuery(r)
	}
	return "{ " + querytest.RandomFilter(r, r.Intn(3)) + " }"
}

func TestTagsAgainstReference(t *testing.T) {
	ctx := context.Background()
	filtered := 0
	for seed := range testsize.Of(int64(30)) {
		r := rand.New(rand.NewSource(seed))
		otlp := querytest.Traces(seed, 20)
		everything, err := querytest.NewReference(otlp)
		if err != nil {
			t.Fatal(err)
		}
		sources := spread(t, r, otlp)
		for i := range sources {
			if r.Intn(3) == 0 {
				sources[i] = sharedDicts{sources[i].Segments()[0]}
			}
		}
		for range 40 {
			text, q := randomSpanset(r), (*traceql.Query)(nil)
			if text != "" {
				if q, err = traceql.Parse(text); err != nil || bareAtEnd(q) {
					continue
				}
				if _, err := search.Prepare(search.Request{Query: text}); err != nil {
					continue // not supported: lists everything
				}
			}
			var start, end int64
			if r.Intn(2) == 0 {
				start = querytest.Epoch + r.Int63n(4*3600e9) - 3*3600e9
				end = start + r.Int63n(3600e9)
			}
			reference := everything.Within(start, end)
			want, err := reference.Tags(q)
			if err != nil {
				t.Fatal(err)
			}
			got, err := tags.Keys(ctx, sources, tags.Request{Query: text, Start: start, End: end})
			if err != nil || len(got.Partial) > 0 {
				t.Fatalf("seed %d: %s: %v, %v", seed, text, err, got.Partial)
			}
			if lines := tagLines(got); !slices.Equal(lines, want) {
				t.Fatalf("seed %d: tags of %s:\n got %q\nwant %q", seed, text, lines, want)
			}
			tag := tagsOfRandom[r.Intn(len(tagsOfRandom))]
			a, err := traceql.ParseAttr(tag)
			if err != nil {
				t.Fatal(err)
			}
			if want, err = reference.TagValues(q, a); err != nil {
				t.Fatal(err)
			}
			values, err := tags.Values(ctx, sources, tags.ValuesRequest{Tag: tag, Query: text, Start: start, End: end})
			if err != nil || len(values.Partial) > 0 {
				t.Fatalf("seed %d: %s of %s: %v, %v", seed, tag, text, err, values.Partial)
			}
			if lines := valueLines(values); !slices.Equal(lines, want) {
				t.Fatalf("seed %d: %s of %s:\n got %q\nwant %q", seed, tag, text, lines, want)
			}
			if text != "" && len(want) > 0 {
				filtered++
			}
		}
	}
	if filtered < testsize.Of(100) {
		t.Errorf("only %d filters with an answer", filtered)
	}
}

// bareAtEnd reports filters that end in an attribute alone, which counts as incomplete.
func bareAtEnd(q *traceql.Query) bool {
	if len(q.Pipeline.Stages) != 1 {
		return false
	}
	f, ok := q.Pipeline.Stages[0].(*traceql.Filter)
	if !ok {
		return false
	}
	x := f.Expr
	for {
		b, ok := x.(*traceql.Binary)
		if !ok || !b.Op.Boolean() {
			break
		}
		x = b.Right
	}
	_, bare := x.(*traceql.Attr)
	return bare
}

// sharedDicts is a segment whose dictionaries have entries without rows.
type sharedDicts struct{ columnar.Segment }

func (sharedDicts) Name() string                   { return "shared" }
func (s sharedDicts) Segments() []columnar.Segment { return []columnar.Segment{s} }

func (s sharedDicts) Columns(dst []columnar.Column, scope columnar.Scope, key string) []columnar.Column {
	from := len(dst)
	dst = s.Segment.Columns(dst, scope, key)
	for i := from; i < len(dst); i++ {
		dst[i] = sharedColumn{dst[i]}
	}
	return dst
}

type sharedColumn struct{ columnar.Column }

func withMore(d *columnar.Dict) *columnar.Dict {
	if d == nil || d.Offsets == nil {
		return d
	}
	more := *d
	more.Arena = append(slices.Clone(d.Arena[:d.Offsets[len(d.Offsets)-1]]), "no one"...)
	more.Arena = append(more.Arena, make([]byte, d.Gap)...)
	more.Offsets = append(slices.Clone(d.Offsets), uint32(len(more.Arena)))
	more.Sorted, more.Shared = false, true
	return &more
}

func (c sharedColumn) Dict(ctx context.Context) (*columnar.Dict, error) {
	d, err := c.Column.Dict(ctx)
	return withMore(d), err
}

func (c sharedColumn) Read(ctx context.Context, within columnar.Bitmap, dst *columnar.Vector) error {
	err := c.Column.Read(ctx, within, dst)
	dst.Dict = withMore(dst.Dict)
	return err
}

// With a limit, the result contains the first of all values, in whatever order the parts are merged.
func TestBoundedTagsAreTheFirst(t *testing.T) {
	ctx := context.Background()
	for seed := range int64(40) {
		r := rand.New(rand.NewSource(seed))
		sources := spread(t, r, querytest.Traces(seed, 30))
		for _, tag := range tagsOfRandom {
			if tag == "traceDuration" || tag == "span:childCount" {
				continue // differs between the parts of a trace
			}
			all, err := tags.Values(ctx, sources, tags.ValuesRequest{Tag: tag})
			if err != nil {
				t.Fatal(err)
			}
			if !slices.IsSortedFunc(all.Values, tags.Value.Compare) {
				t.Fatalf("seed %d: %s: not sorted: %v", seed, tag, all.Values)
			}
			req := tags.ValuesRequest{Tag: tag, Limit: r.Intn(6), MaxBytes: r.Intn(30)}
			want, bytes := []tags.Value(nil), 0
			for _, v := range all.Values {
				bytes += len(v.Text())
				if req.Limit > 0 && len(want) == req.Limit || req.MaxBytes > 0 && bytes > req.MaxBytes {
					break
				}
				want = append(want, v)
			}
			cut := len(want) < len(all.Values) && (req.Limit == 0 || len(want) < req.Limit)
			got := new(tags.ValuesResult)
			for _, i := range r.Perm(len(sources)) {
				part, err := tags.Values(ctx, sources[i:i+1], req)
				if err != nil {
					t.Fatal(err)
				}
				if err := got.Merge(ctx, part); err != nil {
					t.Fatal(err)
				}
			}
			if len(got.Values) != len(want) || len(want) > 0 && !reflect.DeepEqual(got.Values, want) || got.Cut != cut {
				t.Fatalf("seed %d: %s, limit %d, %d bytes: got %v %v, want %v %v", seed, tag, req.Limit, req.MaxBytes, got.Values, got.Cut, want, cut)
			}
		}
		all, err := tags.Keys(ctx, sources, tags.Request{})
		if err != nil {
			t.Fatal(err)
		}
		limit, merged := 1+r.Intn(5), new(tags.Result)
		for i := range sources {
			part, err := tags.Keys(ctx, sources[i:i+1], tags.Request{Limit: limit})
			if err != nil {
				t.Fatal(err)
			}
			merged.Merge(part)
		}
		for i, s := range all.Scopes {
			if want := s.Tags[:min(limit, len(s.Tags))]; !slices.Equal(merged.Scopes[i].Tags, want) {
				t.Fatalf("seed %d: first %d tags of %s: %q, want %q", seed, limit, s.Scope, merged.Scopes[i].Tags, want)
			}
		}
	}
}
