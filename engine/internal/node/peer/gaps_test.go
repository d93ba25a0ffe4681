package peer

import (
	"reflect"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

// withGaps returns a response of each kind with a gap, a gap of its result, and a text from an older node.
func withGaps(q *query.Request) *query.Response {
	r := q.EmptyResponse()
	r.Missing = []string{"block 1: gone"}
	r.AddGaps(gap.Gap{Code: gap.Unreachable, Text: "replica 2: refused", Cause: "refused"})
	r.SetUnconfirmed(gap.Gap{Code: gap.OtherView, Text: query.OtherView})
	for _, result := range []interface{ AddGaps(...gap.Gap) }{r.Search, r.Metrics, r.Tags, r.TagValues} {
		if !reflect.ValueOf(result).IsNil() {
			result.AddGaps(gap.New(gap.Limit, "too many"), gap.New(99, "from a later release"))
		}
	}
	return r
}

func TestGapsSurviveTheWire(t *testing.T) {
	for name, q := range requests() {
		want := withGaps(q)
		encoded, err := encodeResponse(want, nil)
		if err != nil {
			t.Fatal(err)
		}
		got, err := decodeResponse(t.Context(), q, encoded)
		if err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(got.AllGaps(), want.AllGaps()) || got.IncompleteCode != gap.OtherView {
			t.Errorf("%s: got %#v and code %d, want %#v", name, got.AllGaps(), got.IncompleteCode, want.AllGaps())
		}
		// An older node reads only these fields.
		if !slices.Equal(encoded.GetMissing(), want.Missing) || encoded.GetIncomplete() != query.OtherView {
			t.Errorf("%s: got the texts %q and %q, want %q and OtherView",
				name, encoded.GetMissing(), encoded.GetIncomplete(), want.Missing)
		}
	}
}

func TestGapsOfAnOlderNode(t *testing.T) {
	for text, want := range map[string]gap.Code{
		"the querier and the replica do not know the same ring yet": gap.OtherView,
		"it is still copying spans":                                 gap.Unconfirmed,
	} {
		encoded := &peerpb.QueryResponse{Missing: []string{"block 1: gone"}, Incomplete: text}
		encoded.Gaps = []*peerpb.Gap{{Code: 1, Text: 5}} // refers to no text
		r, err := decodeResponse(t.Context(), &query.Request{}, encoded)
		if err != nil {
			t.Fatal(err)
		}
		if got, ok := r.Unconfirmed(); !ok || got.Code != want {
			t.Errorf("%q: got the code %d, want %d", text, got.Code, want)
		}
		if got, want := r.AllGaps(), []gap.Gap{{Text: "block 1: gone", Cause: "gone"}}; !slices.Equal(got, want) {
			t.Errorf("got %#v, want %#v", got, want)
		}
	}
}
