package doctor_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/doctor"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// placementFindings returns the findings about three ingesters. Each digit of factors is the factor of one, and edit
// changes what the last one reports.
func placementFindings(t *testing.T, factors string, edit func(*ringapi.Node)) string {
	cluster, err := clienttest.Start(t.Context(), clienttest.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	factorOf := func(name string) int { return int(factors[name[len(name)-1]-'0'] - '0') }
	desc := clienttest.Ring("node", 3, 8, time.Now())
	for id, i := range desc.Instances {
		i.Versions = map[uint64]uint64{ring.MarkFactor: uint64(factorOf(id))}
		desc.Instances[id] = i
	}
	if err := cluster.Put("collectors/ring", desc); err != nil {
		t.Fatal(err)
	}
	cluster.Describe(func(name string, n *ringapi.Node) {
		n.Roles = []string{"all"}
		n.Phases = &ringapi.Phases{Placement: &ringapi.Placement{Factor: factorOf(name), Shards: "1", Paths: "1"}}
		if edit != nil && name == "node-2" {
			edit(n)
		}
	})
	c, err := client.New(client.Config{Seeds: cluster.Seeds(), HeartbeatTimeout: time.Hour})
	if err != nil {
		t.Fatal(err)
	}
	views, err := c.Views(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	got := "found:"
	for _, f := range doctor.Diagnose(views, doctor.Options{}) {
		if f.Rule == "factor-change" || f.Rule == "overrides-differ" {
			got += fmt.Sprint(" ", f.Severity, " ", f.Cause, " ", f.Evidence)
		}
	}
	return got + "."
}

func TestChangesOfThePlacement(t *testing.T) {
	for _, c := range []struct {
		factors string
		edit    func(*ringapi.Node)
		want    string
	}{
		{"333", nil, "found:."},
		{"133", nil, "use 3 as long as one ingester has it [replication_factor 1: node-0 replication_factor 3: node-1,"},
		{"333", func(n *ringapi.Node) { n.Phases.Placement.FewestCopies = 1 }, "not safe: wait for node-2"},
		{"110", func(n *ringapi.Node) { n.Roles, n.Phases.Placement.Factor = []string{"querier"}, 3 }, "drain one ingester"},
		{"333", func(n *ringapi.Node) { n.Phases.Placement.Shards = "2" },
			"the same tenant_shard_size for each tenant [version 1: node-0, node-1 version 2: node-2]"},
		{"333", func(n *ringapi.Node) { n.Phases.Placement.Paths = "2" }, "the same write_path"},
	} {
		if got := placementFindings(t, c.factors, c.edit); !strings.Contains(got, c.want) {
			t.Errorf("factors %s: got %s, want %s", c.factors, got, c.want)
		}
	}
}
