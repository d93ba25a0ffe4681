//go:build linux

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/ringctl/ringctl/bench/gen"
)

type config struct {
	tempod    string
	spans     int64
	seed      uint64
	transport string
	conns     int
	runs      int
	recent    bool // also query before the blocks are merged
	verify    int
	dir       string
	age       time.Duration // age at which a replica cuts a block
	block     int           // spans at which a replica cuts a block
	kafka     string        // address of a broker
	split     bool          // one process per component
	generator bool
	bucket    bool     // also query the blocks on object storage
	blocks    string   // existing blocks to query
	shapes    string   // names of the shapes to measure instead
	tempo     string   // program to measure beside tempod, with shapes
	victoria  string   // program to measure beside tempod instead
	alike     bool     // with shapes: no merges, and a small cache
	faults    int      // queries on a faulty store
	hours     int      // over which to spread the spans, to measure long ranges instead
	vary      string   // with hours: what the load has many of
	restarts  string   // the clusters whose restarts to measure instead
	traffic   string   // the clusters whose traffic to measure instead
	overload  int      // with restarts: spans a second for a minute
	merges    bool     // measure the workers instead
	env       []string // added to the environment of tempod
	busy      busyConfig
	growth    growthConfig

	interfaces interfacesConfig
}

func main() {
	c := config{}
	flag.StringVar(&c.tempod, "tempod", "bin/tempod", "the `PROGRAM` to measure, or several that processes use in turn")
	flag.Int64Var(&c.spans, "spans", 2_000_000, "spans to send")
	flag.Uint64Var(&c.seed, "seed", 1, "seed of the load")
	flag.StringVar(&c.transport, "transport", "grpc", "grpc or http")
	flag.IntVar(&c.conns, "conns", 4, "connections that send")
	flag.IntVar(&c.runs, "runs", 7, "runs of each query, of which the median counts")
	flag.BoolVar(&c.recent, "recent", false, "also query before the blocks are merged; the peak memory then includes these queries")
	flag.IntVar(&c.verify, "verify", 300, "traces to look up")
	flag.StringVar(&c.dir, "dir", "", "keep load and data in `DIR`")
	flag.DurationVar(&c.age, "age", 20*time.Second, "max_block_duration of the ingester")
	flag.IntVar(&c.block, "block", defaultBlockSpans, "max_block_spans of the ingester")
	flag.StringVar(&c.kafka, "kafka", "", "use the Kafka write path with the broker at `ADDRESS`")
	flag.BoolVar(&c.split, "split", false, "run one process per component, without replication, and show the CPU time of each")
	flag.BoolVar(&c.generator, "generator", true, "generate span metrics and service graphs, as tempod does by default")
	flag.BoolVar(&c.bucket, "bucket", true, "measure first runs of queries on object storage with realistic latency")
	flag.StringVar(&c.blocks, "blocks", "", "measure only that, with the existing blocks in `DIR`")
	flag.IntVar(&c.faults, "faults", 0, "also run `N` queries while 1 % of the requests take 2 s and 1 % fail")
	flag.StringVar(&c.shapes, "shapes", "", "measure only the loads with these `NAMES`, such as wide,prompts or all")
	flag.StringVar(&c.tempo, "tempo", "", "with -shapes, -busy or -hours, also measure Tempo 3 at the absolute `PATH`")
	flag.StringVar(&c.victoria, "victoria", "", "measure only ingest and queries beside the VictoriaTraces at `PATH`")
	flag.BoolVar(&c.alike, "alike", false,
		"with -shapes, run tempod without merges and with a cache of 64 MiB, so that loads of all sizes do the same work")
	flag.IntVar(&c.hours, "hours", 0, "measure only long ranges, with the spans spread over `N` hours")
	flag.StringVar(&c.vary, "vary", "", "with -hours: names puts IDs into span names, services makes about 500")
	flag.StringVar(&c.restarts, "restart", "",
		"measure only restarts of these `CLUSTERS` under load; they are written as for -growth")
	flag.StringVar(&c.traffic, "traffic", "",
		"measure only the bytes of these `CLUSTERS` with and without compression; they are written as for -growth")
	flag.IntVar(&c.overload, "overload", 0, "with -restart, end with a minute of `N` spans a second")
	flag.BoolVar(&c.merges, "merges", false, "measure only how long a worker takes to merge -spans of one hour")
	flag.StringVar(&c.interfaces.rows, "interfaces", "",
		"measure only the interfaces whose names match `REGEXP`, such as . for all, at round trips of 1 and 150 ms")
	c.interfaces.roundTrips = []time.Duration{time.Millisecond, 150 * time.Millisecond}
	c.busy.register(flag.CommandLine)
	c.growth.register(flag.CommandLine)
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, c, os.Stdout, os.Stderr)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "e2e:", err)
		os.Exit(1)
	}
}

// run performs the measurement and prints the table to out.
func run(ctx context.Context, c config, out, progress io.Writer) (err error) {
	if c.dir == "" {
		dir, err := os.MkdirTemp("", "ringctl-e2e-")
		if err != nil {
			return err
		}
		defer os.RemoveAll(dir) //nolint:errcheck // a leftover in the temporary directory does no harm
		c.dir = dir
	}
	if c.transport != "grpc" && c.transport != "http" {
		return fmt.Errorf("transport %q; grpc or http", c.transport)
	}
	if err := os.MkdirAll(c.dir, 0o700); err != nil {
		return err
	}
	if c.overload != 0 && (c.restarts == "" || c.overload <= c.busy.rate) {
		return errors.New("-overload requires -restart, and must be above -rate")
	}
	if c.busy.layouts != "" {
		return measureBusy(ctx, c, out, progress)
	}
	if c.growth.clusters != "" {
		return measureGrowth(ctx, c, out)
	}
	if c.restarts != "" {
		return measureRestarts(ctx, c, out)
	}
	if c.traffic != "" {
		return measureTraffic(ctx, c, out)
	}
	if c.interfaces.rows != "" {
		return measureInterfaces(ctx, c, out, progress)
	}
	if c.victoria != "" {
		return measureVictoria(ctx, c, out, progress)
	}
	if c.merges {
		return measureMerges(ctx, c, out)
	}
	if c.hours > 0 {
		return measureDay(ctx, c, out, progress)
	}
	if c.shapes != "" {
		return measureShapes(ctx, c, out, progress)
	}
	if c.tempo != "" || c.alike || c.vary != "" {
		return errors.New("-tempo requires -shapes, -busy or -hours, -alike requires -shapes, and -vary -hours")
	}
	if c.blocks != "" {
		return investigate(ctx, c, c.blocks, out)
	}
	fmt.Fprintf(progress, "making %d spans, seed %d\n", c.spans, c.seed)
	load := filepath.Join(c.dir, "load")
	truth, err := gen.Create(load, c.spans, c.seed)
	if err != nil {
		return err
	}
	yard, err := yardstick(load)
	if err != nil {
		return err
	}
	fmt.Fprintf(progress, "one yardstick is %.2f s of CPU\n", yard.Seconds())
	s, err := newServer(c)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.stop()) }()
	t := table{yard: yard, truth: truth}
	if err := t.measure(ctx, c, s, load, progress); err != nil {
		return fmt.Errorf("%w\ntempod said:\n%s", err, s.logEnd())
	}
	if err = s.stop(); err == nil && c.bucket {
		err = investigate(ctx, c, s.data, out)
	}
	return errors.Join(err, t.print(out, c))
}

// table contains the measured values.
type table struct {
	yard           time.Duration
	truth          *gen.Truth
	sent           sent
	ingest, settle time.Duration   // CPU time until the last acknowledgement, and until all blocks are merged
	components     []time.Duration // CPU time of each process since its start
	peak           int64           // bytes, including merging
	complete       [2]int          // complete traces right after the acknowledgement, and after merging
	checked        int
	blocks         blocks
	recent         []result // before the blocks were merged
	results        []result
}

func (t *table) measure(ctx context.Context, c config, s *server, load string, progress io.Writer) error {
	base := withinHour(time.Now())
	if err := s.start(ctx, c); err != nil {
		return err
	}
	before, err := s.cpu()
	if err != nil {
		return err
	}
	if t.sent, err = send(ctx, c, s, load, base); err != nil {
		return err
	}
	if t.ingest, err = s.cpuSince(before); err != nil {
		return err
	}
	fmt.Fprintf(progress, "sent in %s (%.0f spans/s), %d of %d requests refused for a moment\n", t.sent.took.Round(time.Millisecond),
		float64(t.truth.Spans)/t.sent.took.Seconds(), t.sent.retries, t.truth.Requests)
	spent, err := s.cpu()
	if err != nil {
		return err
	}
	t.checked = min(c.verify, len(t.truth.IDs))
	if t.complete[0], err = s.verify(ctx, t.truth.IDs, t.checked); err != nil {
		return err
	}
	if c.recent {
		if t.recent, err = s.measure(ctx, c, t.truth, base); err != nil {
			return err
		}
	}
	looked, err := s.cpuSince(spent)
	if err != nil {
		return err
	}
	if t.blocks, err = s.settled(ctx, t.truth.Spans); err != nil {
		return err
	}
	if t.settle, err = s.cpuSince(before + looked); err != nil {
		return err
	}
	if t.peak, err = sum(s, (*process).peak); err != nil {
		return err
	}
	for _, p := range s.processes {
		cpu, err := p.cpu()
		if err != nil {
			return err
		}
		t.components = append(t.components, cpu)
	}
	fmt.Fprintf(progress, "settled in %d blocks\n", t.blocks.visible)
	if t.complete[1], err = s.verify(ctx, t.truth.IDs, t.checked); err != nil {
		return err
	}
	if t.results, err = s.measure(ctx, c, t.truth, base); err != nil || c.split {
		return err
	}
	return s.measureCold(ctx, c, t.results)
}

// withinHour returns a start for the load such that it ends by now and lies within one hour, because blocks of
// different hours are not merged.
func withinHour(now time.Time) time.Time {
	const took = gen.Window + time.Minute // the last traces extend beyond the window
	base := now.Add(-took)
	if hour := now.Truncate(time.Hour); base.Before(hour) {
		base = hour.Add(-took)
	}
	return base
}

func (t *table) print(out io.Writer, c config) error {
	var b strings.Builder
	yards := func(d time.Duration) string { return fmt.Sprintf("%.2f yardsticks", d.Seconds()/t.yard.Seconds()) }
	fmt.Fprintf(&b, "%d spans in %d traces, %d bytes each, over %s; one yardstick = %.2f s = %.2f s a million spans\n\n",
		t.truth.Spans, t.truth.Traces, t.truth.Bytes/t.truth.Spans, c.transport, t.yard.Seconds(), t.yard.Seconds()/float64(t.truth.Spans)*1e6)
	row := func(name, value, goal string) { fmt.Fprintf(&b, "| %s | %s | %s |\n", name, value, goal) }
	b.WriteString("| | measured | at most |\n|---|---|---|\n")
	row("CPU from socket to last ack", yards(t.ingest), "")
	row("CPU from socket to settled, merged blocks", yards(t.settle), "1.0 yardsticks")
	if c.split {
		for i, target := range c.targets() {
			row("CPU of the "+target, yards(t.components[i]), "")
		}
	}
	row("peak memory, merging included", fmt.Sprintf("%d MB", t.peak>>20), "400 MB")
	row("on disk", fmt.Sprintf("%.1f B/span", float64(t.blocks.bytes)/float64(t.truth.Spans)), "40 B/span")
	row("traces complete right after the ack", fmt.Sprintf("%d of %d", t.complete[0], t.checked), "all")
	row("traces complete when settled", fmt.Sprintf("%d of %d", t.complete[1], t.checked), "all")
	b.WriteString("\n| query | new process | first run | median | CPU | at most | results | | before merging | ratio | |\n|---|---|---|---|---|---|---|---|---|---|---|\n")
	for i, a := range t.results {
		fmt.Fprintf(&b, "| %s | %s | %s | %s | %s | %s | %d | %s | %s |\n", a.name, ms(a.cold), ms(a.first), ms(a.median), ms(a.cpu), ms(a.limit), a.count, a.verdict(), t.beside(i))
	}
	b.WriteString("\n| column | B/span |\n|---|---|\n")
	for _, l := range t.blocks.columns {
		fmt.Fprintf(&b, "| %s | %.2f |\n", l.name, float64(l.bytes)/float64(t.blocks.most))
	}
	_, err := io.WriteString(out, b.String())
	return err
}

// beside returns the result of query i before merging as table cells.
func (t *table) beside(i int) string {
	if t.recent == nil {
		return "| |"
	}
	r := t.recent[i]
	return fmt.Sprintf("%s | %.1f | %s", ms(r.median), r.median.Seconds()/t.results[i].median.Seconds(), r.verdict())
}

// ms formats a time for a table cell, which is empty for 0.
func ms(d time.Duration) string {
	if d == 0 {
		return ""
	}
	return fmt.Sprintf("%.1f ms", d.Seconds()*1e3)
}
