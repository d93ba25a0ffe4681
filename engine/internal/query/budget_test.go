package query_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

func TestBudget(t *testing.T) {
	all := budget.New(100, "all")
	a, b := all.Query(80, "one"), all.Query(80, "one")
	part := a.Part()
	var limit *budget.LimitError
	var busy *budget.BusyError
	if err := part.Take(70); err != nil {
		t.Fatal(err)
	}
	if err := part.Take(20); !errors.As(err, &limit) {
		t.Errorf("over the bound of the query: %v", err)
	}
	if err := b.Take(40); !errors.As(err, &busy) {
		t.Errorf("over the bound of all: %v", err)
	}
	if part.Used() != 70 || a.Used() != 70 || b.Used() != 0 || all.Used() != 70 {
		t.Errorf("used: %d of %d, %d, all %d", part.Used(), a.Used(), b.Used(), all.Used())
	}
	part.Release()
	if err := b.Take(80); err != nil || a.Used() != 0 || all.Used() != 80 {
		t.Errorf("after the release: %v, %d, %d", err, a.Used(), all.Used())
	}
	if err := b.Set(10); err != nil || all.Used() != 10 {
		t.Errorf("set: %v, %d", err, all.Used())
	}
	var none *budget.Budget
	if err := none.Take(1 << 60); err != nil {
		t.Error(err)
	}
}

// hostile contains queries whose results grow with the data.
var hostile = []string{
	"{ } | by(span:id)", "{ }", "{ } | select(span.http.method, resource.service.name, status)",
	"{ } | rate() by (span:id)", "{ } | avg_over_time(duration) by (span:id)", "{ } | count_over_time() by (name)",
	"{ } | quantile_over_time(duration, .5, .9) by (span:id)", "{ } | compare({ status = error })",
}

func ask(ctx context.Context, src []columnar.Source, q string) error {
	plan, err := search.Prepare(search.Request{Query: q, Limit: 1000, SpansPerSet: 100})
	if err == nil {
		units, err := plan.Units(ctx, src, nil)
		for _, u := range units {
			if err == nil {
				_, err = plan.Run(ctx, u)
			}
		}
		return err
	}
	_, err = querytest.RunMetrics(ctx, src, metrics.Request{Query: q, Start: querytest.Epoch, End: querytest.Epoch + 60e9,
		Step: 1e9})
	return err
}

func TestHostileQueriesStopAtTheirBudget(t *testing.T) {
	src := []columnar.Source{memory(t, scriptSpans(t)...)}
	for _, q := range hostile {
		need := int64(0)
		var limit *budget.LimitError
		for bytes := int64(1); ; bytes *= 2 {
			own := (*budget.Budget)(nil).Query(bytes, "key")
			err := ask(budget.NewContext(t.Context(), own), src, q)
			if err == nil {
				need = bytes
				break
			}
			if !errors.As(err, &limit) {
				t.Fatalf("%s: %v", q, err)
			}
			if own.Used() > bytes {
				t.Errorf("%s: used %d of %d", q, own.Used(), bytes)
			}
		}
		if need < 256 {
			t.Errorf("%s: %d bytes are enough", q, need)
		}
	}
}

// ends is a context that ends after a number of checks.
type ends struct {
	context.Context
	left, after int
}

func (e *ends) Err() error {
	if e.left--; e.left >= 0 {
		return nil
	}
	e.after++
	return context.Canceled
}

// A long chain of operators stops at the next operator when its context ends.
func TestChainsStopWithTheirContext(t *testing.T) {
	src := []columnar.Source{memory(t, scriptSpans(t)...)}
	q := "{ }"
	for range traceql.MaxOperands - 1 {
		q += " &>> { }"
	}
	for _, looks := range []int{5, 50, 100} {
		ctx := &ends{Context: t.Context(), left: looks}
		if err := ask(ctx, src, q); !errors.Is(err, context.Canceled) {
			t.Fatalf("after %d looks: %v", looks, err)
		}
		if ctx.after > 5 {
			t.Errorf("after %d looks it went on: %s", looks, fmt.Sprint(ctx.after, " more"))
		}
	}
}

func TestTracesTakeTheirMemory(t *testing.T) {
	src := []columnar.Source{memory(t, scriptSpans(t)...)}
	whole, _, err := search.LookUp(t.Context(), src, trace.ID{15: 2})
	if err != nil || len(whole) == 0 {
		t.Fatal(err)
	}
	for _, most := range []int64{int64(len(whole)), 4 * int64(len(whole))} {
		own := (*budget.Budget)(nil).Query(most, "key")
		got, _, err := search.LookUp(budget.NewContext(t.Context(), own), src, trace.ID{15: 2})
		var limit *budget.LimitError
		if refused := errors.As(err, &limit); refused != (most == int64(len(whole))) || own.Used() > most || !refused && len(got) != len(whole) {
			t.Errorf("%d bytes of %d: %v, %d used", most, len(whole), err, own.Used())
		}
	}
	ctx := &ends{Context: t.Context(), left: 1}
	if _, _, err := search.LookUp(ctx, src, trace.ID{15: 2}); !errors.Is(err, context.Canceled) {
		t.Errorf("canceled: %v", err)
	}
}

// The memory of a segment is returned before the next one, so that many segments need no more than a few.
func TestTagsReturnTheMemoryOfEachSegment(t *testing.T) {
	src := make([]columnar.Source, 20)
	for i := range src {
		src[i] = memory(t, querytest.Random(int64(i), 20)...)
	}
	for _, q := range []string{"{ }", "{ duration > 1ns } | by(span:id)", "{ } | by(name) | count() > 0", "{ } >> { } | by(name)"} {
		used := func(src []columnar.Source) int64 {
			own := (*budget.Budget)(nil).Query(0, "key")
			ctx := budget.NewContext(t.Context(), own)
			if r, err := tags.Values(ctx, src, tags.ValuesRequest{Tag: "status", Query: q}); err != nil || len(r.Values) == 0 {
				t.Fatal(r, err)
			}
			return own.Used()
		}
		most := int64(0)
		for i := range src {
			most = max(most, used(src[i:i+1]))
		}
		if all := used(src); all > 2*most {
			t.Errorf("%s: at most %d bytes for one segment, %d for %d", q, most, all, len(src))
		}
	}
}
