package frontend

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/search"
)

func TestEachBlockMeetsOneQuerier(t *testing.T) {
	for count := 1; count <= 5; count++ {
		queriers, met := []string{"a", "b", "c", "d", "e"}[:count], map[string]string{}
		var blocks []Block
		for n := range 60 {
			blocks = append(blocks, Block{ID: fmt.Sprint(n), Bytes: int64(n*n*7919%1000) << (n % 5)})
			s := &session{f: frontendOf(&stub{blocks: blocks}, Config{})}
			p := s.plan(query.Request{}, timeRange{}, queriers, lateness{})
			planned := map[string]bool{}
			for i, job := range p.jobs {
				if job.Recent != (i == 0) || (len(job.ExcludedBlocks) > 0) != job.Recent || len(job.Blocks) == 0 {
					t.Fatalf("job %d is %+v; want blocks in each job, and the replicas in the first", i, job)
				}
				for _, id := range job.Blocks {
					got := p.querierOf(i, queriers)
					if want, ok := met[id]; planned[id] || ok && got != want {
						t.Fatalf("block %s goes to %s (again: %t), want it to go to %s once", id, got, planned[id], want)
					}
					met[id], planned[id] = got, true
				}
			}
			if most := count * jobsPerQuerier; len(planned) != len(blocks) || len(p.jobs) > most {
				t.Fatalf("%d blocks in %d jobs, want %d in at most %d", len(planned), len(p.jobs), len(blocks), most)
			}
		}
	}
}

func TestBusyQuerierIsRelieved(t *testing.T) {
	var load querierLoad
	for range maxLead + 10 {
		load.acquire([]string{"a", "b"}, "b")
	}
	if load.jobs["a"] != 5 {
		t.Errorf("jobs %v, want 5 on a", load.jobs)
	}
}

func TestCachedJobsSurviveAMovingRange(t *testing.T) {
	const hour = int64(time.Hour)
	blocks := []Block{{ID: "edge", Start: 30 * hour, End: 31 * hour}, {ID: "inner", Start: 29 * hour, End: 30 * hour}}
	s := &session{f: frontendOf(&stub{blocks: blocks}, Config{CachedJobs: true})}
	w, got := timeRange{hour, 30*hour + 1}, ""
	req := query.Request{Search: &search.Request{Query: "{}", Start: w.start, End: w.end}}
	for _, job := range s.plan(req, w, []string{"a"}, lateness{}).jobs {
		got += fmt.Sprint(job.Blocks, job.Search.End != 0, "; ")
	}
	if want := "[] true; [edge] true; [inner] false; "; got != want {
		t.Errorf("jobs and whether they have a range: %q, want %q", got, want)
	}
}

// probed is a set of queriers, of which some seem to hang and some cannot be reached. It lists the calls.
type probed struct {
	suspect, down string // one letter for each querier
	calls         string
}

func (p *probed) RunJob(ctx context.Context, addr string, _ *query.Job) (*query.Response, error) {
	p.calls += addr
	if notify := peer.SuspicionOf(ctx); notify != nil && strings.Contains(p.suspect, addr) {
		notify(true)
	}
	if strings.Contains(p.down, addr) {
		return nil, status.Error(codes.Unavailable, "connection refused")
	}
	return &query.Response{}, ctx.Err()
}

func TestAJobLeavesOneQuerierThatSeemsToHang(t *testing.T) {
	for want, p := range map[string]*probed{
		"a":    {},
		"ab":   {suspect: "abc"}, // in an overload, it must not go on to all of them
		"abc":  {suspect: "a", down: "b"},
		"abca": {suspect: "a", down: "bc"},
	} {
		f := &Frontend{runner: p}
		if _, err := f.runJob(t.Context(), []string{"a", "b", "c"}, "a", &query.Job{}); err != nil || p.calls != want {
			t.Errorf("%+v: got %v, want a result after the calls %s", p, err, want)
		}
	}
}

func TestARefusalHasATimeToRetry(t *testing.T) {
	w := httptest.NewRecorder()
	new(Frontend).writeError(w, status.Error(codes.Aborted, "too busy"))
	if got := w.Header().Get("Retry-After"); w.Code != http.StatusTooManyRequests || got != "2" {
		t.Errorf("got status %d with Retry-After %q, want 429 and 2", w.Code, got)
	}
}
