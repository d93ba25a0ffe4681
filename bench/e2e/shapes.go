//go:build linux

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/internal/testing/shapes"
)

// shapeCost holds the measured values of one shape on one product.
type shapeCost struct {
	ingest, shutdown      time.Duration // CPU time until the spans are in the bucket; time for the last flush
	queries, queryCPU     time.Duration
	ingestPeak, queryPeak int64
	objects, stored       int64
	problems              []string
}

// measureShapes sends each shape to new processes, restarts them without their disk, and queries the bucket. It fails
// if a result of tempod is wrong.
func measureShapes(ctx context.Context, c config, out, progress io.Writer) (err error) {
	list, err := shapes.Select(c.shapes)
	if err != nil {
		return err
	}
	products := []product{tempod{}}
	if c.tempo != "" {
		products = append(products, tempo{})
	}
	fmt.Fprint(out, "| shape | spans | product | ingest: CPU s | peak MB | shutdown s | objects | MB "+
		"| ten queries: s | CPU s | peak MB | problems |\n|---|---|---|---|---|---|---|---|---|---|---|---|\n")
	for _, shape := range list {
		spans := int(c.spans) / shape.Divisor
		for i, p := range products {
			fmt.Fprintf(progress, "%s, %s:", shape.Name, p.name())
			r := shapeRun{c: c, product: p, progress: progress}
			if failed := r.measure(ctx, shape, spans); failed != nil {
				r.problems = append(r.problems, failed.Error())
			}
			problems := strings.Join(r.problems, "; ")
			fmt.Fprintf(out, "| %s | %d | %s | %.1f | %d | %.1f | %d | %.1f | %.2f | %.2f | %d | %s |\n",
				shape.Name, spans, p.name(), r.ingest.Seconds(), r.ingestPeak>>20, r.shutdown.Seconds(), r.objects,
				float64(r.stored)/1e6, r.queries.Seconds(), r.queryCPU.Seconds(), r.queryPeak>>20, problems)
			if i == 0 && problems != "" {
				err = errors.Join(err, fmt.Errorf("%s: %s", shape.Name, problems))
			}
		}
	}
	return errors.Join(err, ctx.Err())
}

// shapeRun measures one shape on one product.
type shapeRun struct {
	shapeCost
	c        config
	product  product
	progress io.Writer
	store    *slowStore
	start    time.Time
	truth    shapes.Truth
}

func (r *shapeRun) measure(ctx context.Context, shape shapes.Shape, spans int) (err error) {
	defer fmt.Fprintln(r.progress)
	r.store, err = newSlowStore("", nil)
	if err != nil {
		return err
	}
	defer r.store.Close()
	r.start = time.Now().Truncate(time.Minute).Add(-shapes.Window - 2*time.Minute)
	err = r.with(ctx, func(s *server) (err error) {
		if err := r.send(ctx, s, shape, spans); err != nil {
			return err
		}
		p, began := s.processes[0], time.Now()
		r.ingest, r.ingestPeak, err = r.product.flush(ctx, p, r.store, r.truth.AllTraces)
		r.shutdown = time.Since(began)
		return err
	})
	if err != nil {
		return err
	}
	r.objects, r.stored, err = r.store.size()
	if err != nil {
		return err
	}
	return r.with(ctx, func(s *server) error { return r.query(ctx, s) })
}

// with calls f with a new process, which has an empty disk.
func (r *shapeRun) with(ctx context.Context, f func(*server) error) (err error) {
	c := r.c
	if c.dir, err = os.MkdirTemp(c.dir, "run"); err != nil {
		return err
	}
	s := &server{client: &http.Client{Timeout: 2 * time.Minute}, tenant: shapes.Tenant}
	s.client.Transport = &http.Transport{MaxIdleConnsPerHost: tinySenders}
	defer func() {
		for _, p := range s.processes {
			p.kill()
		}
		if err = errors.Join(err, os.RemoveAll(c.dir)); err != nil {
			fmt.Fprintf(r.progress, "\n%s said:\n%s", r.product.name(), s.logEnd())
		}
	}()
	if err := r.product.start(ctx, c, s, r.store); err != nil {
		return err
	}
	return f(s)
}

// The number of exports that are under way at once. Exports of one span come from applications without a collector,
// which are many.
const (
	shapeSenders = 8
	tinySenders  = 64
)

func (r *shapeRun) send(ctx context.Context, s *server, shape shapes.Shape, spans int) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	senders := shapeSenders
	if shape.Name == "tiny" {
		senders = tinySenders
	}
	exports := make(chan shapes.Export, senders)
	var wg sync.WaitGroup
	for range senders {
		wg.Go(func() {
			for e := range exports {
				post := func(ctx context.Context, body []byte) (bool, error) { return s.postAs(ctx, e.Tenant, body) }
				if err := persist(ctx, post, e.Body, new(atomic.Int64)); err != nil {
					cancel(err)
				}
			}
		})
	}
	r.truth = shape.Generate(spans, r.c.seed, r.start, func(e shapes.Export) { exports <- e })
	close(exports)
	wg.Wait()
	return context.Cause(ctx)
}

// query runs each query once, and notes the results that are not complete and right.
func (r *shapeRun) query(ctx context.Context, s *server) error {
	before, err := s.cpu()
	if err != nil {
		return err
	}
	for _, q := range r.truth.Queries() {
		began, gets, read := time.Now(), r.store.gets.Load(), r.store.bytes.Load()
		status, body, err := s.get(ctx, r.path(q), "application/json")
		took := time.Since(began)
		r.queries += took
		fmt.Fprintf(r.progress, " %s %d ms (%d requests, %.1f MB),", q.Name, took.Milliseconds(),
			r.store.gets.Load()-gets, float64(r.store.bytes.Load()-read)/1e6)
		if problem := judge(q, status, body, err); problem != "" {
			r.problems = append(r.problems, q.Name+" "+problem)
		}
	}
	r.queryCPU, err = s.cpuSince(before)
	if err != nil {
		return err
	}
	r.queryPeak, err = s.processes[0].peak()
	return err
}

func (r *shapeRun) path(q shapes.Query) string {
	end := r.start.Add(shapes.Window + time.Minute)
	parameters := fmt.Sprintf("?start=%d&end=%d&q=%s", r.start.Unix(), end.Unix(), url.QueryEscape(q.Text))
	switch q.Kind {
	case shapes.Search:
		return fmt.Sprintf("/api/search%s&limit=%d", parameters, shapes.SearchLimit)
	case shapes.Lookup:
		return "/api/v2/traces/" + q.Text
	case shapes.Tags:
		return "/api/v2/search/tags" + parameters
	case shapes.Count, shapes.Compare:
	}
	return "/api/metrics/query_range" + parameters + "&step=60s"
}

// judge returns what is wrong with a response, if anything. compare() may leave out attributes for the limit of series,
// which it then reports.
func judge(q shapes.Query, status int, body []byte, err error) string {
	if err != nil || status != http.StatusOK {
		return fmt.Sprintf("failed: %d %.80q %v", status, body, err)
	}
	var response struct {
		Status, Message string
		Traces          []struct{}
		Series          []struct{ Samples []struct{ Value float64 } }
	}
	if err := json.Unmarshal(body, &response); err != nil {
		return err.Error()
	}
	limited := q.Kind == shapes.Compare && strings.HasPrefix(response.Message, "compare() ")
	if response.Status == "PARTIAL" && !limited {
		return fmt.Sprintf("is partial: %.80s", response.Message)
	}
	got := float64(len(response.Traces))
	switch q.Kind {
	case shapes.Lookup:
		got = float64(bytes.Count(body, []byte(`"startTimeUnixNano"`)))
	case shapes.Count:
		for _, s := range response.Series {
			for _, sample := range s.Samples {
				got += sample.Value
			}
		}
	case shapes.Search, shapes.Tags, shapes.Compare:
	}
	if got != float64(q.Want) {
		return fmt.Sprintf("counts %g instead of %d", got, q.Want)
	}
	return ""
}
