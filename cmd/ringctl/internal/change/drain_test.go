package change

import (
	"strings"
	"testing"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
)

func TestRemovedPartitionIsNotCalledUnsafe(t *testing.T) {
	for state, want := range map[string]string{"INACTIVE": "no", client.StateGone: "-"} {
		var out strings.Builder
		table := drainDocument(&client.DrainStatus{State: state, Next: "next"}).Table
		if err := table.Write(&out, render.Layout{}); err != nil {
			t.Fatal(err)
		}
		if cells := strings.Fields(out.String()); cells[len(cells)-2] != want {
			t.Errorf("got\n%swant %q under SAFE", &out, want)
		}
	}
}
