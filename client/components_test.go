package client_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
)

// startWithFrontend starts a Tempo whose query-frontend is no gossip node. address returns the setting of its querier.
func startWithFrontend(t *testing.T, address func(frontend string) string) *tempoCluster {
	t.Helper()
	const rings = "ingester: {lifecycler: {id: NAME, ring: {replication_factor: 3, zone_awareness_enabled: false, " +
		"heartbeat_timeout: 7m}}}"
	c := startTempo(t, rings, "distributor-0", "querier-0", "ingester-0", "ingester-1", "ingester-2")
	c.register(t, ingester, "ingester", 3)
	c.serve(t, "query-frontend-0", rings)
	page, _ := c.pages.Load("querier-0/status/config")
	c.pages.Store("querier-0/status/config", fmt.Sprintf("%s\nquerier:\n  frontend_worker:\n    frontend_address: %s\n",
		page, address(c.addr("query-frontend-0").String())))
	return c
}

func checkHeadline(t *testing.T, c *client.Client, want string) {
	t.Helper()
	s, err := c.Snapshot(t.Context())
	must(t, err)
	if got := model.HeadlineOf(s).String(); got != want {
		t.Errorf("got the headline %q, want %q", got, want)
	}
}

const allWorks = "OK  writes and queries should work, but cannot lose any distributor, querier or query-frontend"

func TestFrontendIsFoundByItsAddress(t *testing.T) {
	t.Parallel()
	cluster := startWithFrontend(t, func(frontend string) string { return frontend })
	c, frontend := dial(t, cluster.config()), "query-frontend@"+cluster.addr("query-frontend-0").String()
	checkHeadline(t, c, allWorks)
	checkStop(t, c, "no other query-frontend is ready", frontend)
	checkStop(t, c, "no other querier is ready", "querier-0")
	checkStop(t, c, "yes", "ingester-0")

	const queries = "# TYPE tempo_request_duration_seconds histogram\ntempo_request_duration_seconds_count"
	cluster.pages.Store("query-frontend-0/metrics",
		counting{new(atomic.Int64), queries + `{route="api_search",status_code="500"} N` + "\n"})
	checkHeadline(t, dial(t, cluster.config()),
		"CRITICAL  "+frontend+" reports errors (status_code 500); writes should work, queries fail")

	cluster.servers["query-frontend-0"].Close()
	checkHeadline(t, c, "CRITICAL  "+frontend+" is down; writes should work, queries fail")
}

func TestUnseenFrontendIsNamed(t *testing.T) {
	t.Parallel()
	cluster := startWithFrontend(t, func(string) string { return "only-in-the-cluster.invalid:9095" })
	checkHeadline(t, dial(t, cluster.config()),
		"OK  writes and queries should work, but cannot lose any distributor or querier; no query-frontend is visible")
}

// slowHost lets the requests to a host hang until a number of them have timed out.
type slowHost struct {
	host     string
	timeouts *atomic.Int64
}

func (s slowHost) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Host != s.host || r.URL.Path != "/ready" || s.timeouts.Load() == 0 {
		return http.DefaultTransport.RoundTrip(r)
	}
	<-r.Context().Done()
	if errors.Is(r.Context().Err(), context.DeadlineExceeded) { // others were searches for another process
		s.timeouts.Add(-1)
	}
	return nil, r.Context().Err()
}

func TestOneTimeoutIsNoAlarm(t *testing.T) {
	t.Parallel()
	cluster := startWithFrontend(t, func(frontend string) string { return frontend })
	slow := slowHost{cluster.addr("query-frontend-0").String(), new(atomic.Int64)}
	for timeouts, want := range map[int64]string{
		1: allWorks,
		2: "CRITICAL  query-frontend@" + slow.host + " is down; writes should work, queries fail",
	} {
		slow.timeouts.Store(timeouts)
		cfg := cluster.config()
		cfg.HTTPClient = &http.Client{Transport: slow}
		checkHeadline(t, dial(t, cfg), want)
		if left := slow.timeouts.Load(); left != 0 {
			t.Errorf("got %d timeouts, want %d", timeouts-left, timeouts)
		}
	}
}

// podsOf is a platform on which the query-frontend has an address of its own.
type podsOf struct {
	cluster *tempoCluster
	status  string
}

const frontendIP = "192.0.2.1" // only Dial below ever sees it

func (podsOf) Name() string                              { return "test" }
func (p podsOf) Seeds(context.Context) ([]string, error) { return p.cluster.Seeds()[:1], nil }

func (podsOf) Log(context.Context, string, int, bool) ([]string, error) { return nil, nil }

func (p podsOf) Dial(ctx context.Context, addr string) (net.Conn, error) {
	_, port, _ := net.SplitHostPort(addr)
	if strings.HasPrefix(addr, frontendIP) && p.status != "Running" {
		return nil, net.ErrClosed
	}
	return new(net.Dialer).DialContext(ctx, "tcp", net.JoinHostPort("127.0.0.1", port))
}

func (p podsOf) Pods() []model.Pod {
	port := p.cluster.addr("query-frontend-0").Port
	return []model.Pod{
		{Name: "querier-0", IP: "127.0.0.1", Status: "Running", Component: "querier", Release: "ours"},
		{Name: "front-7d9", IP: frontendIP, Status: p.status, Component: "query-frontend", Release: "ours", HTTPPort: port},
		{Name: "theirs", Status: "Pending", Component: "query-frontend", Release: "another", HTTPPort: port},
	}
}

func TestFrontendIsFoundByItsPod(t *testing.T) {
	t.Parallel()
	cluster := startWithFrontend(t, func(string) string { return "only-in-the-cluster.invalid:9095" })
	for status, want := range map[string]string{
		"Running":          allWorks,
		"CrashLoopBackOff": "CRITICAL  front-7d9 is down; writes should work, queries fail",
	} {
		cfg := cluster.config()
		cfg.Platform = podsOf{cluster, status}
		checkHeadline(t, dial(t, cfg), want)
	}
}
