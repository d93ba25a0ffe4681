package frontends

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// cluster has nodes whose address is their role.
type cluster struct{ nodes []wire.Node }

func (c *cluster) add(name, instance, role string) {
	n := wire.Node{Name: name, Addr: role}
	n.Meta.Instance = instance
	c.nodes = append(c.nodes, n)
}

func (*cluster) Addr() string           { return "self" }
func (c *cluster) Members() []wire.Node { return slices.Clone(c.nodes) }

func (*cluster) Call(_ context.Context, addr string, _, result any) error {
	if addr == "hung" {
		return errors.New("timeout")
	}
	result.(*ringapi.Node).Roles = []string{addr}
	return nil
}

func TestRestartedFrontendHasDeparted(t *testing.T) {
	c := new(cluster)
	c.add("frontend-0-aaaa", "frontend-0", "query-frontend")
	c.add("querier-0-aaaa", "querier-0", "querier")
	d := &Directory{Gossip: c}
	d.Others(t.Context())
	c.nodes = nil
	c.add("frontend-0-bbbb", "frontend-0", "query-frontend")
	d.Others(t.Context())
	if got := d.Departed(time.Now().Add(-time.Minute)); !slices.Equal(got, []string{"frontend-0"}) {
		t.Errorf("got %v, want only the query-frontend", got)
	}
	if got := d.Departed(time.Now().Add(time.Minute)); len(got) > 0 {
		t.Errorf("got %v for a later time, want none", got)
	}
}

func TestCallAllNodesNamesThoseThatDoNotConfirm(t *testing.T) {
	c := new(cluster)
	for _, role := range []string{"new", "old", "hung"} {
		c.add(role, role, role)
	}
	got := CallAllNodes(t.Context(), &Directory{Gossip: c}, nil, func(n *ringapi.Node) bool { return n.Roles[0] == "new" })
	want := []string{"old: it runs an earlier release, which cannot do this", "hung: timeout"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
