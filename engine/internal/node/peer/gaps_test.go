package peer

import (
	"reflect"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

// withGaps returns a response of each kind with gaps of its own and of its result.
func withGaps(q *query.Request) *query.Response {
	r := q.EmptyResponse()
	r.Missing = []gap.Gap{{Text: "block 1: gone"}}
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
		if !slices.Equal(got.Gaps(), want.Gaps()) || got.Incomplete.Code != gap.OtherView {
			t.Errorf("%s: got %#v and code %d, want %#v", name, got.Gaps(), got.Incomplete.Code, want.Gaps())
		}
	}
}

func TestATextAloneMakesAResultPartial(t *testing.T) {
	encoded := &peerpb.QueryResponse{Missing: []string{"block 1: gone"}, Incomplete: "it is still copying spans"}
	encoded.Gaps = []*peerpb.Gap{{Code: 1, Text: 5}} // refers to no text
	r, err := decodeResponse(t.Context(), &query.Request{}, encoded)
	if err != nil {
		t.Fatal(err)
	}
	if _, unconfirmed := r.Unconfirmed(); !unconfirmed || !slices.Equal(r.Gaps(), []gap.Gap{{Text: "block 1: gone"}}) {
		t.Errorf("got unconfirmed %t and the gaps %#v, want true and the text", unconfirmed, r.Gaps())
	}
}
