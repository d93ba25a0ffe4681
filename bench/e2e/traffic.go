//go:build linux

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/internal/testing/shapes"
)

// withoutCompression has Tempo's keys, with which releases without compression start too.
const withoutCompression = `ingester_client: {grpc_client_config: {grpc_compression: ""}}
live_store_client: {grpc_client_config: {grpc_compression: ""}}
metrics_generator_client: {grpc_client_config: {grpc_compression: ""}}
querier: {frontend_worker: {grpc_client_config: {grpc_compression: ""}}}
`

// usualSearch finds as many traces as Grafana shows.
var usualSearch = "/api/search?limit=20&q=" + url.QueryEscape("{ status = error }")

const trafficHeader = "| cluster | load | compression | bytes a span: between processes | between zones " +
	"| the same by the metric | one copy | between zones, kB/s: queries | gossip " +
	"| CPU ms/s | exports: median ms | p99 ms |\n|---|---|---|---|---|---|---|---|---|---|---|---|\n"

// measureTraffic prints two rows for each cluster and load. It fails if a count is wrong, or if tempod's metric and the
// kernel differ by more than a tenth.
func measureTraffic(ctx context.Context, c config, out io.Writer) error {
	if c.growth.phase < time.Second || c.busy.rate < 1 {
		return errors.New("-phase must be at least 1s, and -rate at least 1")
	}
	loads, err := selectTrafficLoads(c.shapes)
	if err != nil {
		return err
	}
	atOnce := 1
	if c.busy.together {
		atOnce = 2
	}
	fmt.Fprint(out, trafficHeader)
	for text := range strings.SplitSeq(c.traffic, ",") {
		cluster, err := parseGrowthCluster(text)
		if err != nil {
			return err
		}
		if cluster.tenants > 1 {
			return fmt.Errorf("cluster %q: -traffic takes one tenant", text)
		}
		all := []string{"none", "zstd"}
		if cluster.tempo2 {
			all = []string{"its default"}
		}
		for _, load := range loads {
			for compressions := range slices.Chunk(all, atOnce) {
				if err := compareTraffic(ctx, c, cluster, compressions, load, out); err != nil {
					return fmt.Errorf("%s, %s: %w", text, load.name, err)
				}
			}
		}
	}
	return nil
}

// compareTraffic runs a cluster for each of the compressions at the same time.
func compareTraffic(
	ctx context.Context, c config, cluster growthCluster, compressions []string, load trafficLoad, out io.Writer,
) error {
	var runs []*trafficRun
	for _, compression := range compressions {
		r := &trafficRun{growthRun: growthRun{growthCluster: cluster, c: c}, compression: compression}
		runs = append(runs, r)
		if r.compression == "none" {
			r.settings = withoutCompression
		}
		defer r.close()
		if err := r.open(ctx); err != nil {
			return fmt.Errorf("%w\nthe log ends with\n%s", err, r.server.logEnd())
		}
	}
	// Replicas that have just started compare their spans with all others, which keeps a large cluster busy.
	if err := waitUntil(ctx, time.Now().Add(c.growth.phase)); err != nil {
		return err
	}
	exports, err := load.generate(c, 2*c.growth.phase)
	if err != nil {
		return err
	}
	group, ctx := errgroup.WithContext(ctx)
	for n, r := range runs {
		// The clusters take turns, so that neither always waits for the other.
		began := time.Now().Add(time.Duration(n) * c.growth.phase / time.Duration(len(exports)))
		group.Go(func() error { return r.measure(ctx, exports, began) })
	}
	err = group.Wait()
	if err != nil {
		return err
	}
	for _, r := range runs {
		fmt.Fprintf(out, "| %s | %s | %s |%s\n", cluster.name, load.name, r.compression, r.cells())
		if wire, metric := r.used.betweenZones, r.used.metric; !r.tempo2 && math.Abs(metric-wire) > wire/10 {
			err = errors.Join(err, fmt.Errorf("the metric has %.0f bytes between zones, the kernel %.0f", metric, wire))
		}
	}
	return err
}

// trafficRun measures one cluster.
type trafficRun struct {
	growthRun
	compression string
	// These describe the second half of the load. The first half warms the cluster up.
	used     usage
	measured int // spans
	seconds  float64
	took     []time.Duration
}

// usage holds what a cluster has used since its start, or in some time.
type usage struct {
	betweenProcesses, betweenZones  float64 // bytes of calls, by the kernel
	metric, pushes, queries, gossip float64 // bytes between zones, by the metric; the first is without gossip
	cpu                             time.Duration
}

func (u usage) minus(v usage) usage {
	return usage{
		u.betweenProcesses - v.betweenProcesses, u.betweenZones - v.betweenZones,
		u.metric - v.metric, u.pushes - v.pushes, u.queries - v.queries, u.gossip - v.gossip, u.cpu - v.cpu,
	}
}

func (r *trafficRun) measure(ctx context.Context, exports []countedExport, began time.Time) error {
	half := len(exports) / 2
	if _, err := r.sendEvenly(ctx, exports[:half], began); err != nil {
		return err
	}
	before, err := r.usage(ctx)
	if err != nil {
		return err
	}
	began, warm := time.Now(), r.spans
	group, groupCtx := errgroup.WithContext(ctx)
	group.Go(func() (err error) {
		r.took, err = r.sendEvenly(groupCtx, exports[half:], began)
		return err
	})
	paths := []string{usualSearch}
	if !r.tempo2 { // its ingesters answer no metrics queries
		paths = append(paths, growthCount)
	}
	for _, path := range paths {
		group.Go(func() error { return r.repeat(groupCtx, path, make([]time.Duration, r.c.growth.phase/time.Second)) })
	}
	if err := group.Wait(); err != nil {
		return err
	}
	after, err := r.usage(ctx)
	if err != nil {
		return err
	}
	r.used, r.measured, r.seconds = after.minus(before), r.spans-warm, time.Since(began).Seconds()
	if r.tempo2 {
		return nil
	}
	now := time.Now().Unix()
	status, body, err := r.server.get(ctx, fmt.Sprintf("%s&start=%d&end=%d", growthCount, now-3600, now+600), "")
	if problem := judge(shapes.Query{Kind: shapes.Count, Want: r.spans}, status, body, err); problem != "" {
		return fmt.Errorf("the last count %s", problem)
	}
	return nil
}

// sendEvenly spreads exports over one phase, and returns how long each has taken.
func (r *trafficRun) sendEvenly(
	ctx context.Context, exports []countedExport, began time.Time,
) ([]time.Duration, error) {
	distributors, took := r.server.running("distributor"), make([]time.Duration, len(exports))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(tinySenders)
	for n, e := range exports {
		due := began.Add(r.c.growth.phase * time.Duration(n) / time.Duration(len(exports)))
		if err := waitUntil(ctx, due); err != nil {
			return nil, cmp.Or(group.Wait(), err)
		}
		r.spans += e.spans
		group.Go(func() error {
			sent := time.Now()
			_, err := distributors[n%len(distributors)].postAs(ctx, r.server.tenant, e.body)
			took[n] = time.Since(sent)
			return err
		})
	}
	return took, group.Wait()
}

func (r *trafficRun) usage(ctx context.Context) (u usage, err error) {
	zoneOfPort := map[int]string{}
	for _, p := range r.server.processes {
		addr, err := netip.ParseAddrPort(p.addr["grpc"])
		if err != nil {
			return u, fmt.Errorf("the gRPC port of %s: %w", p.id, err)
		}
		zoneOfPort[int(addr.Port())] = p.zone
	}
	for _, p := range r.server.processes {
		byPort, err := p.bytesByRemotePort()
		if err != nil {
			return u, err
		}
		for port, zone := range zoneOfPort {
			u.betweenProcesses += float64(byPort[port])
			if zone != p.zone {
				u.betweenZones += float64(byPort[port])
			}
		}
		if err := u.addMetric(ctx, &server{addr: p.addr, client: r.server.client}); err != nil {
			return u, fmt.Errorf("the metrics of %s: %w", p.id, err)
		}
	}
	u.cpu, err = r.server.cpu()
	return u, err
}

// addMetric adds the bytes between zones that one process has counted.
func (u *usage) addMetric(ctx context.Context, node *server) error {
	samples, err := node.metric(ctx, "tempod_network_bytes_total")
	if err != nil {
		return err
	}
	for _, s := range samples {
		labels, value := s.labels, s.value
		switch {
		case labels["peer_zone"] != "other":
		case labels["purpose"] == "gossip":
			u.gossip += value
		case labels["purpose"] == "push":
			u.pushes += value
			u.metric += value
		case labels["purpose"] == "query":
			u.queries += value
			u.metric += value
		default:
			u.metric += value
		}
	}
	return nil
}

func (r *trafficRun) cells() string {
	const remoteCopies = 2
	slices.Sort(r.took)
	millis := func(percent int) float64 { return r.took[(len(r.took)-1)*percent/100].Seconds() * 1e3 }
	u, spans := r.used, float64(r.measured)
	return fmt.Sprintf(" %.0f | %.0f | %.0f | %.0f | %.0f | %.0f | %.0f | %.1f | %.1f |",
		u.betweenProcesses/spans, u.betweenZones/spans, u.metric/spans, u.pushes/spans/remoteCopies,
		u.queries/1e3/r.seconds, u.gossip/1e3/r.seconds, u.cpu.Seconds()*1e3/r.seconds, millis(50), millis(99))
}
