package gossip

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
)

// JoinRefusal returns an error if this node is alone because its seeds refuse it: at least one seed responds, and every
// seed that responds has another bucket, label or TLS setting. Seeds that are down prove nothing, since the first node
// of every cluster finds them so.
func (c *Cluster) JoinRefusal(ctx context.Context) error {
	if c.roster.count() > 1 {
		return nil
	}
	seeds, _ := c.seeds(ctx, c.cfg.JoinMembers) // without seeds, no node refuses
	accepts, refusals := make([]bool, len(seeds)), make([]error, len(seeds))
	var wg sync.WaitGroup
	for i, addr := range seeds {
		wg.Go(func() { accepts[i], refusals[i] = c.trySeed(ctx, addr) })
	}
	wg.Wait()
	refusal := cmp.Or(refusals...)
	if refusal == nil || slices.Contains(accepts, true) {
		return nil
	}
	return fmt.Errorf("every node of join_members that responds refuses this node: %w", refusal)
}

// ReachSeeds returns an error unless all seeds respond.
func (c *Cluster) ReachSeeds(ctx context.Context) error {
	seeds, err := c.seeds(ctx, c.cfg.JoinMembers)
	if errors.Is(err, errOnlySelf) {
		return nil
	}
	errs := make([]error, len(seeds))
	var wg sync.WaitGroup
	for i, addr := range seeds {
		wg.Go(func() { _, errs[i] = c.dialer().Pull(ctx, addr) })
	}
	wg.Wait()
	return cmp.Or(err, cmp.Or(errs...))
}

// trySeed finds out whether a seed would accept this node. Both results are zero if the seed is down, or is this node.
func (c *Cluster) trySeed(ctx context.Context, addr string) (accepts bool, refusal error) {
	view, err := c.dialer().Pull(ctx, addr)
	switch {
	case isRefusal(err):
		return false, fmt.Errorf("%s: %w", addr, err)
	case err != nil || (len(view.Nodes) == 1 && view.Nodes[0].Name == c.name):
		return false, nil
	}
	refusal = c.checkSeed(ctx, view)
	return refusal == nil, refusal
}

// isRefusal reports whether an exchange has reached a process, and has failed over the label or TLS.
func isRefusal(err error) bool {
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "remote error" { // a TLS alert
		return true
	}
	return errors.Is(err, ErrRefused) || errors.Is(err, ErrNeedsTLS) || errors.Is(err, ErrNoTLS) ||
		errors.As(err, new(*tls.CertificateVerificationError))
}
