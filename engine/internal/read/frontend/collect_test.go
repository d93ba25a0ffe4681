package frontend

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/read/frontend/tempopb"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// slowJobs returns a querier with 16 blocks. Job n takes some memory for n seconds, and counts 1 in each of 500 series.
func slowJobs(take func(ctx context.Context) error) *stub {
	s := respond(nil, nil)
	for i := range int64(16) {
		s.blocks = append(s.blocks, Block{ID: fmt.Sprint(i), Start: 100 - 2*i, End: 101 - 2*i, Bytes: 1})
	}
	var started atomic.Int64
	s.run = func(ctx context.Context, _ string, job *query.Job) (*query.Response, error) {
		plan, err := metrics.Prepare(*job.Metrics)
		if err == nil {
			err = take(ctx)
		}
		if err != nil {
			return nil, peer.StatusOf(err)
		}
		select {
		case <-time.After(time.Duration(started.Add(1)) * time.Second):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		r := plan.Empty()
		for i := range int64(500) {
			labels := []eval.Attribute{{Key: "name", Value: trace.IntValue(i)}}
			r.Functions[0].Series = append(r.Functions[0].Series, metrics.PartialSeries{Labels: labels, Counts: []float64{1}})
		}
		return &query.Response{Metrics: r}, nil
	}
	return s
}

// streamCounts runs a streaming query with a limit of 1 MB, and returns its last result.
func streamCounts(t *testing.T, queriers *stub) (last *metricsResult, err error) {
	all := budget.New(0, "")
	f := frontendOf(queriers, Config{Timeout: time.Hour, Memory: budget.Bounds{All: all, Query: 1e6}})
	err = f.serve(t.Context(), "metrics", "", client{}, func(s *session) (err error) {
		req := metrics.Request{Query: "{ } | count_over_time() by (name)", Instant: true}
		last, err = s.queryMetrics(req, timeRange{1, 200}, func(*metricsResult) error { return nil })
		return err
	})
	time.Sleep(time.Minute) // virtual; the jobs of a refused query end after it
	synctest.Wait()         // orders their writes before the reads of the caller
	if all.Used() != 0 {
		t.Errorf("got %d bytes in use after the query, want 0", all.Used())
	}
	return last, err
}

func TestAQueryFitsHoweverItIsDivided(t *testing.T) {
	for _, each := range []int64{10e3, 200e3, 500e3} { // all nine jobs fit at once, some, or only one
		synctest.Test(t, func(t *testing.T) {
			m, err := streamCounts(t, slowJobs(func(ctx context.Context) error { return budget.FromContext(ctx).Take(each) }))
			if err != nil {
				t.Fatalf("jobs of %d bytes: %v", each, err)
			}
			if m.jobs != 9 || m.completedJobs != 9 || len(m.Series) != 500 || m.Series[0].Values[0] != 9 {
				t.Errorf("jobs of %d bytes: got %d of %d jobs and %d series, the first with %v; want 9 of 9, 500 and 9",
					each, m.completedJobs, m.jobs, len(m.Series), m.Series[0].Values)
			}
		})
	}
}

func TestAJobThatIsTooLargeEndsTheQuery(t *testing.T) {
	for name, c := range map[string]struct {
		take func(ctx context.Context) error
		runs int
	}{
		"in this process":    {func(ctx context.Context) error { return budget.FromContext(ctx).Take(2e6) }, 9 + 1},
		"in another process": {func(context.Context) error { return &budget.LimitError{} }, 9},
	} {
		synctest.Test(t, func(t *testing.T) {
			queriers := slowJobs(c.take)
			if _, err := streamCounts(t, queriers); codeOf(err) != codes.ResourceExhausted || len(queriers.started) != c.runs {
				t.Errorf("%s: got %v after %d jobs, want a refusal after %d", name, err, len(queriers.started), c.runs)
			}
		})
	}
}

// Each pass of compare() takes more than half of the memory, and leaves a result of nearly a third.
func TestPassesOfCompareReturnTheirMemory(t *testing.T) {
	passes := 0
	queriers := respond(nil, nil)
	queriers.run = func(ctx context.Context, _ string, job *query.Job) (*query.Response, error) {
		plan, err := metrics.Prepare(*job.Metrics)
		if err != nil {
			return nil, err
		}
		r := plan.Empty()
		if passes++; passes < 3 {
			values := &metrics.Tally{Side: "baseline", Attr: "span.user"}
			for i := range uint64(15_000) {
				values.Fingerprints, values.Counts = append(values.Fingerprints, i), append(values.Counts, 1)
			}
			r.Functions[0].Tallies, r.Functions[0].TallyAbove = []*metrics.Tally{values}, 64
		}
		return &query.Response{Metrics: r}, peer.StatusOf(budget.FromContext(ctx).Take(600e3))
	}
	f := frontendOf(queriers, Config{Memory: budget.Bounds{Query: 1e6}})
	err := f.serve(t.Context(), "metrics", "", client{}, func(s *session) error {
		req := metrics.Request{Query: "{ } | compare({ status = error })", Step: 10e9}
		_, err := s.queryMetrics(req, timeRange{querytest.Epoch, querytest.Epoch + 60e9}, nil)
		return err
	})
	if err != nil || passes != 3 {
		t.Errorf("got %v after %d passes, want a result after 3", err, passes)
	}
}

func TestSlowPartialResultsAreRare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, partials := frontendOf(slowJobs(func(context.Context) error { return nil }), Config{}), 0
		err := f.serve(t.Context(), "metrics", "", client{}, func(s *session) error {
			_, err := s.queryMetrics(metrics.Request{Query: "{ } | rate()", Instant: true}, timeRange{1, 200},
				func(*metricsResult) error { partials++; time.Sleep(time.Second); return nil })
			return err
		})
		if err != nil || partials > 2 {
			t.Errorf("got %v and %d partial results of 1s in 9s, want at most 2", err, partials)
		}
	})
}

func TestInstantResultIsOneMessageOrRefused(t *testing.T) {
	label := []eval.Attribute{{Key: "span.sql", Value: trace.StringValue(make([]byte, 1<<10))}}
	for series, fits := range map[int]bool{3000: true, 5000: false} {
		m := &metricsResult{result: &result{Response: &query.Response{}}, SeriesSet: &metrics.SeriesSet{Step: 1e9}}
		m.Series = slices.Repeat([]metrics.Series{{Labels: label, Values: []float64{1}}}, series)
		var sent []int
		err := m.sendInstant(func(r *tempopb.QueryInstantResponse) error {
			sent = append(sent, len(r.GetSeries()))
			return nil
		})
		if fits && (err != nil || !slices.Equal(sent, []int{series})) {
			t.Errorf("got messages with %v series and the error %v, want one with %d", sent, err, series)
		}
		if !fits && (sent != nil || err == nil || !strings.Contains(err.Error(), "5000 series in 5.0 MiB")) {
			t.Errorf("got messages with %v series and the error %v, want only an error with the size", sent, err)
		}
	}
}

func TestLargeRangesAreSentInPackets(t *testing.T) {
	m := &metricsResult{result: &result{Response: &query.Response{}}, SeriesSet: &metrics.SeriesSet{Step: 1e9}}
	for i := range 3000 {
		m.Series = append(m.Series, metrics.Series{Values: slices.Repeat([]float64{float64(i + 1)}, 100)})
	}
	messages, next := 0, 1.0
	err := m.sendRange(func(r *tempopb.QueryRangeResponse) error {
		messages++
		if proto.Size(r) > maxPacket+100 {
			t.Errorf("got a message of %d bytes, want about %d at most", proto.Size(r), maxPacket)
		}
		for _, series := range r.GetSeries() {
			if got := series.GetSamples(); len(got) != 100 || got[0].GetValue() != next {
				t.Fatalf("got %v, want 100 samples of %v", got, next)
			}
			next++
		}
		return nil
	})
	if err != nil || messages != 5 || next != 3001 {
		t.Errorf("got %v series in %d messages, and %v, want 3000 in 5", next-1, messages, err)
	}
}
