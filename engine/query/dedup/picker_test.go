package dedup

import (
	"fmt"
	"testing"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/trace"
)

func TestFewResourcesDoNotKeepTheirTable(t *testing.T) {
	var picker entryPicker
	var want []*trace.Group
	var copied []bool
	for table, entries := range [][]uint32{{7, 2, 7}, {0, 1, 2, 3, 4, 5}, {9}} {
		groups := make([]trace.Group, 10)
		for i := range groups {
			attr := trace.Attr{Key: []byte("id"), Value: trace.StringValue(fmt.Append(nil, table, "-", i))}
			groups[i].Raw = trace.AppendResource(nil, &trace.Resource{Attrs: []trace.Attr{attr}})
		}
		resources, err := columnar.NewTable(columnar.ScopeResource, groups)
		if err != nil {
			t.Fatal(err)
		}
		picker.use(resources, columnar.ScopeResource)
		for _, entry := range entries {
			if number := picker.pick(entry); int(number) == len(want) {
				want, copied = append(want, &groups[entry]), append(copied, len(entries) < 5)
			}
		}
	}
	picker.use(nil, columnar.ScopeResource)
	joined := columnar.PickEntries(picker.done)
	if joined.Len() != 9 || len(want) != 9 {
		t.Fatalf("got %d entries and %d numbers, want 9", joined.Len(), len(want))
	}
	for i, g := range want {
		got := joined.Entry(i).Raw
		if isCopy := &got[0] != &g.Raw[0]; string(got) != string(g.Raw) || isCopy != copied[i] {
			t.Errorf("entry %d: got %q, a copy: %t; want %q, %t", i, got, isCopy, g.Raw, copied[i])
		}
	}
}
