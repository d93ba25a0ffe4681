//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/ringctl/ringctl/bench/gen"
	"github.com/ringctl/ringctl/internal/testing/shapes"
)

// mergeSettings make every merge due at once. The size of merged blocks shrinks with the size of new blocks, so a few
// million spans take as many levels as the hour of a large tenant does.
const mergeSettings = withoutLimits + clusterSettings + `
storage: {trace: {blocklist_poll: 2s}}
ingester: {max_block_duration: %s, max_block_spans: %d, lifecycler: {ring: {replication_factor: 3}}}
backend_worker:
  concurrent_merges: %d
  compaction: {compaction_cycle: 1s, compaction_settle: 1ms, remove_copies_after: 1s, max_compaction_spans: %d}
`

const (
	defaultBlockSpans  = 1 << 17
	defaultMergedSpans = 20_000_000
	mergeTenant        = "single-tenant"
	mergesHeader       = "| cores and merges | seconds | times the first | CPU, s | blocks |\n" +
		"|---|---|---|---|---|\n"
)

// measureMerges lets three ingesters store one hour of a tenant, and then prints how long a worker with one and with
// two cores takes to merge a copy of these blocks. It fails unless a count of the merged blocks is exact.
func measureMerges(ctx context.Context, c config, out io.Writer) error {
	if c.spans < 1 || c.block < 1 {
		return errors.New("-spans and -block must be above 0")
	}
	hour := time.Now().Add(-2 * time.Hour).Truncate(time.Hour)
	stored, spans, err := storeCopies(ctx, c, hour)
	if err != nil {
		return fmt.Errorf("store the spans: %w", err)
	}
	fmt.Fprint(out, mergesHeader)
	var first time.Duration
	for _, cores := range []int{1, 2} {
		r := &mergeRun{c: c, hour: hour, spans: spans}
		if err := r.measure(ctx, stored, cores); err != nil {
			return fmt.Errorf("a worker with %d cores: %w\nthe log ends with\n%s", cores, err, r.server.logEnd())
		}
		if first == 0 {
			first = r.took
		}
		fmt.Fprintf(out, "| %d | %.1f | %.2f | %.1f | %d |\n",
			cores, r.took.Seconds(), r.took.Seconds()/first.Seconds(), r.cpu.Seconds(), r.blocks)
	}
	return nil
}

// startForMerges starts some targets on an empty bucket in a new directory.
func (s *server) startForMerges(ctx context.Context, c config, merges int, targets ...string) (err error) {
	c.dir, err = os.MkdirTemp(c.dir, "merges")
	if err != nil {
		return err
	}
	s.data, s.client = filepath.Join(c.dir, "blocks"), &http.Client{Timeout: 2 * time.Minute}
	mergedSpans := defaultMergedSpans * int64(c.block) / defaultBlockSpans
	text := fmt.Appendf(nil, mergeSettings, c.age, c.block, merges, mergedSpans)
	if err := os.WriteFile(filepath.Join(c.dir, "tempod.yaml"), text, 0o600); err != nil {
		return err
	}
	return s.startTargets(ctx, c, targets)
}

// storeCopies returns a directory with the new blocks of three ingesters, and the number of different spans in them.
func storeCopies(ctx context.Context, c config, hour time.Time) (dir string, spans int64, err error) {
	var s server
	defer s.kill()
	if err := s.startForMerges(ctx, c, 1, "distributor", "ingester", "ingester", "ingester"); err != nil {
		return "", 0, err
	}
	distributor := s.running("distributor")
	joined := func() (bool, error) { return distributor[0].knows(ctx, s.running("ingester")) }
	if err := s.await(ctx, "ingesters", joined); err != nil {
		return "", 0, err
	}
	const length = 40 * time.Minute // the rest of the hour is left for long traces
	f := gen.Steady(c.spans, c.seed, int(max(c.spans/int64(length.Seconds()), 1)), hour.Add(10*time.Minute))
	defer func() { err = errors.Join(err, f.Close()) }()
	if _, err := sendTo(ctx, c, distributor, func() (*gen.Request, error) {
		request, err := f.Next()
		if err == nil {
			spans += int64(request.Spans)
		}
		return request, err
	}); err != nil {
		return "", 0, err
	}
	return filepath.Join(s.data, mergeTenant), spans, s.await(ctx, "three copies in the bucket", func() (bool, error) {
		all, err := s.blocks()
		return all.spans >= 3*spans, err
	})
}

// mergeRun measures one worker.
type mergeRun struct {
	c      config
	hour   time.Time
	spans  int64
	server server

	took, cpu time.Duration
	blocks    int
}

func (r *mergeRun) measure(ctx context.Context, stored string, cores int) error {
	s := &r.server
	defer s.kill()
	r.c.env = []string{fmt.Sprint("GOMAXPROCS=", cores)}
	if err := s.startForMerges(ctx, r.c, cores, "backend-worker", "querier", "query-frontend"); err != nil {
		return err
	}
	team := &server{processes: s.processes[:1], data: s.data}
	staged := filepath.Join(filepath.Dir(s.data), "staged") // the workers must find all blocks at once
	if err := os.CopyFS(staged, os.DirFS(stored)); err != nil {
		return err
	}
	for _, worker := range s.running("backend-worker") {
		joined := func() (bool, error) { return worker.ringHas(ctx, "/compactor/ring", s.running("backend-worker")) }
		if err := s.await(ctx, "workers", joined); err != nil {
			return err
		}
	}
	began := time.Now()
	before, err := team.cpu()
	if err = errors.Join(err, os.Rename(staged, filepath.Join(s.data, mergeTenant))); err != nil {
		return err
	}
	if err := r.awaitMerges(ctx, team, began, before); err != nil {
		return err
	}
	path := fmt.Sprintf("%s&start=%d&end=%d", growthCount, r.hour.Add(-time.Hour).Unix(), r.hour.Add(time.Hour).Unix())
	status, body, err := s.get(ctx, path, "application/json")
	if problem := judge(shapes.Query{Kind: shapes.Count, Want: int(r.spans)}, status, body, err); problem != "" {
		return fmt.Errorf("the count %s", problem)
	}
	return nil
}

// awaitMerges waits until no merge is due, and notes when the last block came. A few copies can remain then, because
// settling leaves spans to a neighbour only after the inputs of the neighbour have been deleted.
func (r *mergeRun) awaitMerges(ctx context.Context, team *server, began time.Time, cpuBefore time.Duration) error {
	return r.server.await(ctx, "the merges", func() (bool, error) {
		due, err := r.server.blocksDueForMerges(ctx)
		if due > 0 || err != nil { // listing the blocks would take time from the workers
			return false, errors.Join(err, waitUntil(ctx, time.Now().Add(time.Second)))
		}
		all, err := team.blocks()
		if all.visible == 0 || all.fresh > 1 || err != nil {
			return false, err
		}
		last := slices.MaxFunc(all.metas, func(a, b meta) int { return a.Created.Compare(b.Created) }).Created
		r.took, r.blocks = last.Sub(began), all.visible
		r.cpu, err = team.cpuSince(cpuBefore)
		return time.Since(last) > calm, err
	})
}
