//go:build linux

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
)

// server is one tempod process, or one per component.
type server struct {
	processes []*process
	log       logBuffer
	addr      map[string]string // of the receivers and the API
	data      string            // directory of the blocks
	client    *http.Client
	tenant    string // of queries; empty without multitenancy
}

type logBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *logBuffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(p)
}

// logEnd returns the end of its log.
func (s *server) logEnd() string {
	s.log.mu.Lock()
	defer s.log.mu.Unlock()
	b := s.log.b.Bytes()
	return string(b[max(0, len(b)-4000):])
}

// settings make tempod merge blocks soon; everything else has its default.
const settings = `
storage: {trace: {blocklist_poll: 2s}}
ingester: {max_block_duration: %s, max_block_spans: %d, lifecycler: {ring: {replication_factor: 1}}}
backend_worker: {compaction: {compaction_cycle: 2s, compaction_settle: %[1]s}}
`

const kafkaSettings = `
distributor: {write_path: kafka}
ingest: {kafka: {address: %q, topic: e2e-%d, auto_create_topic_default_partitions: 1}}
`

const (
	withoutGenerator = "overrides: {defaults: {metrics_generator: {processors: []}}}\n"
	clusterSettings  = "memberlist: {bind_addr: [127.0.0.1]}\n"
)

// targets lists the processes to start. The distributor is the first, the query-frontend the last.
func (c config) targets() []string {
	if !c.split {
		return []string{"all"}
	}
	targets := []string{"distributor", "ingester"}
	if c.kafka != "" {
		targets = []string{"distributor", "live-store", "block-builder"}
	}
	if c.generator {
		targets = append(targets, "metrics-generator")
	}
	return append(targets, "backend-worker", "querier", "query-frontend")
}

// newServer writes the configuration.
func newServer(c config) (*server, error) {
	text := fmt.Appendf(nil, settings, c.age, c.block)
	if c.kafka != "" {
		text = fmt.Appendf(text, kafkaSettings, c.kafka, time.Now().UnixNano())
	}
	if !c.generator {
		text = append(text, withoutGenerator...)
	}
	if c.split {
		text = append(text, clusterSettings...)
	}
	s := &server{data: filepath.Join(c.dir, "data", "blocks"), client: &http.Client{Timeout: 2 * time.Minute}}
	return s, os.WriteFile(filepath.Join(c.dir, "tempod.yaml"), text, 0o600)
}

// start starts the processes and waits until they are ready. Call stop also after an error.
func (s *server) start(ctx context.Context, c config) error {
	return s.startTargets(ctx, c, c.targets())
}

// startTargets starts a process for each target, which may end in "@" and a zone. The processes use the programs of
// c.tempod in turn.
func (s *server) startTargets(ctx context.Context, c config, targets []string) error {
	started, programs := map[string]int{}, strings.Split(c.tempod, ",")
	for i, place := range targets {
		target, zone, _ := strings.Cut(place, "@")
		id := fmt.Sprint(strings.Replace(place, "@", "-", 1), "-", started[place])
		started[place]++
		c.tempod = programs[i%len(programs)]
		args := []string{"--config.file", filepath.Join(c.dir, "tempod.yaml"), "--instance.id", id,
			"--data.dir", filepath.Join(c.dir, "data", id), "--storage.local-path", s.data}
		if zone != "" {
			args = append(args, "--instance.zone", zone)
		}
		if i > 0 {
			args = append(args, "--memberlist.join", s.processes[0].addr["gossip"])
		}
		own := c // the next turn changes c
		start := func(ctx context.Context) (*process, error) { return startProcess(ctx, own, target, &s.log, args...) }
		p, err := start(ctx)
		if err != nil {
			return err
		}
		p.id, p.zone, p.again, s.processes = id, zone, start, append(s.processes, p)
	}
	s.addr = maps.Clone(s.processes[0].addr)
	for _, p := range s.processes {
		s.addr["http"] = p.addr["http"]
		if err := s.await(ctx, p.target, func() (bool, error) {
			status, _, err := s.get(ctx, "/ready", "")
			return status == http.StatusOK, err
		}); err != nil {
			return err
		}
	}
	return nil
}

// stop terminates the processes.
func (s *server) stop() (err error) {
	for _, p := range s.processes {
		err = errors.Join(err, p.stop())
	}
	s.processes = nil
	return err
}

// kill ends the processes at once.
func (s *server) kill() {
	for _, p := range s.processes {
		p.kill()
	}
}

// running returns a server for each process with one of the targets.
func (s *server) running(targets ...string) (list []*server) {
	for _, p := range s.processes {
		if slices.Contains(targets, p.target) {
			list = append(list, &server{processes: []*process{p}, addr: p.addr, client: s.client, tenant: s.tenant})
		}
	}
	return list
}

// timeout bounds every wait.
const timeout = 10 * time.Minute

// await polls until done returns true.
func (s *server) await(ctx context.Context, what string, done func() (bool, error)) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		if ok, err := done(); ok || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("waiting for %s: %w", what, context.Cause(ctx))
		case <-tick.C:
		}
	}
}

// get sends a request to the HTTP API.
func (s *server) get(ctx context.Context, path, accept string) (status int, body []byte, err error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+s.addr["http"]+path, nil)
	if err != nil {
		return 0, nil, err
	}
	if accept != "" {
		r.Header.Set("Accept", accept)
	}
	setTenant(r, s.tenant)
	res, err := s.client.Do(r)
	if err != nil {
		return 0, nil, err
	}
	body, err = io.ReadAll(res.Body)
	return res.StatusCode, body, errors.Join(err, res.Body.Close())
}

func setTenant(r *http.Request, tenant string) {
	if tenant != "" {
		r.Header.Set("X-Scope-OrgID", tenant)
	}
}

// sum adds up a measure of all processes.
func sum[T ~int64](s *server, of func(*process) (T, error)) (total T, err error) {
	for _, p := range s.processes {
		v, err := of(p)
		if err != nil {
			return 0, err
		}
		total += v
	}
	return total, nil
}

// cpu returns the CPU time of all processes.
func (s *server) cpu() (time.Duration, error) { return sum(s, (*process).cpu) }

func (s *server) cpuSince(before time.Duration) (time.Duration, error) {
	now, err := s.cpu()
	return now - before, err
}
