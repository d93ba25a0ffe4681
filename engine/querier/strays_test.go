package querier

import (
	"math"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/query"
	"github.com/ringctl/ringctl/engine/query/dedup"
	"github.com/ringctl/ringctl/engine/trace"
)

func TestOnlyStraysInTheRangeLeaveAGap(t *testing.T) {
	token := trace.Token("", trace.ID{1})
	its := []dedup.TokenRange{{First: token, Last: token}}
	for _, c := range []struct {
		name   string
		strays []dedup.TokenRange
		start  int64 // the spans end at 6e9
		gaps   int
	}{
		{"the trace has moved", its, 0, 1},
		{"other traces have moved", complement(its), 0, 0},
		{"the range is later", its, 7e9, 0},
		{"nothing has moved", nil, 0, 0},
	} {
		owner := replicaOf("a")
		owner.Strays = c.strays
		nodes := &cluster{plan: always(Plan{Replicas: []Replica{owner}}),
			sources: map[string]columnar.Source{owner.Addr: spans(t, 2)}}
		job := &query.Job{Request: searchRequest(), Recent: true}
		job.WholeTraces, job.Search.Start = true, c.start
		got, err := nodes.querier().RunJob(t.Context(), job)
		if err != nil || len(got.Missing) != c.gaps {
			t.Errorf("%s: got %+v and %v, want %d gaps", c.name, got, err, c.gaps)
		}
	}
}

func TestComplement(t *testing.T) {
	all := []dedup.TokenRange{{Last: math.MaxUint32}}
	middle := []dedup.TokenRange{{First: 5, Last: 6}, {First: 7, Last: 9}}
	ends := []dedup.TokenRange{{Last: 4}, {First: 10, Last: math.MaxUint32}}
	for _, c := range [][2][]dedup.TokenRange{{nil, all}, {all, nil}, {middle, ends}} {
		if got := complement(c[0]); !slices.Equal(got, c[1]) {
			t.Errorf("%v: got %v, want %v", c[0], got, c[1])
		}
	}
}
