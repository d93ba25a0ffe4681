package assembly

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/witness"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// checkTenant stands for the tenants without overrides. Nothing is stored under its name.
const checkTenant = "tempod-check"

// witnesses has the checks of a process.
type witnesses map[ringapi.Requests]*witness.Witness

// openChecks lets the distributor and the query-frontend of this process check whether they could serve a request.
func (e *Engine) openChecks() error {
	e.witnesses = witnesses{}
	if e.distributor != nil {
		e.addWitness(ringapi.RequestsWrites, config.RingDistributor, func(ctx context.Context) witness.Result {
			e.awaitFirstView(ctx)
			r := e.distributor.Check(ctx, e.checkedTenants())
			return witness.Result{Err: r.Err, Public: r.Public, Degraded: r.Degraded}
		})
	}
	if e.frontend != nil { // it has no ring, but often shares a process with a querier
		ofBucket := &bucketCheck{e: e}
		e.addWitness(ringapi.RequestsQueries, config.RingQuerier, func(ctx context.Context) witness.Result {
			r := ofBucket.run(ctx)
			for _, id := range e.checkedTenants() {
				if r.Err == nil {
					public, err := e.frontend.Check(ctx, id)
					r = witness.Result{Err: err, Public: public}
				}
			}
			return r
		})
	}
	return nil
}

func (e *Engine) addWitness(requests ringapi.Requests, ringName string, check func(context.Context) witness.Result) {
	others := &colleagues{e: e, requests: requests, ring: ringName}
	w := witness.New(witness.Config{Requests: requests, OtherPasses: others.anyPasses, Log: e.log,
		Check: func(ctx context.Context) witness.Result {
			r := check(ctx)
			if r.Err == nil {
				others.remember()
			}
			return r
		}})
	e.witnesses[requests] = w
	e.ready.add(string(requests), w.Ready)
	e.services = append(e.services, service{"check of " + string(requests), w.Run})
	e.reg.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "tempod_check_failing", ConstLabels: prometheus.Labels{"requests": string(requests)},
		Help: "1 while this process could not serve a request of this kind, and no other process is known to serve it.",
	}, func() float64 {
		if w.Last().State == ringapi.CheckFails {
			return 1
		}
		return 0
	}))
}

// checkedTenants returns a tenant for each write path in use.
func (e *Engine) checkedTenants() []string {
	if !e.cfg.MultiTenant {
		return []string{tenant.Default}
	}
	ids, paths := []string{checkTenant}, []string{e.writePath(checkTenant)}
	for _, id := range e.limits.ofOperator().Tenants() {
		if path := e.writePath(id); !slices.Contains(paths, path) {
			ids, paths = append(ids, id), append(paths, path)
		}
	}
	return ids
}

// describeChecks adds the checks to the description of this process. Their failures count like failed real requests,
// unless the process fails alone: it is then not ready, so clients use another one.
func (e *Engine) describeChecks(n *ringapi.Node) {
	if w := e.witnesses[ringapi.RequestsWrites]; w != nil {
		last := w.Last()
		n.Checks = append(n.Checks, last)
		if last.State != ringapi.CheckFailsAlone {
			n.Traffic = e.distributor.WithChecks(n.Traffic, last.Fails())
		}
	}
	if w := e.witnesses[ringapi.RequestsQueries]; w != nil {
		last := w.Last()
		n.Checks = append(n.Checks, last)
		if last.State == ringapi.CheckFails && (n.Queries == nil || n.Queries.Failed < max(2, n.Queries.Total)) {
			n.Queries = &ringapi.Outcomes{Total: 2, Failed: 2, Error: last.Error, Check: true}
		}
	}
}

// refresh repeats the checks that have found something.
func (all witnesses) refresh() {
	var wg sync.WaitGroup
	for _, w := range all {
		wg.Go(w.Refresh)
	}
	wg.Wait()
}

// healthService is the name of a check in gRPC's health protocol.
func healthService(requests ringapi.Requests) string { return "tempod." + string(requests) }

// healthServer answers for the checks of a process, and like gRPC's own server for anything else.
type healthServer struct {
	*health.Server
	witnesses witnesses
	ready     *readiness
}

// Check implements healthpb.HealthServer.
func (h healthServer) Check(
	ctx context.Context, r *healthpb.HealthCheckRequest,
) (*healthpb.HealthCheckResponse, error) {
	for requests, w := range h.witnesses {
		if r.GetService() != healthService(requests) {
			continue
		}
		if w.Last().State == ringapi.CheckPasses && h.ready.err() == nil {
			return &healthpb.HealthCheckResponse{Status: healthpb.HealthCheckResponse_SERVING}, nil
		}
		return &healthpb.HealthCheckResponse{Status: healthpb.HealthCheckResponse_NOT_SERVING}, nil
	}
	return h.Server.Check(ctx, r)
}

// askedAtOnce bounds the calls of a process whose check fails, because all others may be calling too.
const askedAtOnce = 4

// colleagues asks the other processes that may serve the same requests. The fault may be on the gRPC port or on the
// gossip port, so it uses both.
type colleagues struct {
	e        *Engine
	requests ringapi.Requests
	ring     string

	mu     sync.Mutex
	before []address // the ring when the check last passed; a process that is cut off soon forgets the others
	passed address   // the last one whose check has passed; it is asked first
}

type address struct {
	hostPort string
	isGossip bool
}

func (c *colleagues) inRing() (all []address) {
	for _, i := range c.e.rings.instances[c.ring].Ring().Instances() {
		if i.ID != c.e.cfg.Instance.ID {
			all = append(all, address{hostPort: i.Addr})
		}
	}
	return all
}

func (c *colleagues) remember() {
	now := c.inRing()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.before = now
}

// inGossip returns the nodes of the ring, and for queries also those that are in no ring that this process knows.
func (c *colleagues) inGossip() (all []address) {
	if c.e.rings.cluster == nil {
		return nil
	}
	for _, n := range c.e.rings.cluster.Members() {
		isWanted, isPlaced := false, false
		for name, w := range c.e.rings.instances {
			_, has := w.Ring().InstanceByID(n.Meta.Instance)
			isWanted, isPlaced = isWanted || (has && name == c.ring), isPlaced || has
		}
		isOther := n.Meta.Instance != "" && n.Meta.Instance != c.e.cfg.Instance.ID
		if isOther && (isWanted || (!isPlaced && c.requests == ringapi.RequestsQueries)) {
			all = append(all, address{n.Addr, true})
		}
	}
	return all
}

// anyPasses asks a few processes, and others the next time.
func (c *colleagues) anyPasses(ctx context.Context) bool {
	c.mu.Lock()
	all, passed := slices.Concat(c.inRing(), c.before, c.inGossip()), c.passed
	c.mu.Unlock()
	if passed != (address{}) && c.passes(ctx, passed) {
		return true
	}
	rand.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	all = all[:min(len(all), askedAtOnce)]
	results := make([]bool, len(all))
	var wg sync.WaitGroup
	for i, a := range all {
		wg.Go(func() { results[i] = c.passes(ctx, a) })
	}
	wg.Wait()
	at := slices.Index(results, true)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.passed = address{}
	if at >= 0 {
		c.passed = all[at]
	}
	return at >= 0
}

func (c *colleagues) passes(ctx context.Context, a address) bool {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	if !a.isGossip {
		return c.e.peers.IsServing(ctx, a.hostPort, healthService(c.requests))
	}
	var n ringapi.Node
	err := c.e.rings.cluster.Call(ctx, a.hostPort, ringapi.NodeRequest{}, &n)
	return err == nil && n.NotReady == "" &&
		slices.Contains(n.Checks, ringapi.Check{Requests: c.requests, State: ringapi.CheckPasses})
}
