package block

import (
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// A column has one value for each row, so further ones stay in the list.
func TestOnlyTheFirstValueOfARowMovesToAColumn(t *testing.T) {
	a, b := Attr{"a", columnar.Int}, Attr{"b", columnar.Int}
	p := promoter{columns: map[Attr]int{a: 1, b: 2}, fields: new(FieldSet)}
	p.fields.reset()
	var got []bool
	for _, row := range []uint32{7, 0} {
		for _, key := range []string{"a", "b", "a"} {
			got = append(got, p.promote(row, []byte(key), trace.AppendValue(nil, new(trace.IntValue(1)))))
		}
	}
	want := []bool{true, true, false, true, true, false}
	if split := p.fields.split; !slices.Equal(got, want) || !split[a] || split[b] {
		t.Errorf("got the moves %v and %v in both places, want %v and only a", got, split, want)
	}
}
