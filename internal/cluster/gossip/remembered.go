package gossip

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/support/clock"
)

// A node that restarts while none of its seeds responds, such as the only seed of a cluster, would be alone until
// another node contacts it. It would take its empty rings for the cluster meanwhile. So a node remembers some members,
// and tries them after its seeds.

// Memory keeps the addresses of some members for the next process of a node.
type Memory interface {
	LoadMembers() []string
	SaveMembers(addrs []string)
}

const (
	// maxRemembered makes it unlikely that all remembered members are in one zone or one batch of a rollout.
	maxRemembered = 16
	// recallTimeout bounds the delay of a start at which the remembered addresses lead nowhere.
	recallTimeout = 2 * time.Second
	// rememberPause lets the nodes that start together share one write.
	rememberPause = time.Second
)

// otherMembers returns the addresses of the other living nodes, in random order.
func (c *Cluster) otherMembers() (addrs []string) {
	for _, n := range c.Members() {
		if n.Name != c.name {
			addrs = append(addrs, n.Addr)
		}
	}
	rand.Shuffle(len(addrs), func(i, j int) { addrs[i], addrs[j] = addrs[j], addrs[i] })
	return addrs
}

// rememberMembers saves members whenever there are some that would be worth remembering, until ctx is done. Members
// that leave are not removed, because a node that is the last to stop must still know the others.
func (c *Cluster) rememberMembers(ctx context.Context) {
	saved := c.cfg.Memory.LoadMembers()
	c.joinRemembered(ctx, saved) // seeds that have restarted together know only each other
	for {
		present := c.otherMembers()
		known := slices.DeleteFunc(slices.Clone(present), func(a string) bool { return !slices.Contains(saved, a) })
		if len(known) < min(len(present), maxRemembered) {
			saved = present[:min(len(present), maxRemembered)]
			c.cfg.Memory.SaveMembers(saved)
		}
		select {
		case <-c.membersChanged:
			_ = clock.Sleep(ctx, rememberPause) // the next round checks ctx
		case <-ctx.Done():
			return
		case <-c.closed:
			return
		}
	}
}

// joinRemembered joins the remembered members, and reports whether it has found one. One member is not enough, because
// after a restart of everything, they may have formed several groups that know nothing of each other.
//
// The addresses may have gone to other clusters since, and no operator has named them. They may also come from a copy
// of a disk or of the bucket. So it joins only a node that proves that it uses the storage of this node.
func (c *Cluster) joinRemembered(ctx context.Context, remembered []string) (joined bool) {
	if c.kin == nil {
		return false
	}
	known := append(c.otherMembers(), c.Addr())
	addrs := slices.DeleteFunc(slices.Clone(remembered), func(a string) bool { return slices.Contains(known, a) })
	addrs = addrs[:min(len(addrs), maxRemembered)]
	found := make(chan string, len(addrs)) // "" for a node that is down or a stranger
	for _, addr := range addrs {
		go func() {
			if !c.sharesStorage(ctx, addr) {
				addr = ""
			}
			found <- addr
		}()
	}
	for range addrs {
		addr := <-found
		if addr == "" || (joined && slices.Contains(c.otherMembers(), addr)) {
			continue
		}
		if n, _ := c.ml.Join([]string{addr}); n > 0 { // after an error, the next address is tried
			c.log.Info("gossip: joined through a member that the last process knew", "addr", addr)
			joined = true
		}
	}
	return joined
}

// sharesStorage reports whether a node responds at an address, and proves that it uses the storage of this node.
func (c *Cluster) sharesStorage(ctx context.Context, addr string) bool {
	briefly, cancel := context.WithTimeout(ctx, recallTimeout)
	defer cancel()
	view, err := c.dialer().Pull(briefly, addr)
	if err != nil {
		return false
	}
	ctx, cancel = context.WithTimeout(ctx, proofTimeout)
	defer cancel()
	return c.compareStorage(ctx, view) == storageSame
}
