//go:build linux

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/ringctl/ringctl/bench/gen"
	"github.com/ringctl/ringctl/internal/testing/shapes"
)

// busyConfig describes spans that arrive at a steady rate while a dashboard refreshes.
type busyConfig struct {
	layouts            string
	rate               int
	qps                float64
	duration, interval time.Duration
	together           bool
}

func (b *busyConfig) register(f *flag.FlagSet) {
	f.StringVar(&b.layouts, "busy", "", "measure only a steady load with a dashboard, on these `LAYOUTS`: "+layoutNames())
	f.IntVar(&b.rate, "rate", 5000, "with -busy, -restart or -traffic, spans a second")
	f.Float64Var(&b.qps, "qps", 2, "with -busy, queries a second; 0 for none")
	f.DurationVar(&b.duration, "duration", 7*time.Minute, "with -busy, how long spans arrive")
	f.DurationVar(&b.interval, "interval", time.Minute, "with -busy, the time between lines of progress")
	f.BoolVar(&b.together, "together", false,
		"with -busy or -traffic, run the installations at the same time instead of in turn")
}

// measureBusy puts the load on each layout and prints a table. It fails if a result of tempod is incomplete or wrong.
func measureBusy(ctx context.Context, c config, out, progress io.Writer) (err error) {
	if b := c.busy; b.rate <= 0 || b.duration <= 0 || b.interval <= 0 || b.qps < 0 {
		return errors.New("-rate, -duration and -interval must be above 0, and -qps must not be negative")
	}
	list, err := selectLayouts(c)
	if err != nil {
		return err
	}
	var mu sync.Mutex
	var wg sync.WaitGroup
	runs := make([]*busyRun, len(list))
	for i, l := range list {
		r := &busyRun{c: c, layout: l, say: func(format string, args ...any) {
			mu.Lock()
			defer mu.Unlock()
			fmt.Fprintf(progress, "%s: %s\n", l.name, fmt.Sprintf(format, args...))
		}}
		runs[i] = r
		wg.Go(func() { r.err = r.measure(ctx) })
		if !c.busy.together {
			wg.Wait()
		}
	}
	wg.Wait()
	for _, r := range runs {
		if r.err != nil && r.isTempo() {
			r.say("%v", r.err)
		} else if r.err != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", r.name, r.err))
		}
	}
	return errors.Join(err, printBusy(out, c.busy, runs))
}

// busyRun measures one layout.
type busyRun struct {
	layout
	c   config
	say func(format string, args ...any)

	server    server
	store     *slowStore
	dashboard dashboard

	spans       int // that were sent
	sent        sent
	cpu         time.Duration
	peaks       []int64 // of each process
	disks       []int64 // of each process of tempod
	gets, bytes int64
	exact       bool
	err         error
}

func (r *busyRun) measure(ctx context.Context) (err error) {
	r.c.dir, err = os.MkdirTemp(r.c.dir, r.name)
	if err != nil {
		return err
	}
	r.store, err = newSlowStore("", nil)
	if err != nil {
		return err
	}
	defer r.store.Close()
	if r.kafka && r.c.kafka == "" {
		broker, err := kfake.NewCluster(kfake.NumBrokers(1))
		if err != nil {
			return err
		}
		defer broker.Close()
		r.c.kafka = strings.Join(broker.ListenAddrs(), ",")
	}
	s := &r.server
	s.client = &http.Client{Timeout: 2 * time.Minute, Transport: &http.Transport{MaxIdleConnsPerHost: tinySenders}}
	defer func() {
		s.kill()
		if err != nil {
			r.say("the log ends with\n%s", s.logEnd())
		}
	}()
	if err := r.start(ctx, r.c, s, r.store); err != nil {
		return err
	}
	for _, p := range s.processes {
		r.say("%s is process %d at http://%s", p.id, p.cmd.Process.Pid, p.addr["http"])
	}
	first := time.Now()
	if _, err := r.send(ctx, 1, r.c.seed+1); err != nil { // waits until the write path accepts spans
		return err
	}
	if err := r.load(ctx); err != nil {
		return err
	}
	return errors.Join(r.failures(), r.count(ctx, first))
}

// send sends spans at the steady rate.
func (r *busyRun) send(ctx context.Context, spans int64, seed uint64) (out sent, err error) {
	due := time.Now()
	f := gen.Steady(spans, seed, r.c.busy.rate, due)
	defer func() { err = errors.Join(err, f.Close()) }()
	return sendTo(ctx, r.c, r.server.running("all", "distributor"), func() (*gen.Request, error) {
		request, err := f.Next()
		if err != nil {
			return nil, err
		}
		err = waitUntil(ctx, due)
		r.spans += request.Spans
		due = due.Add(time.Duration(request.Spans) * time.Second / time.Duration(r.c.busy.rate))
		return request, err
	})
}

// load sends spans and queries, and notes what they cost.
func (r *busyRun) load(ctx context.Context) error {
	b, s := r.c.busy, &r.server
	before, err := s.cpu()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	end := time.Now().Add(b.duration)
	var wg sync.WaitGroup
	if b.qps > 0 {
		tick := time.Duration(float64(time.Second) / b.qps)
		wg.Go(func() { r.dashboard.run(ctx, s.running("all", "query-frontend"), tick, end) })
	}
	wg.Go(func() { r.watch(ctx, before, end) })
	r.sent, err = r.send(ctx, int64(float64(b.rate)*b.duration.Seconds()), r.c.seed)
	if err != nil {
		cancel()
	}
	wg.Wait()
	if err != nil {
		return err
	}
	r.gets, r.bytes = r.store.gets.Load(), r.store.bytes.Load()
	for _, p := range s.processes {
		peak, err := p.peak()
		if err != nil {
			return err
		}
		r.peaks = append(r.peaks, peak)
		if !r.isTempo() {
			r.disks = append(r.disks, bytesBelow(filepath.Join(r.c.dir, "data", p.id)))
		}
	}
	r.cpu, err = s.cpuSince(before)
	return err
}

// watch prints a line for each interval until the end. cpu is the CPU time so far.
func (r *busyRun) watch(ctx context.Context, cpu time.Duration, end time.Time) {
	began, seen, read := end.Add(-r.c.busy.duration), 0, r.store.bytes.Load()
	for at := r.c.busy.interval; at <= r.c.busy.duration && waitUntil(ctx, began.Add(at)) == nil; at += r.c.busy.interval {
		used, err := r.server.cpuSince(cpu)
		resident, gone := sum(&r.server, (*process).resident)
		due, unknown := r.server.blocksDueForMerges(ctx)
		if err = errors.Join(err, gone, unknown); err != nil {
			r.say("%v", err)
			return
		}
		refreshes, bytes := r.dashboard.since(seen), r.store.bytes.Load()
		r.say("%s: median refresh %d ms, CPU %.1f s, resident %d MB, read %.1f MB, %d blocks due for a merge",
			at, milliseconds(refreshes, 50), used.Seconds(), resident>>20, float64(bytes-read)/1e6, due)
		cpu, seen, read = cpu+used, seen+len(refreshes), bytes
	}
}

// failures returns the errors of the first few refreshes that have one.
func (r *busyRun) failures() error {
	const shown = 5
	var errs []error
	for _, q := range r.dashboard.since(0) {
		if q.err != nil && len(errs) < shown {
			errs = append(errs, q.err)
		}
	}
	return errors.Join(errs...)
}

// tempoLag bounds the wait for Tempo's final count, because its results leave out the last 30 s.
const tempoLag = 2 * time.Minute

// count checks that every frontend counts each span once, of those that were sent since first.
func (r *busyRun) count(ctx context.Context, first time.Time) error {
	const margin = time.Hour // around the times of the spans
	want := shapes.Query{Kind: shapes.Count, Want: r.spans}
	deadline := time.Now().Add(tempoLag)
	path := fmt.Sprintf("/api/metrics/query_range?step=60s&start=%d&end=%d&q=%s",
		first.Add(-margin).Unix(), deadline.Unix(), url.QueryEscape("{} | count_over_time()"))
	for _, s := range r.server.running("all", "query-frontend") {
		for {
			status, body, err := s.get(ctx, path, "application/json")
			problem := judge(want, status, body, err)
			if problem == "" {
				break
			}
			if !r.isTempo() || time.Now().After(deadline) || waitUntil(ctx, time.Now().Add(tempoQuiet)) != nil {
				return fmt.Errorf("the last query on %s %s", s.processes[0].id, problem)
			}
		}
	}
	r.exact = true
	return nil
}
