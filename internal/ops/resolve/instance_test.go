package resolve

import (
	"strings"
	"testing"

	"github.com/ringctl/ringctl/client/model"
)

func TestFind(t *testing.T) {
	s := &model.Snapshot{
		Rings: []model.Ring{{Key: "collectors/ring", Name: "ingester", Tombstones: []model.Tombstone{{ID: "A"}},
			Instances: []model.Instance{
				{ID: "a", Addr: "10.0.0.1:9095", Pod: &model.Pod{Name: "tempo-0", HTTPPort: 3200}},
				{ID: "b.eu.example", Addr: "[2001:db8::1]:9095"},
				{ID: "c", Addr: "127.0.0.1:9001"},
				{ID: "d,e", Addr: "127.0.0.1:9002"},
			}}},
		Nodes: []model.Node{
			{Name: "c-1a2b3c4d", Addr: "127.0.0.1:7946", State: "alive", Instances: []string{"collectors/ring/c"}},
			{Name: "frontend-1a2b3c4d", Addr: "10.0.0.9:7946", State: "alive"},
		},
	}
	for name, want := range map[string]string{
		"a": "a", "A": "A", "C": "c", "pod/tempo-0": "a", "tempo-0.tempo.svc.cluster.local.": "a",
		"10.0.0.1": "a", "10.0.0.1:9095": "a", "http://10.0.0.1:3200/ready": "a", "10-0-0-1.tempo.pod": "a",
		"b": "b.eu.example", "2001:DB8:0::1": "b.eu.example", "[2001:db8::1]:9095": "b.eu.example",
		"c-1a2b3c4d": "c", "localhost:7946": "c", "127.0.0.1": "c d,e", "10.0.0.9": "frontend",
		"127.0.0.1:9003": "", "b.us.example": "", "10.0.0.10": "", "10": "", "tempo": "", "": "", ".": "",
	} {
		if got := strings.Join(Find(s, "", name), " "); got != want {
			t.Errorf("%q: got %q, want %q", name, got, want)
		}
	}
	if got, err := Instances(s, "ingester", "C, a,c", "d,e", "x"); strings.Join(got, " ") != "c a d,e x" {
		t.Errorf("got %q, %v, want c, a, the ID with a comma, and the unknown x", got, err)
	}
}
