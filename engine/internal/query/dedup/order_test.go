package dedup

import (
	"fmt"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

func TestRowGroupsOfABlockStayTogetherAndInOrder(t *testing.T) {
	group := func(block string, id byte, end int64) *Unit {
		info := columnar.Info{MinID: trace.ID{id}, End: end}
		return &Unit{origin: int(block[0] - 'a'), seg: new(joinedSegment), info: info}
	}
	joined := func(end int64) *Unit { return &Unit{Source: joinedSource, info: columnar.Info{End: end}} }
	units := []*Unit{
		joined(99), group("b", 2, 90), group("c", 2, 90), group("c", 1, 89), group("b", 3, 88), group("b", 1, 87),
		joined(60), group("a", 1, 50),
	}
	SortByBlock(units)
	var ends []int64
	for _, u := range units {
		ends = append(ends, u.info.End)
	}
	if got, want := fmt.Sprint(ends), "[99 87 90 88 89 90 60 50]"; got != want {
		t.Errorf("got the ends %s, want %s", got, want)
	}
}
