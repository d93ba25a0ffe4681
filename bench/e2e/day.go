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
	"strings"
	"time"
)

// dayRun asks about many hours, in the bucket that three replicas leave.
type dayRun struct {
	investigation
	load *dayLoad
}

// daySettings cut a block about every quarter of an hour of the load, at a different span in each replica.
const daySettings = `storage: {trace: {blocklist_poll: 2s}}
ingester: {max_block_duration: 5s, max_block_spans: %d, lifecycler: {ring: {replication_factor: 3}}}
backend_worker: {compaction: {compaction_cycle: 1s, compaction_settle: 8s, remove_copies_after: 8s}}
`

// measureDay prints first runs with and without summaries. It fails unless both give the same results, and the counts
// are those of the load.
func measureDay(ctx context.Context, c config, out, progress io.Writer) (err error) {
	d := &dayRun{investigation: investigation{c: c, root: filepath.Join(c.dir, "blocks")}}
	d.to = time.Now().Truncate(time.Hour).Add(-2 * time.Hour).Unix()
	d.from = d.to - 3600*int64(c.hours)
	fmt.Fprintf(progress, "sending %d hours to three replicas\n", c.hours)
	found, summaries, err := d.fill(ctx)
	if err != nil {
		return err
	}
	scanned, _, err := d.askTempod(ctx, found, nil)
	if err != nil {
		return err
	}
	summarized, size, err := d.askTempod(ctx, found, summaries)
	if err != nil {
		return err
	}
	ofTempo := make([]string, len(scanned))
	if c.tempo != "" {
		err = d.askTempo(ctx, ofTempo)
	}
	fmt.Fprintf(out, "%d hours: %d spans and %d copies in %d blocks of %.0f MB, and summaries of %.2f MB\n\n",
		c.hours, d.load.spans, found.spans-d.load.spans, found.visible, float64(found.bytes)/1e6, float64(size)/1e6)
	fmt.Fprint(out, "| first run | ms | CPU ms | MB | without summaries, ms | CPU ms | MB | Tempo, ms |\n",
		"|---|---|---|---|---|---|---|---|\n")
	for i, q := range d.queries() {
		fmt.Fprintf(out, "| %s |", q.name)
		for _, r := range []firstRun{summarized[i], scanned[i]} {
			fmt.Fprintf(out, " %d | %d | %.1f |", r.took.Milliseconds(), r.cpu.Milliseconds(), float64(r.bytes)/1e6)
		}
		fmt.Fprintf(out, " %s |\n", ofTempo[i])
		if wrong := errors.Join(sameResult(summarized[i].body, scanned[i].body), q.check(summarized[i].body)); wrong != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", q.name, wrong))
		}
	}
	return err
}

func (d *dayRun) queries() []dayQuery {
	const requests, byService = "{kind=server || kind=consumer || nestedSetParent<0}", " by (resource.service.name)"
	// Traces Drilldown 2.1 opens with root spans, in 64 steps for rates, 24 for durations, and 30 s for choosing a range.
	const roots, sampled = "{nestedSetParent<0 && true", " with(sample=true)"
	length := d.to - d.from
	ask := func(name, q string, step int64, starts []int64) dayQuery {
		path := d.path("/api/metrics/query_range", q, fmt.Sprintf("&step=%ds", step))
		return dayQuery{name, path, step, starts, strings.Contains(q, "rate()")}
	}
	return []dayQuery{
		ask("spans", "{} | count_over_time()", 720, d.load.all),
		ask("errors by service", "{status=error} | count_over_time()"+byService, 720, d.load.failed),
		ask("p99 by service", requests+" | quantile_over_time(duration,.99)"+byService, 3600, nil),
		ask("Drilldown: rate", roots+"} | rate()"+sampled, length/64, d.load.roots),
		ask("Drilldown: durations", roots+"} | histogram_over_time(duration)"+sampled, length/24, d.load.roots),
		ask("Drilldown: services", roots+" && resource.service.name != nil} | rate()"+byService, length/64, d.load.roots),
		ask("Drilldown: steps of 30 s", roots+"} | rate()"+sampled, 30, d.load.roots),
		ask("by a span name", `{name=~"GET.*"} | rate()`, 720, nil),
	}
}

// send returns the part of the load that it has sent.
func (d *dayRun) send(ctx context.Context, to []*server) (*dayLoad, error) {
	load, err := newDayLoad(d.c, time.Unix(d.from, 0))
	if err != nil {
		return nil, err
	}
	_, err = sendTo(ctx, d.c, to, load.next)
	return load, errors.Join(err, load.file.Close())
}

// fill returns the blocks and the paths of their summaries, once neither have changed for a while.
func (d *dayRun) fill(ctx context.Context) (found blocks, summaries []string, err error) {
	s := &server{data: d.root, client: &http.Client{Timeout: time.Minute}}
	defer func() {
		if err = errors.Join(err, s.stop()); err != nil {
			err = fmt.Errorf("%w\ntempod said:\n%s", err, s.logEnd())
		}
	}()
	text := fmt.Appendf([]byte(withoutLimits+clusterSettings), daySettings, max(d.c.spans/int64(4*d.c.hours), 1000))
	err = os.WriteFile(filepath.Join(d.c.dir, "tempod.yaml"), text, 0o600)
	if err == nil {
		err = s.startTargets(ctx, d.c, layouts["three"].targets)
	}
	nodes := s.running("all")
	for i := 0; err == nil && i < len(nodes); i++ {
		err = s.await(ctx, "ingesters", func() (bool, error) { return nodes[i].knows(ctx, nodes) })
	}
	if err == nil {
		d.load, err = d.send(ctx, nodes)
	}
	if err != nil {
		return found, nil, err
	}
	state, since := "", time.Now()
	err = s.await(ctx, "summaries, which need some thousand spans an hour", func() (_ bool, err error) {
		summaries, _ = filepath.Glob(filepath.Join(d.root, "*", "*", "summary-*")) // the pattern is valid
		if now := fmt.Sprint(summaries); now != state {
			state, since = now, time.Now()
		}
		for hour := d.from / 3600; hour < d.to/3600; hour++ {
			if !strings.Contains(state, fmt.Sprintf("summary-1-%x-", hour)) {
				return false, nil
			}
		}
		if time.Since(since) < 20*time.Second {
			return false, nil
		}
		found, err = s.blocks()
		return true, err
	})
	return found, summaries, err
}

// askTempod runs each query in a new process, and returns the size of the summaries that it had.
func (d *dayRun) askTempod(
	ctx context.Context, found blocks, summaries []string,
) (runs []firstRun, size int, err error) {
	d.store, err = newSlowStore(d.root, found.metas)
	if err != nil {
		return nil, 0, err
	}
	defer d.store.Close()
	for _, path := range summaries {
		n, err := putFile(d.store.backend, d.root, strings.TrimPrefix(path, d.root+"/"))
		if err != nil {
			return nil, 0, err
		}
		size += n
	}
	for _, q := range d.queries() { // a process ends before its first cycle, in which it would build summaries
		err = errors.Join(err, d.with(ctx, oneProcess, d.onBucket(0), func(s *server) error {
			r, err := d.run(ctx, s, q.path)
			runs = append(runs, r)
			return err
		}))
	}
	return runs, size, err
}

// askTempo sends the same load to Tempo, and fills in a cell for each query.
func (d *dayRun) askTempo(ctx context.Context, cells []string) (err error) {
	d.store, err = newSlowStore(d.root, nil)
	if err != nil {
		return err
	}
	defer d.store.Close()
	s := &server{client: &http.Client{Timeout: 5 * time.Minute}}
	defer func() {
		for _, p := range s.processes {
			p.kill()
		}
	}()
	longer := strings.NewReplacer("slack: 24h", "slack: 336h", "metrics: {", "metrics: {max_duration: 336h, ")
	err = s.startTempo(ctx, d.c, d.store, withoutLimits+longer.Replace(fmt.Sprintf(tempoEager, tempoPoll)))
	if err == nil {
		_, err = d.send(ctx, []*server{s})
	}
	if err == nil {
		_, _, err = tempo{}.flush(ctx, s.processes[0], d.store, len(d.load.roots))
	}
	if err != nil {
		return fmt.Errorf("%w\nTempo said:\n%s", err, s.logEnd())
	}
	for i, q := range d.queries() {
		r, err := d.run(ctx, s, q.path)
		cells[i] = fmt.Sprintf("%d (CPU %d)", r.took.Milliseconds(), r.cpu.Milliseconds())
		if err == nil {
			err = q.check(r.body)
		}
		if err != nil {
			cells[i] += ", " + err.Error()
		}
	}
	return nil
}
