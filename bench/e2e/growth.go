//go:build linux

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/bench/gen"
	"github.com/ringctl/ringctl/internal/testing/shapes"
)

// growthRate is the spans a second that every cluster gets. It is small, so that what grows is the price of the size.
const growthRate = 500

// growthConfig describes clusters of several sizes with the same load.
type growthConfig struct {
	clusters, tempo2 string
	phase            time.Duration
}

func (g *growthConfig) register(f *flag.FlagSet) {
	f.StringVar(&g.clusters, "growth", "",
		"measure only what these `CLUSTERS` cost with the same load, such as 6,48,48:partitions,48:tempo2,6:queriers=10")
	f.StringVar(&g.tempo2, "tempo2", "", "with -growth, -restart or -traffic, the absolute `PATH` of Tempo 2")
	f.DurationVar(&g.phase, "phase", 20*time.Second,
		"with -growth or -traffic, the length of the warm-up and of each phase; with -restart, of the warm-up")
}

const growthHeader = "| cluster | idle: CPU ms/s | kB/s | bucket requests/min " +
	"| spans and searches: CPU ms/s | kB/s | median ms | spans and counts: CPU ms/s | kB/s | median ms " +
	"| MB of memory per replica | MB on all disks |\n|---|---|---|---|---|---|---|---|---|---|---|---|\n"

// measureGrowth prints a row for each cluster. It fails if a result of tempod is incomplete or wrong.
func measureGrowth(ctx context.Context, c config, out io.Writer) error {
	if c.growth.phase < time.Second {
		return errors.New("-phase must be at least 1s")
	}
	var runs []*growthRun
	for text := range strings.SplitSeq(c.growth.clusters, ",") {
		g, err := parseGrowthCluster(text)
		if err != nil {
			return err
		}
		runs = append(runs, &growthRun{growthCluster: g, c: c})
	}
	fmt.Fprint(out, growthHeader)
	for _, r := range runs {
		row, err := r.measure(ctx)
		if err != nil {
			return fmt.Errorf("%s: %w\nthe log ends with\n%s", r.name, err, r.server.logEnd())
		}
		fmt.Fprintln(out, row)
	}
	return nil
}

// growthRun measures one cluster.
type growthRun struct {
	growthCluster
	c       config
	server  server
	store   *slowStore
	exports int
	spans   int // of the tenant that is queried
}

// open starts the cluster and its bucket. Call close also after an error.
func (r *growthRun) open(ctx context.Context) (err error) {
	r.c.dir, err = os.MkdirTemp(r.c.dir, "growth")
	if err != nil {
		return err
	}
	r.store, err = newSlowStore("", nil)
	if err != nil {
		return err
	}
	r.server.client = &http.Client{Timeout: 2 * time.Minute, Transport: &http.Transport{MaxIdleConnsPerHost: tinySenders}}
	r.server.tenant = "t0"
	return r.start(ctx, r.c, &r.server, r.store)
}

func (r *growthRun) close() {
	r.server.kill()
	if r.store != nil {
		r.store.Close()
	}
}

func (r *growthRun) measure(ctx context.Context) (row string, err error) {
	defer r.close()
	if err := r.open(ctx); err != nil {
		return "", err
	}
	s := &r.server
	if err := waitUntil(ctx, time.Now().Add(r.c.growth.phase)); err != nil {
		return "", err
	}
	row = "| " + r.name + " |"
	for _, path := range []string{"", growthSearch, growthCount} {
		cells := " | | |"
		if path != growthCount || !r.tempo2 { // its ingesters answer no metrics queries
			if cells, err = r.phase(ctx, path); err != nil {
				return "", err
			}
		}
		row += cells
	}
	if !r.tempo2 {
		status, body, err := r.query(ctx, growthCount)
		if problem := judge(shapes.Query{Kind: shapes.Count, Want: r.spans}, status, body, err); problem != "" {
			return "", fmt.Errorf("the last count %s", problem)
		}
	}
	memory, err := sum(&server{processes: s.processes[:r.replicas]}, func(p *process) (int64, error) {
		return p.memory("RssAnon:") // all processes share the pages of the program
	})
	disks := float64(bytesBelow(filepath.Join(r.c.dir, "data"))) / 1e6
	return fmt.Sprintf("%s %d | %.0f |", row, memory/int64(r.replicas)/1e6, disks), err
}

var (
	growthSearch = "/api/search?q=" + url.QueryEscape(`{ name = "none" }`)
	growthCount  = "/api/metrics/query_range?step=60s&q=" + url.QueryEscape("{} | count_over_time()")
)

func (r *growthRun) query(ctx context.Context, path string) (int, []byte, error) {
	now := time.Now().Unix()
	return r.server.get(ctx, fmt.Sprintf("%s&start=%d&end=%d", path, now-900, now+120), "application/json")
}

// phase returns the cells for an idle time, or for spans and one query a second.
func (r *growthRun) phase(ctx context.Context, path string) (string, error) {
	began, requests := time.Now(), r.store.requests.Load()
	cpu, cpuErr := r.server.cpu()
	before, netErr := loopbackBytes()
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return waitUntil(ctx, began.Add(r.c.growth.phase)) })
	took := make([]time.Duration, r.c.growth.phase/time.Second)
	if path != "" {
		group.Go(func() error { return r.send(ctx) })
		group.Go(func() error { return r.repeat(ctx, path, took) })
	}
	if err := errors.Join(cpuErr, netErr, group.Wait()); err != nil {
		return "", err
	}
	cpu, cpuErr = r.server.cpuSince(cpu)
	after, netErr := loopbackBytes()
	seconds := time.Since(began).Seconds()
	last := float64(percentile(took, 50))
	if path == "" {
		last = float64(r.store.requests.Load()-requests) / seconds * 60
	}
	return fmt.Sprintf(" %.0f | %.0f | %.0f |", cpu.Seconds()*1e3/seconds, float64(after-before)/1e3/seconds, last),
		errors.Join(cpuErr, netErr)
}

// repeat runs a query each second until it has filled took.
func (r *growthRun) repeat(ctx context.Context, path string, took []time.Duration) error {
	first := time.Now()
	for n := range took {
		if err := waitUntil(ctx, first.Add(time.Duration(n)*time.Second)); err != nil {
			return err
		}
		began := time.Now()
		if err := complete(r.query(ctx, path)); err != nil {
			return err
		}
		took[n] = time.Since(began)
	}
	return nil
}

// send sends the spans of one phase. The exports go to the distributors and tenants in turn.
func (r *growthRun) send(ctx context.Context) (err error) {
	due, distributors := time.Now(), r.server.running("distributor")
	f := gen.Steady(int64(growthRate*r.c.growth.phase.Seconds()), r.c.seed+uint64(r.exports), growthRate, due)
	defer func() { err = errors.Join(err, f.Close()) }()
	for ; ; r.exports++ {
		request, err := f.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err = errors.Join(err, waitUntil(ctx, due)); err != nil {
			return err
		}
		tenant := fmt.Sprint("t", r.exports%r.tenants)
		if _, err := distributors[r.exports%len(distributors)].postAs(ctx, tenant, request.Body); err != nil {
			return err
		}
		if tenant == r.server.tenant {
			r.spans += request.Spans
		}
		due = due.Add(time.Duration(request.Spans) * time.Second / growthRate)
	}
}

// loopbackBytes returns the bytes that all programs in this network namespace have sent to each other.
func loopbackBytes() (int64, error) {
	raw, err := os.ReadFile("/proc/net/dev")
	if err != nil {
		return 0, err
	}
	_, rest, found := strings.Cut(string(raw), " lo:")
	if !found {
		return 0, errors.New("/proc/net/dev has no loopback device")
	}
	return strconv.ParseInt(strings.Fields(rest)[0], 10, 64)
}

// bytesBelow adds up the files below a directory, apart from those that vanish meanwhile.
func bytesBelow(dir string) (total int64) {
	_ = filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil && !info.IsDir() {
			total += info.Size()
		}
		return nil
	})
	return total
}
