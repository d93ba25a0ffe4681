package distributor

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// receipt describes a trace as a replica got it.
type receipt struct {
	id     trace.ID
	tenant string
	period time.Time
}

// pickyReplicas refuse the traces for which isRefused holds, and count the copies of the others.
type pickyReplicas struct {
	replicaStub
	inProcess bool
	copies    map[receipt]int
}

func isRefused(id trace.ID) bool { return id[0] < 32 }

func (k *pickyReplicas) Push(
	ctx context.Context, _ Path, _ *ring.Instance, tenantID string, otlp []byte, received time.Time,
	_ *query.Placement,
) error {
	var b trace.Batch
	if err := cmp.Or(clock.Sleep(ctx, 4*time.Millisecond), b.Reset(otlp)); err != nil {
		return err
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	refused := map[trace.ID]peer.Reason{}
	for t := range b.Traces() {
		if id := b.TraceID(t); isRefused(id) {
			refused[id] = peer.TraceTooLarge
		} else {
			k.copies[receipt{id, tenantID, received.Truncate(peer.DigestPeriod)}] += b.TraceSpans(t)
		}
	}
	if len(refused) > 0 {
		return &peer.RefusedError{Traces: refused}
	}
	return nil
}

func (k *pickyReplicas) Local(*ring.Instance) bool { return k.inProcess }

func TestConcurrentExportsKeepTheirTenantsPeriodsAndResults(t *testing.T) {
	t.Run("cluster", func(t *testing.T) { checkConcurrentExports(t, 4, 3) })
	t.Run("one process", func(t *testing.T) { checkConcurrentExports(t, 1, 1) })
}

func checkConcurrentExports(t *testing.T, ingesters, copies int) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		const exports = 3000
		k, want := &pickyReplicas{copies: map[receipt]int{}, inProcess: ingesters == 1}, map[receipt]int{}
		r := ring.New(instances(ingesters, 1), ring.Config{ReplicationFactor: copies, HeartbeatTimeout: time.Minute})
		began := time.Now()
		now := func() time.Time { return epoch.Add(time.Since(began)) }
		d := newDistributor(t, r, nil, func(_ *Config, deps *Deps) { deps.Pusher, deps.Now = k, now })
		random, tick := rand.New(rand.NewPCG(1, 1)), time.Tick(200*time.Microsecond)
		var senders sync.WaitGroup
		for range exports {
			<-tick
			otlp, ids := exportOf(random, 1, 1)
			sent, rejected := receipt{ids[0], fmt.Sprint("t", random.IntN(2)), now().Truncate(peer.DigestPeriod)}, 1
			if !isRefused(sent.id) {
				want[sent], rejected = copies, 0
			}
			senders.Go(func() {
				out, err := d.Push(t.Context(), sent.tenant, otlp)
				if out.Rejected != rejected || rejected == 0 && err != nil {
					t.Errorf("got %+v and the error %v, want %d rejected spans", out, err, rejected)
				}
			})
		}
		senders.Wait()
		d.Close()
		if !maps.Equal(k.copies, want) {
			t.Errorf("got %d traces, want %d copies of each of %d, as sent", len(k.copies), copies, len(want))
		}
	})
}
