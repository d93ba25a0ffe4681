package query_test

import (
	"fmt"
	"math/rand"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// Random queries seldom have an operator after by() that matches anything.
func TestOperatorsOnGroupsAgainstReference(t *testing.T) {
	ops := strings.Fields("&& || > < >> << ~ !> !< !>> !<< !~ &> &< &>> &<< &~")
	sides := []string{"{ }", "{ kind != server }", "{ status != error }", "{ .a != nil }", "({ } | count() > 1)"}
	hits := 0
	for seed := range int64(8) {
		r := rand.New(rand.NewSource(seed))
		pick := func(from ...string) string { return from[r.Intn(len(from))] }
		otlp := querytest.Traces(seed, 30)
		reference, err := querytest.NewReference(otlp)
		if err != nil {
			t.Fatal(err)
		}
		sources := spread(t, r, otlp)
		for _, op := range ops {
			left := pick(pick(sides...), fmt.Sprintf("(%s %s %s)", pick(sides...), pick(ops...), pick(sides...)))
			text := fmt.Sprintf("{ } | by(%s) | %s %s %s", pick("status", "kind", "name"), left, op, pick(sides...))
			q, err := traceql.Parse(text)
			if err != nil {
				t.Fatal(err)
			}
			want, ofReference := reference.Search(q)
			found, err := searchUnits(t, sources, search.Request{Query: text, Limit: 10000}, false)
			if err != nil || ofReference != nil {
				t.Fatal(seed, text, err, ofReference)
			}
			if got := querytest.Canonical(found); got != want {
				t.Fatalf("seed %d: %s: got\n%s\nwant\n%s", seed, text, got, want)
			}
			hits += min(len(found.Traces), 1)
		}
	}
	if hits < 80 {
		t.Errorf("got %d queries with a result, want at least 80", hits)
	}
}
