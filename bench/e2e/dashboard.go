//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	rangePath  = "/api/metrics/query_range?step=15s"
	searchPath = "/api/search?limit=20"
	lookBack   = 15 * time.Minute
)

var panels = []struct{ name, path, query string }{
	{"rate of roots", rangePath, `{nestedSetParent<0} | rate()`},
	{"heatmap of roots", rangePath, `{nestedSetParent<0} | histogram_over_time(duration)`},
	{"errors by service", rangePath, `{status=error} | rate() by (resource.service.name)`},
	{"p99 by service", rangePath, `{kind=server} | quantile_over_time(duration,.99) by (resource.service.name)`},
	{"recent failed traces", searchPath, `{status=error} with (most_recent=true)`},
	{"an absent user", searchPath, `{span.user.id="none"}`},
}

// refresh is one query of a panel.
type refresh struct {
	panel int
	took  time.Duration
	err   error
}

// dashboard refreshes the panels, and keeps the results in the order of their arrival.
type dashboard struct {
	mu   sync.Mutex
	done []refresh
}

// run starts a query at each tick until the end, however long the earlier ones take, and then waits for them.
// Each panel visits all frontends.
func (d *dashboard) run(ctx context.Context, frontends []*server, tick time.Duration, end time.Time) {
	var wg sync.WaitGroup
	defer wg.Wait()
	for i, due := 0, time.Now(); due.Before(end) && waitUntil(ctx, due) == nil; i, due = i+1, due.Add(tick) {
		round, panel := i/len(panels), i%len(panels)
		wg.Go(func() { d.refresh(ctx, frontends[(round+panel)%len(frontends)], panel) })
	}
}

func (d *dashboard) refresh(ctx context.Context, s *server, panel int) {
	p, now := panels[panel], time.Now()
	path := fmt.Sprintf("%s&start=%d&end=%d&q=%s", p.path, now.Add(-lookBack).Unix(), now.Unix(), url.QueryEscape(p.query))
	status, body, err := s.get(ctx, path, "application/json")
	r := refresh{panel: panel, took: time.Since(now)}
	if err = complete(status, body, err); err != nil {
		r.err = fmt.Errorf("%s at %s on %s: %w", p.name, now.Format(time.TimeOnly), s.processes[0].id, err)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.done = append(d.done, r)
}

// complete returns an error for a response that failed or is partial.
func complete(status int, body []byte, err error) error {
	if err != nil || status != http.StatusOK {
		return errors.Join(err, fmt.Errorf("status %d: %.300s", status, strings.TrimSpace(string(body))))
	}
	response, err := decode[struct{ Status, Message string }](body)
	if response.Status == "PARTIAL" {
		return fmt.Errorf("partial: %.300s", response.Message)
	}
	return err
}

// since returns the refreshes after the first n.
func (d *dashboard) since(n int) []refresh {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.done[n:])
}

// milliseconds returns a percentile of the refreshes, or 0 if there are none.
func milliseconds(list []refresh, p int) int64 {
	if len(list) == 0 {
		return 0
	}
	times := make([]time.Duration, len(list))
	for i, r := range list {
		times[i] = r.took
	}
	return percentile(times, p)
}
