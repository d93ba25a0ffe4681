// Package join keeps a new node from serving before it knows that it has joined the right cluster.
package join

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/lifecycle"
	"github.com/ringctl/ringctl/engine/internal/app/rings"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// Acceptance keeps a node from becoming ready while its join_members refuse it, or while it reaches neither them
// nor the bucket. Such a node would be a cluster of its own: it would store single copies of which no other node
// learns, and a rolling update would go on to the next node.
//
// The check ends for good once it has passed, so that a stranger at a reused address cannot take a running node out.
// The zero value accepts the node.
type Acceptance struct {
	stray atomic.Pointer[error] // the result of the last check
}

// Node is the process that joins.
type Node struct {
	Rings    *rings.Rings
	Replicas Replicas
	// IsBlind reports whether neither the bucket nor another node has told the process about earlier spans.
	IsBlind func() bool
}

// Replicas are the replicas of the process.
type Replicas interface {
	// AreNew reports whether there are replicas, and all of them have started on an empty disk at about this time.
	AreNew(started time.Time) bool
}

// Stray returns an error while the node is refused, or may have missed its cluster. It must store no spans meanwhile.
func (a *Acceptance) Stray() error { return *cmp.Or(a.stray.Load(), new(error)) }

// Await adds the service that makes the check, for a node that gossips and has join_members.
func (a *Acceptance) Await(n Node, p *lifecycle.Process) {
	started := time.Now()
	var refusal atomic.Pointer[error]
	refusal.Store(new(errors.New("contacting memberlist.join_members")))
	if n.IsBlind() && n.Replicas.AreNew(started) {
		a.stray.Store(refusal.Load())
	}
	p.Ready.Add("gossip", func() error { return *refusal.Load() })
	p.Add("join check", n.Rings.AfterJoin(func(ctx context.Context) error {
		for attempt := 0; ctx.Err() == nil; attempt++ {
			err := n.Rings.Cluster.JoinRefusal(ctx)
			err = cmp.Or(err, n.checkBlindStart(ctx, started))
			a.stray.Store(&err)
			refusal.Store(&err)
			if err == nil {
				break
			}
			if attempt == 0 {
				p.Log.Error("this node is not ready until it has joined its cluster", "err", err)
			}
			for turn := range 20 { // a stray node is ready as soon as it has joined
				if turn == 0 || len(n.Rings.Cluster.Members()) < 2 {
					_ = clock.Sleep(ctx, 250*time.Millisecond) // the outer loop checks ctx
				}
			}
		}
		<-ctx.Done()
		return nil
	}))
}
