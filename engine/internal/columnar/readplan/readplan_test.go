package readplan

import (
	"slices"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/spans/traceql"
)

func describe(n Needs) string {
	var words []string
	for _, c := range n.Columns {
		word := c.Scope.String() + "." + c.Key
		if c.Equals != nil {
			word += "=" + string(c.Equals)
		}
		words = append(words, word)
	}
	for word, set := range map[string]bool{"+traces": n.Traces, "+tables": n.Tables, "+services": n.Services} {
		if set {
			words = append(words, word)
		}
	}
	slices.Sort(words)
	return strings.Join(slices.Compact(words), " ")
}

func TestNeedsOfQueries(t *testing.T) {
	const tree = "intrinsic.nestedLeft intrinsic.nestedParent intrinsic.nestedRight"
	for text, want := range map[string]string{
		`{ }`:                                "",
		`{ span.a = "x" }`:                   "span.a=x",
		`{ span.a != "x" }`:                  "span.a", // a bloom filter cannot rule that out
		`{ .a > 1 }`:                         "+tables intrinsic.resource span.a",
		`{ resource.service.name = "s" }`:    "+services intrinsic.resource",
		`{ duration > 1s && status = ok }`:   "intrinsic.duration intrinsic.status",
		`{ event.a = 1 || link.b = 1 }`:      "intrinsic.events intrinsic.links",
		`{ rootName = "n" }`:                 "trace.rootName trace.rootService trace.traceEnd trace.traceStart",
		`{ name = "n" } | select(span.b)`:    "intrinsic.name",
		`{ } | avg(span.b) > 1`:              "+traces span.b",
		`{ span.a = 1 } && { span.b = 1 }`:   "+traces span.a span.b",
		`{ span.a = 1 } >> { span.b = "x" }`: "+traces " + tree + " span.a span.b=x",
	} {
		q, err := traceql.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		var n Needs
		n.AddStage(q.Pipeline)
		if got := describe(n); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

type countingFetcher struct{ closed int }

func (f *countingFetcher) Close() { f.closed++ }

// A plan costs nothing until storage starts it, starts once, and ends with its loop.
func TestLifeOfPlans(t *testing.T) {
	listed := 0
	steps := func() []Step { listed++; return make([]Step, 3) }
	outer, endOuter := Begin(t.Context(), All, Needs{Wide: true}, steps)
	inner, endInner := Begin(outer, OnMatch, Needs{}, steps)
	if From(inner).Outer != From(outer) || !IsWide(inner) || From(Without(inner)) != nil {
		t.Errorf("got %+v, want a wide plan within the outer one, which Without removes", From(inner))
	}
	fetcher := new(countingFetcher)
	for range 2 {
		From(inner).Start(func([]Step) Fetcher { return fetcher })
	}
	endInner()
	endOuter()
	if listed != 1 || fetcher.closed != 1 || From(outer).Started() != nil {
		t.Errorf("steps were listed %d times and the fetcher closed %d times, want once each", listed, fetcher.closed)
	}
}
