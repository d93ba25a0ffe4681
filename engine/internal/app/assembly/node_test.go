package assembly

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// TestNode reads the description of a process with target all that has not started yet.
func TestNode(t *testing.T) {
	e := opened(t)
	var n ringapi.Node
	if err := json.Unmarshal([]byte(read(t, e, ringapi.PathNode)), &n); err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(n.Instances, []string{"node-1"}) || n.NotReady == "" {
		t.Errorf("got %+v, want node-1 with a reason why it is not ready", n)
	}
	want := []string{config.RingLiveStore, config.RingPartitions, config.RingBuilder}
	if !slices.Equal(n.Unused, want) {
		t.Errorf("unused rings: got %v, want %v", n.Unused, want)
	}
	for _, settings := range []string{n.Settings, read(t, e, "/status/config")} {
		if !strings.Contains(settings, "replication_factor: 1") {
			t.Errorf("got the settings %s, want the effective replication factor 1", settings)
		}
	}
}
