//go:build linux

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/johannesboyne/gofakes3"
)

// product is a program that stores traces in a bucket.
type product interface {
	name() string
	// start adds a process to the server, and waits until it can query the blocks of the store.
	start(ctx context.Context, c config, s *server, store *slowStore) error
	// flush waits until a number of traces are in the store, and returns the CPU time and peak memory up to then.
	flush(ctx context.Context, p *process, store *slowStore, traces int) (cpu time.Duration, peak int64, err error)
}

// unlimited lets both products accept every shape whole.
const unlimited = "multitenancy_enabled: true\n" + withoutLimits

const withoutLimits = `overrides:
  defaults:
    global: {max_bytes_per_trace: 0}
    ingestion: {rate_limit_bytes: 2000000000, burst_size_bytes: 2000000000, max_traces_per_user: 0}
`

type tempod struct{}

func (tempod) name() string { return "tempod" }

func (tempod) start(ctx context.Context, c config, s *server, store *slowStore) error {
	const own = "distributor: {max_attribute_bytes: 0}\n"
	settings, cacheBytes := unlimited, 0
	if c.alike { // a small load ends before the first merge, and does not fill the usual cache
		settings, cacheBytes = unlimited+"    compaction: {compaction_disabled: true}\n", 64<<20
	}
	text := fmt.Appendf([]byte(settings+own), bucketSettings, cacheBytes, storeBucket, store.Listener.Addr())
	if err := os.WriteFile(filepath.Join(c.dir, "tempod.yaml"), text, 0o600); err != nil {
		return err
	}
	s.data = filepath.Join(c.dir, "unused")
	return s.startTargets(ctx, c, oneProcess)
}

func (tempod) flush(_ context.Context, p *process, _ *slowStore, _ int) (time.Duration, int64, error) {
	peak, err := p.peak()
	if err = errors.Join(err, p.stop()); err != nil {
		return 0, 0, err
	}
	return p.cmd.ProcessState.UserTime() + p.cmd.ProcessState.SystemTime(), peak, nil
}

// tempo is Grafana Tempo 3 in one process. It listens on loopback only, and reports no usage.
type tempo struct{}

const tempoListeners = `usage_report: {reporting_enabled: false}
server:
  {http_listen_address: 127.0.0.1, http_listen_port: %d, grpc_listen_address: 127.0.0.1, grpc_listen_port: %d}
memberlist: {bind_addr: [127.0.0.1], advertise_addr: 127.0.0.1, bind_port: %d}
distributor:
  max_attribute_bytes: 0
  receivers: {otlp: {protocols: {http: {endpoint: "127.0.0.1:%d"}, grpc: {endpoint: "127.0.0.1:%d"}}}}
backend_scheduler: {local_work_path: scheduler}
`

// tempoBucket continues the block storage.trace.
const tempoBucket = `    backend: s3
    s3:
      {bucket: %s, endpoint: %q, region: us-east-1, access_key: k, secret_key: s, insecure: true, forcepathstyle: true}
`

// tempoEager makes Tempo write and find blocks soon.
const tempoEager = `query_frontend:
  {query_end_cutoff: 0s, search: {query_backend_after: 0s}, metrics: {query_backend_after: 0s}}
live_store:
  max_block_duration: 5s
  max_trace_idle: 2s
  flush_check_period: 1s
  shutdown_marker_dir: marker
  wal: {path: live, ingestion_time_range_slack: 24h}
storage:
  trace:
    blocklist_poll: %s
    wal: {path: wal, ingestion_time_range_slack: 24h}
`

// Tempo does not flush at shutdown. Its spans count as stored once its blocks have as many traces as were sent, and
// it has written none for tempoQuiet: a trace in several blocks counts in each.
const (
	tempoPoll  = 5 * time.Second
	tempoQuiet = 15 * time.Second
)

func (tempo) name() string { return "Tempo" }

func (tempo) start(ctx context.Context, c config, s *server, store *slowStore) error {
	return s.startTempo(ctx, c, store, unlimited+fmt.Sprintf(tempoEager, tempoPoll))
}

// startTempo starts Tempo with settings that end within the block storage.trace.
func (s *server) startTempo(ctx context.Context, c config, store *slowStore, settings string) error {
	ports, err := freePorts(5)
	if err != nil {
		return err
	}
	text := fmt.Appendf(nil, tempoListeners, ports[0], ports[1], ports[2], ports[3], ports[4])
	text = fmt.Appendf(append(text, settings...), tempoBucket, storeBucket, store.Listener.Addr())
	if err := os.WriteFile(filepath.Join(c.dir, "tempo.yaml"), text, 0o600); err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, c.tempo, "-config.file=tempo.yaml")
	cmd.Dir, cmd.Stderr = c.dir, &s.log
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start Tempo: %w", err)
	}
	at := func(i int) string { return fmt.Sprint("127.0.0.1:", ports[i]) }
	s.addr = map[string]string{"http": at(0), "otlp-http": at(3), "otlp-grpc": at(4)}
	s.processes = []*process{{target: "all", id: "Tempo", cmd: cmd, addr: s.addr}}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	polled := time.Now()
	if !store.lastBlock().IsZero() {
		polled = polled.Add(2 * tempoPoll)
	}
	return s.await(ctx, "Tempo", func() (bool, error) {
		status, _, _ := s.get(ctx, "/ready", "") // refused until it listens
		return status == http.StatusOK && time.Now().After(polled), nil
	})
}

func (tempo) flush(
	ctx context.Context, p *process, store *slowStore, traces int,
) (cpu time.Duration, peak int64, err error) {
	sent, seen, stored := time.Now(), time.Time{}, 0
	err = new(server).await(ctx, "blocks of Tempo", func() (done bool, err error) {
		if last := store.lastBlock(); last.After(seen) { // the quiet time does not count
			seen = last
			if cpu, err = p.cpu(); err == nil {
				stored, err = store.tracesOfTempo()
			}
		}
		return stored >= traces && min(time.Since(seen), time.Since(sent)) > tempoQuiet, err
	})
	if err != nil {
		return 0, 0, err
	}
	peak, err = p.peak()
	return cpu, peak, err
}

// tracesOfTempo sums the traces of all blocks that Tempo has written and not replaced.
func (s *slowStore) tracesOfTempo() (traces int, err error) {
	list, err := s.backend.ListBucket(storeBucket, nil, gofakes3.ListBucketPage{})
	if err != nil {
		return 0, err
	}
	for _, entry := range list.Contents {
		if !isMeta(entry.Key) {
			continue
		}
		object, err := s.backend.GetObject(storeBucket, entry.Key, nil)
		if err != nil {
			continue // replaced in the meantime
		}
		var m struct{ TotalObjects int }
		if err := errors.Join(json.NewDecoder(object.Contents).Decode(&m), object.Contents.Close()); err != nil {
			return 0, fmt.Errorf("%s: %w", entry.Key, err)
		}
		traces += m.TotalObjects
	}
	return traces, nil
}

func freePorts(n int) (ports []int, err error) {
	for range n {
		l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
		if err != nil {
			return nil, err
		}
		defer l.Close() //nolint:errcheck // only reserves the port until all differ
		ports = append(ports, l.Addr().(*net.TCPAddr).Port)
	}
	return ports, nil
}
