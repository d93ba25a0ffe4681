//go:build linux

package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	tracev1 "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/bench/gen"
)

// verify looks up n traces by id and counts those that are complete.
func (s *server) verify(ctx context.Context, ids []gen.TraceSize, n int) (complete int, err error) {
	for i := range n {
		id := ids[i*len(ids)/n]
		spans, err := s.lookup(ctx, id.ID)
		if err != nil {
			return 0, err
		}
		if spans == id.Spans {
			complete++
		}
	}
	return complete, nil
}

// lookup counts the distinct spans of a trace.
func (s *server) lookup(ctx context.Context, id string) (int, error) {
	status, body, err := s.get(ctx, "/api/v2/traces/"+id, "application/protobuf")
	if err != nil || status == http.StatusNotFound {
		return 0, err
	}
	if status != http.StatusOK {
		return 0, fmt.Errorf("trace %s: status %d: %s", id, status, body)
	}
	num, typ, n := protowire.ConsumeTag(body)
	inner, m := protowire.ConsumeBytes(body[max(n, 0):])
	if num != 1 || typ != protowire.BytesType || m < 0 {
		return 0, fmt.Errorf("trace %s: the response has no trace", id)
	}
	var data tracev1.TracesData
	if err := proto.Unmarshal(inner, &data); err != nil {
		return 0, err
	}
	seen := map[string]bool{}
	for _, r := range data.ResourceSpans {
		for _, sc := range r.ScopeSpans {
			for _, span := range sc.Spans {
				seen[string(span.SpanId)] = true
			}
		}
	}
	return len(seen), nil
}

// query is a row of the table.
type query struct {
	name  string
	path  string
	limit time.Duration // 0: none
	want  int64         // expected number of results; -1: at least one
	count func(body []byte) (int, error)
}

// result is the measured result of a query.
type result struct {
	query
	cold, first time.Duration // as the first query of a process, and after the queries before it
	median, cpu time.Duration // when it is repeated
	count       int
}

// verdict reports whether the number of results is correct.
func (a *result) verdict() string {
	if a.want >= 0 && int64(a.count) != a.want {
		return fmt.Sprintf("wrong: %d expected", a.want)
	}
	return "right"
}

// everything is a limit above the size of any result.
const everything = 200_000

// queries returns the rows of the table.
func queries(truth *gen.Truth, base time.Time) []query {
	from, to := base.Unix()-1, base.Add(gen.Window+10*time.Minute).Unix()
	at := fmt.Sprintf("&start=%d&end=%d", from, to)
	var out []query
	add := func(name, path string, limit float64, want int64, count func([]byte) (int, error)) {
		out = append(out, query{name, path, time.Duration(limit * float64(time.Millisecond)), want, count})
	}
	search := func(name, q string, results int, limit float64, want int64) {
		add(name, fmt.Sprintf("/api/search?q=%s&limit=%d%s", url.QueryEscape(q), results, at), limit, want, countTraces)
	}
	metrics := func(name, q string, limit float64) {
		add(name, fmt.Sprintf("/api/metrics/query_range?q=%s&step=15s%s", url.QueryEscape(q), at), limit, -1, countSeries)
	}
	user := truth.Users[len(truth.Users)/2]
	add("trace_by_id", "/api/v2/traces/"+truth.IDs[len(truth.IDs)/3].ID, 2, -1, countBytes)
	add("trace_by_id_missing", "/api/v2/traces/0123456789abcdef0123456789abcdef", 0.5, 0, func([]byte) (int, error) { return 0, nil })
	search("service_20", `{resource.service.name="cart"}`, 20, 1.5, -1)
	search("status_500_20", `{span.http.status_code=500}`, 20, 1.5, min(20, truth.Status500))
	search("status_500_all", `{span.http.status_code=500}`, everything, 25, truth.Status500)
	search("user_id_needle", fmt.Sprintf(`{span.user.id=%q}`, user.ID), 20, 2, int64(min(user.Traces, 20)))
	search("user_id_miss", `{span.user.id="user-missing"}`, 20, 1, 0)
	search("regex_url_all", `{span.http.url=~".*/orders/12[0-9]+.*"}`, everything, 12, truth.Orders12)
	search("and3", `{resource.service.name="payment" && span.http.status_code=500 && duration>100ms}`, 20, 4, -1)
	search("structural_desc_all", `{resource.service.name="frontend"} >> {span.http.status_code=500}`, everything, 50, truth.FrontendTo500)
	search("structural_rare", `{resource.service.name="frontend" && duration>1s} >> {span.db.system="postgresql" && status=error}`, 20, 25, -1)
	search("count_gt5_all", `{resource.service.name="cart"} | count()>5`, everything, 25, truth.CartOver5)
	add("tags", "/api/v2/search/tags?"+at[1:], 3, -1, countTags)
	add("tag_values_filtered", "/api/v2/search/tag/name/values?q="+url.QueryEscape(`{resource.service.name="checkout"}`)+at, 1, -1, countValues)
	metrics("m_rate_by_service", `{} | rate() by (resource.service.name)`, 5)
	metrics("m_quantile99", `{} | quantile_over_time(duration,.99)`, 10)
	return out
}

func countBytes(b []byte) (int, error) { return len(b), nil }

func decode[T any](b []byte) (v T, err error) {
	if err = json.Unmarshal(b, &v); err != nil {
		err = fmt.Errorf("%w in %.200s", err, b)
	}
	return v, err
}

func countTraces(b []byte) (int, error) {
	v, err := decode[struct{ Traces []json.RawMessage }](b)
	return len(v.Traces), err
}

func countSeries(b []byte) (int, error) {
	v, err := decode[struct{ Series []json.RawMessage }](b)
	return len(v.Series), err
}

func countValues(b []byte) (int, error) {
	v, err := decode[struct{ TagValues []json.RawMessage }](b)
	return len(v.TagValues), err
}

func countTags(b []byte) (n int, err error) {
	v, err := decode[struct{ Scopes []struct{ Tags []string } }](b)
	for _, s := range v.Scopes {
		n += len(s.Tags)
	}
	return n, err
}

// warmUp is the number of runs before the measured ones.
const warmUp = 3

// measure runs every query.
func (s *server) measure(ctx context.Context, c config, truth *gen.Truth, base time.Time) ([]result, error) {
	var out []result
	for _, q := range queries(truth, base) {
		r, err := s.measureOne(ctx, c, q)
		if err != nil {
			return nil, err
		}
		out = append(out, r)
	}
	return out, nil
}

// measureOne repeats a query. The CPU time is the mean of its runs.
func (s *server) measureOne(ctx context.Context, c config, q query) (r result, err error) {
	r.query = q
	times := make([]time.Duration, 0, c.runs)
	var before time.Duration
	for i := range warmUp + c.runs {
		if i == warmUp {
			if before, err = s.cpu(); err != nil {
				return r, err
			}
		}
		took, err := s.run(ctx, &r)
		if err != nil {
			return r, err
		}
		r.first = cmp.Or(r.first, took)
		if i >= warmUp {
			times = append(times, took)
		}
	}
	used, err := s.cpuSince(before)
	slices.Sort(times)
	r.median = times[len(times)/2]
	r.cpu = used / time.Duration(c.runs)
	return r, err
}

// run runs a query once and counts its results.
func (s *server) run(ctx context.Context, r *result) (time.Duration, error) {
	began := time.Now()
	status, body, err := s.get(ctx, r.path, "")
	took := time.Since(began)
	if err != nil || status != http.StatusOK && status != http.StatusNotFound {
		return 0, fmt.Errorf("%s: status %d: %s: %w", r.name, status, body, err)
	}
	if r.count, err = r.query.count(body); err != nil {
		return 0, fmt.Errorf("%s: %w", r.name, err)
	}
	return took, nil
}

// measureCold restarts the server before each run of the searches with limit 20, and keeps the median of three.
func (s *server) measureCold(ctx context.Context, c config, results []result) (err error) {
	for i := range results {
		if !strings.HasSuffix(results[i].name, "_20") {
			continue
		}
		var times [3]time.Duration
		for k := range times {
			if err = errors.Join(s.stop(), s.start(ctx, c)); err != nil {
				return err
			}
			if times[k], err = s.run(ctx, &results[i]); err != nil {
				return err
			}
		}
		slices.Sort(times[:])
		results[i].cold = times[1]
	}
	return nil
}
