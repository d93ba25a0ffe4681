package probe

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// secondProbe bounds the second attempt to reach a process that has not responded.
const secondProbe = 2 * time.Second

// confirmSilence tries once more the processes that have not responded, and marks those as unresponsive whose silence
// is not due to this machine.
//
// One timeout proves little: the process or this machine may be busy, or a firewall may lie between only these two. So
// a process counts as failed only if it stays silent while another node, the witness, responds in the same moment, and
// if either the witness gets no response from it, or its host accepts connections. A tunnel hides both.
func (r *round) confirmSilence(ctx context.Context) {
	var silent []string
	for _, addr := range slices.Sorted(maps.Keys(r.retries)) {
		if r.Failed[addr] == model.Unanswered {
			silent = append(silent, addr)
		}
	}
	witness := slices.IndexFunc(r.nodes, func(n model.Node) bool {
		return slices.ContainsFunc(r.Processes, func(p *model.Process) bool { return p.Node == n.Addr })
	})
	if len(silent) == 0 || witness < 0 || r.prober.Net.Tunnel != nil || len(r.prober.URLs) > 0 {
		return
	}
	defer func(usual time.Duration) { r.timeout = usual }(r.timeout)
	r.timeout = min(secondProbe, r.prober.Net.Timeout)
	var unreached []string
	witnessErr := errors.ErrUnsupported
	var wg sync.WaitGroup
	wg.Go(func() { unreached, witnessErr = r.askWitness(ctx, &r.nodes[witness], silent) })
	responded, accepts := map[string]bool{}, map[string]bool{}
	probeEach(ctx, r, silent, func(ctx context.Context, addr string) {
		var accepted bool
		var dial sync.WaitGroup
		dial.Go(func() { accepted = r.accepts(ctx, addr) })
		alive := r.retries[addr](ctx)
		dial.Wait()
		r.mu.Lock()
		defer r.mu.Unlock()
		responded[addr], accepts[addr] = alive, accepted
	})
	wg.Wait()
	for addr, alive := range responded {
		switch {
		case alive:
			delete(r.Failed, addr)
		case r.Failed[addr] == model.Unanswered && witnessErr == nil && (accepts[addr] || slices.Contains(unreached, addr)):
			r.Failed[addr] = model.Unresponsive
		}
	}
}

// askWitness returns those of the gossip addresses at which a node gets no response. Only tempod tries them; other
// nodes merely show that they respond.
func (r *round) askWitness(ctx context.Context, n *model.Node, addrs []string) ([]string, error) {
	if n.Instance == "" {
		return nil, r.prober.Net.Gossip(r.timeout).Ping(ctx, n.Addr)
	}
	report, err := r.prober.Net.CallNode(ctx, n.Addr, ringapi.NodeRequest{Ping: &ringapi.PingQuery{Addrs: addrs}})
	if err != nil {
		return nil, err
	}
	return report.Unreached, nil
}

// accepts reports whether a host accepts connections at an address, as it does for a process that hangs.
func (r *round) accepts(ctx context.Context, addr string) bool {
	conn, err := r.prober.Net.Dial(ctx, addr)
	if err == nil {
		_ = conn.Close() // nothing was sent
	}
	return err == nil
}
