package gossip

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
)

// After about a minute of a network split, each side takes the other for dead, and memberlist stops contacting it. If
// the sides met again only through the seeds, their rings would lack each other's heartbeats for up to a whole
// rejoin_interval after the repair. So nodes keep trying the members that they have lost.

const (
	// seekPause separates the attempts of a node to reach a lost member.
	seekPause = 2 * time.Second
	// seekLimit is the time after which a lost member is left to the seeds, because its address may have been reused.
	seekLimit = time.Hour
)

// lostMembers has the tempod nodes that are no longer members. Safe for concurrent use.
type lostMembers struct {
	mu     sync.Mutex
	byName map[string]*lostMember
}

type lostMember struct {
	wire.Node
	since time.Time
	// hasFailed is true once it is known that the node has not announced its departure.
	hasFailed bool
}

func (l *lostMembers) add(n wire.Node) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byName == nil {
		l.byName = map[string]*lostMember{}
	}
	l.byName[n.Name] = &lostMember{Node: n, since: time.Now()}
}

// among returns the lost members. It first removes those whose time is over, and those whose address or instance
// belongs to one of the present members.
func (l *lostMembers) among(members []wire.Node) (lost []lostMember) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for name, m := range l.byName {
		succeeds := func(n wire.Node) bool { return n.Addr == m.Addr || n.Meta.Instance == m.Meta.Instance }
		if time.Since(m.since) > seekLimit || slices.ContainsFunc(members, succeeds) {
			delete(l.byName, name)
		} else {
			lost = append(lost, *m)
		}
	}
	return lost
}

func (l *lostMembers) isEmpty() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.byName) == 0
}

// settle records for a member whether it is still sought.
func (l *lostMembers) settle(name string, isSought bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if m := l.byName[name]; m != nil && isSought {
		m.hasFailed = true
	} else {
		delete(l.byName, name)
	}
}

// seekLostMembers tries one lost member after each pause, until ctx is done. The nodes of a large cluster share that
// work, so that a dead node's address gets about one attempt per pause from all of them together.
func (c *Cluster) seekLostMembers(ctx context.Context) {
	c.every(ctx, jitter(min(seekPause, c.cfg.RejoinInterval)), func() {
		if c.lost.isEmpty() {
			return
		}
		members := c.Members()
		lost := c.withoutLeavers(ctx, c.lost.among(members))
		if len(lost) > 0 && rand.IntN(max(len(members), 1)) < len(lost) {
			c.seek(ctx, anyOf(lost).Node)
		}
	})
}

// withoutLeavers drops the members that have announced their departure. memberlist's events do not tell them from the
// members that have failed, but the state that this node gives to others does.
func (c *Cluster) withoutLeavers(ctx context.Context, lost []lostMember) []lostMember {
	if !slices.ContainsFunc(lost, func(m lostMember) bool { return !m.hasFailed }) {
		return lost
	}
	left := map[string]bool{}
	if view, err := c.dialer().Pull(ctx, c.Addr()); err == nil { // not every network lets a node reach itself
		for _, n := range view.Nodes {
			left[n.Name] = n.State == wire.NodeLeft
		}
	}
	return slices.DeleteFunc(lost, func(m lostMember) bool {
		c.lost.settle(m.Name, !left[m.Name])
		return left[m.Name]
	})
}

// seek joins the node at the address of a lost member, if that is the member or another node of this cluster. It gives
// up an address at which a stranger responds.
func (c *Cluster) seek(ctx context.Context, lost wire.Node) {
	view, err := c.dialer().Pull(ctx, lost.Addr)
	if err != nil {
		c.lost.settle(lost.Name, !errors.Is(err, ErrRefused) && !errors.Is(err, ErrNotGossip))
		return
	}
	isOurs := slices.ContainsFunc(view.Nodes, func(n wire.Node) bool { return n.Name == lost.Name })
	if marks := marksOf(view.Nodes); c.kin != nil && len(marks) > 0 { // another cluster may use the same names
		isOurs = c.kin.has(marks)
	}
	if !isOurs {
		c.lost.settle(lost.Name, false)
	} else if n, _ := c.ml.Join([]string{lost.Addr}); n > 0 { // after an error, a later attempt follows
		c.log.Info("gossip: rejoined a member that was taken for dead", "addr", lost.Addr)
	}
}
