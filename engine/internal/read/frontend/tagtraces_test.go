package frontend

import (
	"fmt"
	"math/rand"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

func TestTagsOfWholeTracesAcrossJobs(t *testing.T) {
	testsize.OnlyLong(t)
	requests := []query.Request{
		{TagValues: &tags.ValuesRequest{Tag: "trace:duration"}}, {TagValues: &tags.ValuesRequest{Tag: "span:childCount"}},
	}
	for _, spans := range []string{
		"{ status = error && span.unfinished = }", "{ rootName = name && nestedSetParent >= 0 }",
		"{ trace:duration = duration }", "{ kind = client } >> { status = error }", "{ } | count() = 2",
	} {
		requests = append(requests, query.Request{Tags: &tags.Request{Query: spans}})
		for _, tag := range []string{"duration", "rootName", "trace:duration"} {
			requests = append(requests, query.Request{TagValues: &tags.ValuesRequest{Tag: tag, Query: spans}})
		}
	}
	listed := func(r *query.Response) string {
		if r.Tags != nil {
			return fmt.Sprint(r.Tags.Scopes)
		}
		return fmt.Sprint(r.TagValues.Values)
	}
	for seed := range int64(12) {
		r := rand.New(rand.NewSource(seed))
		s := scatter(t, r, querytest.Traces(seed, 40))
		s.local, s.cached = seed%5 == 4, seed%3 == 1
		if seed%2 == 0 {
			s.rings = ringsOfOwners()
		}
		for _, req := range requests {
			want, ofOnePlace := executor.NewQuery(&req, nil, s.sources()).Run(t.Context(), 1)
			got, err := s.run(t, req, r.Intn(2) == 0)
			if err != nil || ofOnePlace != nil {
				t.Fatal(seed, err, ofOnePlace)
			}
			if got, want := listed(got.Response), listed(want); got != want {
				t.Fatalf("seed %d: %+v %+v: got\n%s\nwant\n%s", seed, req.Tags, req.TagValues, got, want)
			}
		}
	}
}
