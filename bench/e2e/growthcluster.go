//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// growthCluster describes a cluster with replicas in three zones, one backend worker and one query-frontend.
type growthCluster struct {
	name                                      string
	replicas, distributors, queriers, tenants int
	generators                                int
	settings                                  string // further lines of the configuration
	partitions, tempo2                        bool
}

// parseGrowthCluster reads a description such as 48, 48:partitions, 48:tempo2 or 6:queriers=10:tenants=100.
func parseGrowthCluster(text string) (growthCluster, error) {
	g := growthCluster{name: text, distributors: 1, queriers: 1, tenants: 1}
	numbers := map[string]*int{
		"replicas": &g.replicas, "distributors": &g.distributors, "queriers": &g.queriers, "tenants": &g.tenants,
		"generators": &g.generators,
	}
	for option := range strings.SplitSeq("replicas="+text, ":") {
		name, value, _ := strings.Cut(option, "=")
		n, err := strconv.Atoi(value)
		switch {
		case option == "partitions":
			g.partitions = true
		case option == "tempo2":
			g.tempo2 = true
		case numbers[name] != nil && err == nil && n > 0:
			*numbers[name] = n
		default:
			return g, fmt.Errorf("cluster %q: cannot read %q; write for example 48:partitions or 6:queriers=10", text, option)
		}
	}
	if g.replicas%3 != 0 || (g.partitions && g.tempo2) {
		return g, fmt.Errorf("cluster %q: the replicas must be a multiple of 3, and Tempo 2 has no partitions", text)
	}
	return g, nil
}

// targets lists the processes as startTargets takes them, the replicas first and the query-frontend last.
func (g growthCluster) targets() (out []string) {
	replica, worker := "ingester", "backend-worker@a"
	if g.partitions {
		replica = "live-store"
	}
	if g.tempo2 {
		worker = "compactor@a"
	}
	inZones := func(target string, count int) {
		for n := range count {
			out = append(out, fmt.Sprintf("%s@%c", target, 'a'+n%3))
		}
	}
	inZones(replica, g.replicas)
	inZones("distributor", g.distributors)
	inZones("metrics-generator", g.generators)
	inZones("querier", g.queriers)
	return append(out, worker, "query-frontend@a")
}

func (g growthCluster) start(ctx context.Context, c config, s *server, store *slowStore) error {
	if g.tempo2 {
		return g.startTempo2(ctx, c, s, store)
	}
	settings := layouts["zones"].settings
	if g.partitions {
		settings = layouts["partitions"].settings
	}
	text := fmt.Appendf([]byte(unlimited+settings+g.settings), bucketSettings, 0, storeBucket, store.Listener.Addr())
	if err := os.WriteFile(filepath.Join(c.dir, "tempod.yaml"), text, 0o600); err != nil {
		return err
	}
	s.data = filepath.Join(c.dir, "unused")
	if err := s.startTargets(ctx, c, g.targets()); err != nil {
		return err
	}
	return s.await(ctx, "queriers", func() (bool, error) { return s.servesQueries(ctx) })
}

// tempo2Settings keeps a process of Tempo 2 on loopback, without usage reports. It ends within storage.trace.
const tempo2Settings = `target: %[1]s
usage_report: {reporting_enabled: false}
server:
  http_listen_address: 127.0.0.1
  http_listen_port: %[4]d
  grpc_listen_address: 127.0.0.1
  grpc_listen_port: %[5]d
  log_level: warn
memberlist:
  node_name: %[2]s
  bind_addr: [127.0.0.1]
  advertise_addr: 127.0.0.1
  bind_port: %[6]d
  advertise_port: %[6]d
  join_members: ["127.0.0.1:%[8]d"]
distributor:
  ring: {instance_id: %[2]s, instance_addr: 127.0.0.1}
  receivers: {otlp: {protocols: {http: {endpoint: "127.0.0.1:%[7]d"}}}}
querier: {frontend_worker: {frontend_address: "127.0.0.1:%[9]d"}}
ingester:
  lifecycler:
    id: %[2]s
    address: 127.0.0.1
    availability_zone: %[3]s
    min_ready_duration: 0s
    ring: {replication_factor: 3, zone_awareness_enabled: true}
storage:
  trace:
    wal: {path: wal}
`

// tempo2Ports is the first port of Tempo 2. Free ports would be taken by the connections of the first processes before
// the last ones have started, so these lie below the ephemeral range.
const tempo2Ports = 21000

func (g growthCluster) startTempo2(ctx context.Context, c config, s *server, store *slowStore) error {
	if c.growth.tempo2 == "" {
		return errors.New("name the program with -tempo2")
	}
	targets := g.targets()
	port := func(process, n int) int { return tempo2Ports + 4*process + n }
	for n, place := range targets {
		target, zone, _ := strings.Cut(place, "@")
		p := &process{target: target, id: fmt.Sprint(target, "-", n), zone: zone, addr: map[string]string{
			"grpc": fmt.Sprint("127.0.0.1:", port(n, 1)),
			"http": fmt.Sprint("127.0.0.1:", port(n, 0)), "otlp-http": fmt.Sprint("127.0.0.1:", port(n, 3)),
		}}
		text := fmt.Appendf([]byte(unlimited), tempo2Settings, target, p.id, zone,
			port(n, 0), port(n, 1), port(n, 2), port(n, 3), port(0, 2), port(len(targets)-1, 1))
		text = fmt.Appendf(text, tempoBucket, storeBucket, store.Listener.Addr())
		dir := filepath.Join(c.dir, "data", p.id)
		p.again = func(ctx context.Context) (*process, error) {
			p.cmd = exec.CommandContext(ctx, c.growth.tempo2, "-config.file=tempo.yaml")
			p.cmd.Dir, p.cmd.Stderr = dir, &s.log
			return p, p.cmd.Start()
		}
		err := errors.Join(os.MkdirAll(dir, 0o700), os.WriteFile(filepath.Join(dir, "tempo.yaml"), text, 0o600))
		if err == nil {
			_, err = p.again(ctx)
		}
		if err != nil {
			return fmt.Errorf("start Tempo 2: %w", err)
		}
		s.processes, s.addr = append(s.processes, p), p.addr
		if err := s.await(ctx, p.id, func() (bool, error) {
			status, _, _ := s.get(ctx, "/ready", "") // refused until it listens
			return status != 0, nil
		}); err != nil {
			return err
		}
	}
	return s.await(ctx, "Tempo 2", func() (bool, error) {
		return !slices.ContainsFunc(s.running("ingester", "distributor", "query-frontend"), func(node *server) bool {
			status, _, _ := node.get(ctx, "/ready", "")
			return status != http.StatusOK
		}), nil
	})
}
