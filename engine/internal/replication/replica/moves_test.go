package replica

import (
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// movingRing is three replicas with one copy of each span. They exchange spans only in [movingRing.exchange].
type movingRing struct {
	directPeers
	t       *testing.T
	desc    *ring.Desc
	current *ring.Ring
	cfg     ring.Config
	down    string // one letter for each replica
	called  func() // before a digest is sent, unless nil

	refuseKeys error
}

func (m *movingRing) Keys(ctx context.Context, addr string, r *peerpb.KeysRequest) (*peerpb.KeysResponse, error) {
	if m.refuseKeys != nil {
		return nil, m.refuseKeys
	}
	return m.directPeers.Keys(ctx, addr, r)
}

func (m *movingRing) Digest(ctx context.Context, addr string, r *peerpb.DigestRequest) (*peerpb.DigestResponse, error) {
	if strings.Contains(m.down, addr) {
		return nil, errors.New("connection refused")
	}
	if m.called != nil {
		m.called()
	}
	return m.directPeers.Digest(ctx, addr, r)
}

func (m *movingRing) Survey(ctx context.Context, addr string, r *peerpb.SurveyRequest) (*peerpb.SurveyResponse, error) {
	if strings.Contains(m.down, addr) {
		return nil, errors.New("connection refused")
	}
	return m.directPeers.Survey(ctx, addr, r)
}

func (m *movingRing) Sums(ctx context.Context, addr string, r *peerpb.SumsRequest) (*peerpb.SumsResponse, error) {
	if strings.Contains(m.down, addr) {
		return nil, errors.New("connection refused")
	}
	return m.directPeers.Sums(ctx, addr, r)
}

func newMovingRing(t *testing.T, shardSize int) *movingRing {
	m := &movingRing{directPeers: directPeers{}, t: t, desc: ring.NewDesc()}
	for n, id := range []string{"a", "b", "c"} {
		m.join(id, uint32(n+1)<<30, shardSize)
	}
	m.exchange()
	return m
}

func (m *movingRing) join(id string, token uint32, shardSize int) {
	m.edit(id, func(i *ring.Instance) {
		*i = ring.Instance{Addr: id, Tokens: []uint32{token}, RegisteredTimestamp: 1 << 40}
	})
	log := slog.New(slog.DiscardHandler)
	store, err := recent.Open(recent.Config{Dir: m.t.TempDir()}, log, nil)
	if err != nil {
		m.t.Fatal(err)
	}
	m.t.Cleanup(func() { _ = store.Close() })
	placement := NewPlacement(func() *ring.Ring { return m.current })
	sizes := func() Overrides { return Overrides{ShardSize: func(string) int { return shardSize }} }
	cfg := Config{ID: id, Placement: placement, Overrides: sizes, BlocksAfter: time.Hour, Now: time.Now}
	m.directPeers[id] = New(cfg, store, nil, m, log, nil)
}

func (m *movingRing) edit(id string, f func(*ring.Instance)) {
	i := m.desc.Instances[id]
	f(&i)
	m.desc.Instances[id] = i
	m.current = ring.New(m.desc, m.cfg)
}

func (m *movingRing) exchange() {
	for id, r := range m.directPeers {
		if strings.Contains(m.down, id) {
			continue
		}
		for _, l := range r.reachable() {
			if err := r.refresh(m.t.Context(), l, time.Now(), 0, ""); err != nil && !strings.Contains(m.down, l.link.id) {
				m.t.Fatal(err)
			}
		}
	}
}

// owner returns the replica of a trace.
func (m *movingRing) owner(id trace.ID) *Replica {
	placed := m.directPeers["a"].cfg.snapshot()
	return m.directPeers[placed.of("t").Owner(trace.Token("t", id)).ID]
}

// TestShardsFollowMovedTokens moves tokens at random. That also changes shards of replicas that gain no key of the whole ring.
func TestShardsFollowMovedTokens(t *testing.T) {
	testsize.OnlyLong(t)
	m, rng, id := newMovingRing(t, 1), rand.New(rand.NewPCG(1, 1)), trace.ID{1}
	for step := range 30 {
		if err := m.owner(id).Push(t.Context(), "t", export(trace.ID{2, byte(step)}, 1), time.Now(), nil); err != nil {
			t.Fatal(err)
		}
		m.exchange()
		if m.edit([]string{"a", "b", "c"}[rng.IntN(3)], func(i *ring.Instance) { i.Tokens = []uint32{rng.Uint32()} }); step%2 == 0 {
			m.edit("a", func(i *ring.Instance) { i.ReadOnly = !i.ReadOnly })
		}
		m.exchange()
		keys, err := m.owner(id).store.SpanKeys(t.Context(), "t", time.Time{}, func(trace.ID) bool { return true }, 0, 1)
		if err != nil || len(keys) != step+1 {
			t.Fatalf("step %d: the shard has %d spans and %v, want %d", step, len(keys), err, step+1)
		}
	}
}
