package document

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/client"
)

func TestReplicasSayWhatIsLeft(t *testing.T) {
	for _, c := range []struct {
		status client.ReplicaStatus
		want   []string
	}{
		{client.ReplicaStatus{Missing: 7}, []string{"copying", "7"}},
		{client.ReplicaStatus{Missing: 7, Left: 900, SecondsLeft: 75}, []string{"copying", "900", "about 1m15s"}},
		{client.ReplicaStatus{Awaited: 1, SecondsUntilCopy: 42}, []string{"waiting", "copies in 42s"}},
	} {
		row := fmt.Sprint(*Replicas([]client.ReplicaStatus{c.status}).Table)
		for _, want := range c.want {
			if !strings.Contains(row, want) {
				t.Errorf("%+v: got %s, want %q in it", c.status, row, want)
			}
		}
	}
}
