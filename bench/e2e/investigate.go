//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// investigation sends the queries of a user of Grafana, each once, to processes with empty caches.
type investigation struct {
	c        config
	root     string // of the blocks
	store    *slowStore
	from, to int64    // Unix seconds
	traces   []string // ids
}

// readOnly keeps the blocks as they are.
const readOnly = "overrides: {defaults: {compaction: {compaction_disabled: true, block_retention: 876000h}}}\n"

const bucketSettings = `storage: {trace: {backend: s3, cache_bytes: %d,
  s3: {bucket: %s, endpoint: %q, region: us-east-1, access_key: k, secret_key: s, insecure: true, forcepathstyle: true}}}
`

var (
	oneProcess = []string{"all"}
	cluster    = []string{"ingester", "ingester", "ingester", "querier", "querier", "query-frontend"}
)

// investigate measures the blocks below root on object storage and on local disk, and prints the tables.
func investigate(ctx context.Context, c config, root string, out io.Writer) error {
	found, err := (&server{data: root}).blocks()
	if err != nil || found.visible == 0 {
		return errors.Join(err, fmt.Errorf("found no blocks in %s", root))
	}
	v := &investigation{c: c, root: root, from: found.metas[0].Start.Unix()}
	for _, m := range found.metas {
		v.from, v.to = min(v.from, m.Start.Unix()), max(v.to, m.End.Unix()+1)
		for _, g := range m.Groups {
			v.traces = append(v.traces, g.First, g.Last)
		}
	}
	if v.store, err = newSlowStore(root, found.metas); err != nil {
		return err
	}
	defer v.store.Close()
	fmt.Fprintf(out, "First runs on %d spans in %d blocks; object storage takes %s to the first byte\n\n", found.spans, found.visible, firstByte)
	if err := v.compare(ctx, out); err != nil || c.faults == 0 {
		return err
	}
	return v.withFaults(ctx, out)
}

func (v *investigation) path(endpoint, q, more string) string {
	return fmt.Sprintf("%s?start=%d&end=%d&q=%s%s", endpoint, v.from, v.to, url.QueryEscape(q), more)
}

func (v *investigation) search(q string) string { return v.path("/api/search", q, "") }

func (v *investigation) metrics(q string) string {
	return v.path("/api/metrics/query_range", q, fmt.Sprintf("&step=%ds", max(15, (v.to-v.from)/100)))
}

func (v *investigation) queries() []query {
	const comparison = `{nestedSetParent<0} | compare({status=error})`
	later := *v
	later.from, later.to = v.from+60, v.to+60
	return []query{
		{name: "traces of a service", path: v.search(`{resource.service.name="cart"}`)},
		{name: "a trace", path: "/api/v2/traces/" + v.traces[0]},
		{name: "tags", path: v.path("/api/v2/search/tags", "", "")},
		{name: "span names of a service", path: v.path("/api/v2/search/tag/name/values", `{resource.service.name="payment"}`, "")},
		{name: "rate of root spans", path: v.metrics(`{nestedSetParent<0} | rate()`)},
		{name: "errors by service", path: v.metrics(`{status=error} | rate() by (resource.service.name)`)},
		{name: "99th percentile by service", path: v.metrics(`{kind=server} | quantile_over_time(duration,.99) by (resource.service.name)`)},
		{name: "histogram of root spans", path: v.metrics(`{nestedSetParent<0} | histogram_over_time(duration)`)},
		{name: "compare() of root spans", path: v.metrics(comparison)},
		{name: "the same, a minute later", path: later.metrics(comparison)},
		{name: "slow traces", path: v.search(`{duration>2s}`)},
		{name: "an absent user", path: v.search(`{span.user.id="none"}`)},
		{name: "an absent text", path: v.search(`{span.db.statement=~".*deadlock.*"}`)},
		{name: "errors below a service", path: v.search(`{resource.service.name="frontend"} >> {status=error}`) + "&limit=200"},
		{name: "another trace", path: "/api/v2/traces/" + v.traces[len(v.traces)-1]},
	}
}

func (v *investigation) onBucket(cacheBytes int) string {
	return fmt.Sprintf(bucketSettings, cacheBytes, storeBucket, v.store.Listener.Addr())
}

// with runs f on new processes.
func (v *investigation) with(ctx context.Context, targets []string, settings string, f func(*server) error) (err error) {
	c := v.c
	if c.dir, err = os.MkdirTemp(c.dir, "run"); err != nil {
		return err
	}
	s := &server{data: v.root, client: &http.Client{Timeout: 2 * time.Minute}}
	defer func() {
		if err = errors.Join(err, s.stop(), os.RemoveAll(c.dir)); err != nil {
			err = fmt.Errorf("%w\ntempod said:\n%s", err, s.logEnd())
		}
	}()
	if err := os.WriteFile(filepath.Join(c.dir, "tempod.yaml"), []byte(readOnly+settings), 0o600); err != nil {
		return err
	}
	if err := s.startTargets(ctx, c, targets); err != nil {
		return err
	}
	if err := s.await(ctx, "queriers and replicas", func() (bool, error) { return s.servesQueries(ctx) }); err != nil {
		return err
	}
	return f(s)
}

// servesQueries reports whether the frontend knows all queriers and gets complete results. It reads no block.
func (s *server) servesQueries(ctx context.Context) (bool, error) {
	_, ring, err := s.get(ctx, "/querier/ring", "application/json")
	for _, p := range s.processes {
		if err != nil || p.target == "querier" && !strings.Contains(string(ring), strconv.Quote(p.id)) {
			return false, err
		}
	}
	status, _, err := s.get(ctx, "/api/metrics/query?start=1000000000&end=1000000060&q="+url.QueryEscape("{} | rate()"), "")
	return status == http.StatusOK, err
}

// firstRun is the cost and the response of a query.
type firstRun struct {
	took, cpu   time.Duration
	gets, bytes int64
	body        []byte
}

// run sends a query. It fails unless the result is complete.
func (v *investigation) run(ctx context.Context, s *server, path string) (r firstRun, err error) {
	cpu, err := s.cpu()
	if err != nil {
		return r, err
	}
	gets, bytes, began := v.store.gets.Load(), v.store.bytes.Load(), time.Now()
	status, body, err := s.get(ctx, path, "")
	r = firstRun{took: time.Since(began), gets: v.store.gets.Load() - gets, bytes: v.store.bytes.Load() - bytes, body: body}
	if err != nil || status != http.StatusOK || strings.Contains(string(body), `"status":"PARTIAL"`) {
		return r, errors.Join(err, fmt.Errorf("%s: status %d, %.300s", path, status, body))
	}
	r.cpu, err = s.cpuSince(cpu)
	return r, err
}

// runAll returns the runs of all queries, followed by their sum.
func (v *investigation) runAll(ctx context.Context, targets []string, settings string) (runs []firstRun, err error) {
	var sum firstRun
	err = v.with(ctx, targets, settings, func(s *server) error {
		for _, q := range v.queries() {
			r, err := v.run(ctx, s, q.path)
			if err != nil {
				return err
			}
			runs = append(runs, r)
			sum = firstRun{took: sum.took + r.took, cpu: sum.cpu + r.cpu, gets: sum.gets + r.gets, bytes: sum.bytes + r.bytes}
		}
		return nil
	})
	return append(runs, sum), err
}

// compare runs the investigation in three ways, and fails if their results differ.
func (v *investigation) compare(ctx context.Context, out io.Writer) error {
	remote, err := v.runAll(ctx, oneProcess, v.onBucket(0))
	if err != nil {
		return err
	}
	local, err := v.runAll(ctx, oneProcess, "")
	if err != nil {
		return err
	}
	const replicated = "ingester: {lifecycler: {ring: {replication_factor: 3}}}\n"
	shared, err := v.runAll(ctx, cluster, v.onBucket(0)+clusterSettings+replicated)
	if err != nil {
		return err
	}
	fmt.Fprint(out, "| query | ms | CPU ms | requests | MB | local disk, ms | cluster, ms |\n|---|---|---|---|---|---|---|\n")
	for i, q := range append(v.queries(), query{name: "all"}) {
		r := remote[i]
		fmt.Fprintf(out, "| %s | %d | %d | %d | %.1f | %d | %d |\n", q.name, r.took.Milliseconds(), r.cpu.Milliseconds(),
			r.gets, float64(r.bytes)/1e6, local[i].took.Milliseconds(), shared[i].took.Milliseconds())
		if q.path == "" {
			continue
		}
		if diff := errors.Join(sameResult(r.body, local[i].body), sameResult(shared[i].body, local[i].body)); diff != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", q.name, diff))
		}
	}
	fmt.Fprintln(out)
	return err
}
