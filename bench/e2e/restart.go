//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/bench/gen"
)

const restartHeader = "| cluster | step | seconds | CPU ms/s | times the steady state | exports that failed " +
	"| queries that failed | slowest search, ms | slowest count, ms | normal again after, s |\n" +
	"|---|---|---|---|---|---|---|---|---|---|\n"

// calmQueries is the number of searches and of counts in a row that must succeed within calmTime to end a step.
const (
	calmQueries = 10
	calmTime    = 2 * time.Second
)

// measureRestarts prints the rows of each cluster. It fails if a count is wrong, or if a cluster does not recover.
func measureRestarts(ctx context.Context, c config, out io.Writer) error {
	if c.growth.phase < time.Second || c.busy.rate <= 0 {
		return errors.New("-phase must be at least 1s, and -rate above 0")
	}
	var runs []*restartRun
	for text := range strings.SplitSeq(c.restarts, ",") {
		g, err := parseGrowthCluster(text)
		if err != nil {
			return err
		}
		if g.replicas < 6 || g.tenants > 1 {
			return fmt.Errorf("cluster %q: -restart needs at least 6 replicas, and takes one tenant", text)
		}
		runs = append(runs, &restartRun{growthRun: growthRun{growthCluster: g, c: c}, out: out})
	}
	fmt.Fprint(out, restartHeader)
	for _, r := range runs {
		err := r.measure(ctx)
		r.additional = nil // it takes gigabytes
		if err != nil {
			return fmt.Errorf("%s: %w\nthe log ends with\n%s", r.name, err, r.server.logEnd())
		}
	}
	return nil
}

// restartRun measures restarts of one cluster under a steady load.
type restartRun struct {
	growthRun
	out         io.Writer
	sent, acked atomic.Int64 // spans
	ended       atomic.Int64 // CPU time of the processes that have been restarted, ns
	steadyCPU   float64
	additional  []countedExport // for the overload

	mu   sync.Mutex
	step *stepResults // that new requests belong to
}

// stepResults is guarded by restartRun.mu.
type stepResults struct {
	failedExports, exports int
	failedQueries, queries int
	slowest                map[string]time.Duration // by path
	calm                   map[string]int           // quick and complete responses in a row, by path
	// done is the end of what the step does to the cluster, and troubled the end of the last failed or slow request.
	done, troubled time.Time
}

// noteTrouble records that a request has failed or was slow.
func (s *stepResults) noteTrouble() {
	s.troubled = time.Now()
	clear(s.calm)
}

func (r *restartRun) measure(ctx context.Context) (err error) {
	r.c.dir, err = os.MkdirTemp(r.c.dir, "restart")
	if err != nil {
		return err
	}
	r.store, err = newSlowStore("", nil)
	if err != nil {
		return err
	}
	defer r.store.Close()
	s := &r.server
	s.client = &http.Client{Timeout: 35 * time.Second, Transport: &http.Transport{MaxIdleConnsPerHost: overloadSenders}}
	s.tenant = "t0"
	defer s.kill()
	if r.c.overload > 0 {
		r.additional, err = r.prepareOverload()
		if err != nil {
			return err
		}
	}
	began := time.Now()
	if err := r.start(ctx, r.c, s, r.store); err != nil {
		return err
	}
	r.beginStep()
	load, stop := context.WithCancel(ctx)
	defer stop()
	group, failed := errgroup.WithContext(load)
	group.Go(func() error { return r.sendSteadily(failed) })
	for _, path := range r.paths() {
		group.Go(func() error {
			eachSecond(failed, func() { group.Go(func() error { return r.ask(failed, path) }) })
			return nil
		})
	}
	err = r.takeSteps(ctx, failed, group, began)
	stop()
	if cause := group.Wait(); cause != nil && !errors.Is(cause, context.Canceled) {
		return cause
	}
	return err
}

func (r *restartRun) paths() []string {
	if r.tempo2 { // its ingesters answer no metrics queries
		return []string{growthSearch}
	}
	return []string{growthSearch, growthCount}
}

// takeSteps ends early with running. The processes that it starts live as long as ctx.
func (r *restartRun) takeSteps(ctx, running context.Context, requests *errgroup.Group, began time.Time) error {
	replicas := r.server.processes[:r.replicas] // the first one is the seed of the others, and stays
	var zone []*process
	for n := 1; n < len(replicas); n += 3 {
		zone = append(zone, replicas[n])
	}
	pause := func() error { return waitUntil(running, time.Now().Add(r.c.growth.phase)) }
	type step struct {
		name string
		take func() error
	}
	steps := []step{
		{"start", func() error { return nil }},
		{"warm-up", pause},
		{"steady", func() error { return nil }},
		{"three restarts in turn", func() error {
			last := replicas[len(replicas)-3:]
			return errors.Join(r.restart(ctx, last[0]), r.restart(ctx, last[1]), r.restart(ctx, last[2]))
		}},
		{"a zone restarts", func() error { return r.restart(ctx, zone...) }},
	}
	if r.c.overload > 0 {
		steps = append(steps, step{"an overload", func() error { return r.overload(running, requests, r.additional) }})
	}
	for _, step := range steps {
		before, err := r.cpu()
		if step.name == "start" {
			before = 0
		} else {
			began = time.Now()
		}
		results := r.beginStep()
		if err = errors.Join(err, step.take(), r.awaitCalm(running, results)); err != nil {
			return fmt.Errorf("%s: %w", step.name, err)
		}
		after, err := r.cpu()
		if err != nil {
			return err
		}
		r.print(step.name, results, time.Since(began), after-before)
	}
	return nil
}

func (r *restartRun) beginStep() *stepResults {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.step = &stepResults{slowest: map[string]time.Duration{}, calm: map[string]int{}}
	return r.step
}

// awaitCalm waits until the cluster answers as usual.
func (r *restartRun) awaitCalm(ctx context.Context, results *stepResults) error {
	r.mu.Lock()
	clear(results.calm)
	results.done = time.Now()
	r.mu.Unlock()
	return r.server.await(ctx, "the recovery", func() (bool, error) {
		r.mu.Lock()
		defer r.mu.Unlock()
		for _, path := range r.paths() {
			if results.calm[path] < min(calmQueries, int(r.c.growth.phase/time.Second)) {
				return false, nil
			}
		}
		return true, nil
	})
}

func (r *restartRun) print(step string, results *stepResults, took, cpu time.Duration) {
	perSecond, times := cpu.Seconds()*1e3/took.Seconds(), ""
	if step == "steady" {
		r.steadyCPU = perSecond
	}
	if r.steadyCPU > 0 {
		times = fmt.Sprintf("%.2f", perSecond/r.steadyCPU)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	count := ""
	if !r.tempo2 {
		count = fmt.Sprint(results.slowest[growthCount].Milliseconds())
	}
	fmt.Fprintf(r.out, "| %s | %s | %.0f | %.0f | %s | %d of %d | %d of %d | %d | %s | %.0f |\n",
		r.name, step, took.Seconds(), perSecond, times,
		results.failedExports, results.exports, results.failedQueries, results.queries,
		results.slowest[growthSearch].Milliseconds(), count, max(results.troubled.Sub(results.done), 0).Seconds())
}

// cpu returns the CPU time of all processes so far.
func (r *restartRun) cpu() (time.Duration, error) {
	running, err := r.server.cpu()
	return running + time.Duration(r.ended.Load()), err
}

// restart stops some processes together, starts them again, and waits until they are ready.
func (r *restartRun) restart(ctx context.Context, processes ...*process) error {
	var group errgroup.Group
	for _, p := range processes {
		group.Go(func() error {
			cpu, err := p.restart(ctx)
			if r.ended.Add(int64(cpu)); err != nil {
				return err
			}
			node := &server{addr: p.addr, client: r.server.client}
			return node.await(ctx, p.id, func() (bool, error) {
				status, _, _ := node.get(ctx, "/ready", "") // refused until it listens
				return status == http.StatusOK, nil
			})
		})
	}
	return group.Wait()
}

// sendSteadily sends spans until ctx ends. Like a collector, it repeats an export that has failed.
func (r *restartRun) sendSteadily(ctx context.Context) (err error) {
	const forever = 24 * time.Hour
	rate, due, distributor := r.c.busy.rate, time.Now(), r.server.running("distributor")[0]
	f := gen.Steady(int64(rate)*int64(forever.Seconds()), r.c.seed, rate, due)
	defer func() { _ = f.Close() }() // it reports that the load was not read to its end
	for {
		request, err := f.Next()
		if err = errors.Join(err, waitUntil(ctx, due)); err != nil {
			return err
		}
		r.sent.Add(int64(request.Spans))
		export := func(ctx context.Context, body []byte) (bool, error) { return true, r.export(ctx, distributor, body) }
		if err := persist(ctx, export, request.Body, new(atomic.Int64)); err != nil {
			return err
		}
		r.acked.Add(int64(request.Spans))
		due = due.Add(time.Duration(request.Spans) * time.Second / time.Duration(rate))
	}
}

// export sends one request, and counts it.
func (r *restartRun) export(ctx context.Context, distributor *server, body []byte) error {
	began := time.Now()
	_, err := distributor.postAs(ctx, r.server.tenant, body)
	r.noteExport(err, time.Since(began))
	return err
}

func (r *restartRun) noteExport(err error, took time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.step.exports++
	if err != nil {
		r.step.failedExports++
	}
	if err != nil || took > calmTime {
		r.step.noteTrouble()
	}
}

// eachSecond calls start each second until ctx ends.
func eachSecond(ctx context.Context, start func()) {
	for due := time.Now(); waitUntil(ctx, due) == nil; due = due.Add(time.Second) {
		start()
	}
}

// ask runs one query. It returns an error only for a count that claims to be complete and is wrong.
func (r *restartRun) ask(ctx context.Context, path string) error {
	r.mu.Lock()
	results := r.step
	r.mu.Unlock()
	began, least := time.Now(), r.acked.Load()
	times := fmt.Sprintf("&start=%d&end=%d", began.Add(-2*time.Hour).Unix(), began.Unix()+120)
	status, body, err := r.server.get(ctx, path+times, "application/json")
	took, most, problem := time.Since(began), r.sent.Load(), complete(status, body, err)
	r.mu.Lock()
	defer r.mu.Unlock()
	results.queries, results.slowest[path] = results.queries+1, max(results.slowest[path], took)
	results.calm[path]++
	if problem != nil || took > calmTime {
		results.noteTrouble()
	}
	if problem != nil {
		results.failedQueries++
		return nil //nolint:nilerr // the table reports it
	}
	if path != growthCount {
		return nil
	}
	response, err := decode[struct {
		Series []struct{ Samples []struct{ Value float64 } }
	}](body)
	got := int64(0)
	for _, series := range response.Series {
		for _, sample := range series.Samples {
			got += int64(sample.Value)
		}
	}
	if err == nil && (got < least || got > most) {
		err = fmt.Errorf("a count has %d spans, but %d were acknowledged before it and %d sent", got, least, most)
	}
	return err
}
