package selfcheck

import (
	"context"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"

	"github.com/ringctl/ringctl/engine/internal/app/lifecycle"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Checks has the checks of a process, at most one for each kind of request. Add them before the process runs.
type Checks struct {
	process *lifecycle.Process
	nodes   Nodes
	peers   Peers
	all     map[ringapi.Requests]*Checker
}

// NewChecks returns a set without checks.
func NewChecks(p *lifecycle.Process, nodes Nodes, peers Peers) *Checks {
	return &Checks{process: p, nodes: nodes, peers: peers, all: map[ringapi.Requests]*Checker{}}
}

// Add makes the process run a check, and depend on it for its readiness. The ring has the other processes that serve
// the same requests.
func (c *Checks) Add(requests ringapi.Requests, ringName string, check func(context.Context) Result) {
	others := &colleagues{nodes: c.nodes, peers: c.peers, requests: requests, ring: ringName}
	w := New(Config{Requests: requests, OtherPasses: others.anyPasses, Log: c.process.Log,
		Check: func(ctx context.Context) Result {
			r := check(ctx)
			if r.Err == nil {
				others.remember()
			}
			return r
		}})
	c.all[requests] = w
	c.process.Ready.Add(string(requests), w.Ready)
	c.process.Add("check of "+string(requests), w.Run)
	c.process.Metrics.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "tempod_check_failing", ConstLabels: prometheus.Labels{"requests": string(requests)},
		Help: "1 while this process could not serve a request of this kind, and no other process is known to serve it.",
	}, func() float64 {
		if w.Last().State == ringapi.CheckFails {
			return 1
		}
		return 0
	}))
}

// Describe adds the checks to the description of this process. Their failures count like failed real requests, unless
// the process fails alone: it is then not ready, so clients use another one. withChecks adds the failures that the
// check of writes has found to the traffic.
func (c *Checks) Describe(n *ringapi.Node, withChecks func(t *ringapi.Traffic, fails bool) *ringapi.Traffic) {
	if w := c.all[ringapi.RequestsWrites]; w != nil {
		last := w.Last()
		n.Checks = append(n.Checks, last)
		if last.State != ringapi.CheckFailsAlone {
			n.Traffic = withChecks(n.Traffic, last.Fails())
		}
	}
	if w := c.all[ringapi.RequestsQueries]; w != nil {
		last := w.Last()
		n.Checks = append(n.Checks, last)
		if last.State == ringapi.CheckFails && (n.Queries == nil || n.Queries.Failed < max(2, n.Queries.Total)) {
			n.Queries = &ringapi.Outcomes{Total: 2, Failed: 2, Error: last.Error, Check: true}
		}
	}
}

// Refresh repeats the checks that have found something.
func (c *Checks) Refresh() {
	var wg sync.WaitGroup
	for _, w := range c.all {
		wg.Go(w.Refresh)
	}
	wg.Wait()
}

// healthService is the name of a check in gRPC's health protocol.
func healthService(requests ringapi.Requests) string { return "tempod." + string(requests) }

// healthServer answers for the checks of a process, and like gRPC's own server for anything else.
type healthServer struct {
	*health.Server
	checks *Checks
}

// HealthServer returns the server of gRPC's health protocol, through which other processes read the checks.
func (c *Checks) HealthServer() healthpb.HealthServer { return healthServer{health.NewServer(), c} }

// Check implements healthpb.HealthServer.
func (h healthServer) Check(
	ctx context.Context, r *healthpb.HealthCheckRequest,
) (*healthpb.HealthCheckResponse, error) {
	for requests, w := range h.checks.all {
		if r.GetService() != healthService(requests) {
			continue
		}
		if w.Last().State == ringapi.CheckPasses && h.checks.process.Ready.Err() == nil {
			return &healthpb.HealthCheckResponse{Status: healthpb.HealthCheckResponse_SERVING}, nil
		}
		return &healthpb.HealthCheckResponse{Status: healthpb.HealthCheckResponse_NOT_SERVING}, nil
	}
	return h.Server.Check(ctx, r)
}
