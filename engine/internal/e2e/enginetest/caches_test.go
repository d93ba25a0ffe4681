package enginetest

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// storedTraffic is an S3 bucket with one block, which no replica has.
type storedTraffic struct {
	*traffic
	endpoint   string
	blockReads atomic.Int64 // requests for Parquet files
	// fault may respond to such a request instead of the store; n counts them from 1.
	fault atomic.Pointer[func(n int64, w http.ResponseWriter, r *http.Request) bool]
}

func newStoredTraffic(t *testing.T) *storedTraffic {
	s, backend := new(storedTraffic), s3mem.New()
	if err := backend.CreateBucket("traces"); err != nil {
		t.Fatal(err)
	}
	store := gofakes3.New(backend, gofakes3.WithLogger(gofakes3.DiscardLog())).Server()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet && strings.HasSuffix(r.URL.Path, ".parquet") {
			if n, fault := s.blockReads.Add(1), s.fault.Load(); fault != nil && (*fault)(n, w, r) {
				return
			}
		}
		store.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	s.endpoint = server.Listener.Addr().String()
	writer := s.start(t, "", "ingester: {flush_all_on_shutdown: true}")
	s.traffic = newTraffic(t, func() string { return writer.addr("otlp-http") }, "", "stored")
	if err := s.send(t.Context(), rand.New(rand.NewPCG(1, 2)), 5, 5); err != nil {
		t.Fatal(err)
	}
	writer.stop()
	return s
}

// start starts a process with an empty data directory, and further keys of storage.trace and of the file.
func (s *storedTraffic) start(t *testing.T, storage, other string) *node {
	n := single(t, t.TempDir(), fmt.Sprintf(`
storage:
  trace:
    backend: s3
    s3: {endpoint: %s, bucket: traces, access_key: k, secret_key: s, region: us-east-1, insecure: true, forcepathstyle: true}
    %s
%s
`, s.endpoint, storage, other))
	n.launch()
	return n.ready()
}

// query checks the results of a search and of lookups, and returns the requests for the block that they took.
func (s *storedTraffic) query(t *testing.T, n *node) int64 {
	t.Helper()
	a, before := api{base: n.http}, s.blockReads.Load()
	if err := a.allFound("stored", s.acknowledged(), 1); err != nil {
		t.Error(err)
	}
	a.allWhole(t, s.acknowledged())
	return s.blockReads.Load() - before
}

func wantMetric(n *node, pattern string) error {
	if _, text, err := n.get("/metrics"); err != nil || !regexp.MustCompile("(?m)^"+pattern).MatchString(text) {
		return fmt.Errorf("no metric matches %s (error %v)", pattern, err)
	}
	return nil
}

func TestLostAndRefusedRequestsChangeNoResult(t *testing.T) {
	t.Parallel()
	s := newStoredTraffic(t)
	s.fault.Store(new(func(n int64, w http.ResponseWriter, r *http.Request) bool {
		switch n {
		case 1:
			<-r.Context().Done()
		case 3, 4:
			w.WriteHeader(http.StatusServiceUnavailable)
		default:
			return false
		}
		return true
	}))
	n := s.start(t, "", "query_frontend: {log_queries_longer_than: 1ns}")
	s.query(t, n)
	for _, pattern := range []string{
		`tempodb_backend_hedged_roundtrips_total [1-9]`,
		`tempodb_backend_request_duration_seconds_count{operation="LIST",status_code="200"} [1-9]`,
		`tempod_backend_bytes_total{operation="GET"} [1-9]`,
	} {
		if err := wantMetric(n, pattern); err != nil {
			t.Error(err)
		}
	}
	n.stop()
	if want := `"slow query" op=search .* storage_requests=[1-9]`; !regexp.MustCompile(want).MatchString(n.logText()) {
		t.Errorf("log:\n%s\nwant %s", n.logText(), want)
	}
}

func TestDiskCacheSurvivesRestart(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	s, settings := newStoredTraffic(t), fmt.Sprintf("disk_cache: {max_bytes: 10000000, path: %q}", t.TempDir())
	for _, wantReads := range []bool{true, false} {
		n := s.start(t, settings, "")
		if reads := s.query(t, n); (reads > 0) != wantReads {
			t.Errorf("%d requests for the block; want some: %t", reads, wantReads)
		}
		n.stop()
	}
}

const allRoles = "cache: {caches: [{roles: [parquet-footer, bloom, parquet-page, frontend-search], %s}]}"

func TestCacheThatIsNoCacheChangesNoResult(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	s := newStoredTraffic(t)
	for _, server := range []string{"memcached: {addresses: %q}", "redis: {endpoint: %q}"} {
		n := s.start(t, "", fmt.Sprintf(allRoles, fmt.Sprintf(server, s.endpoint))) // it speaks HTTP
		s.query(t, n)
		if err := wantMetric(n, `tempod_remote_cache_requests_total{result="failed".* [1-9]`); err != nil {
			t.Error(err)
		}
		n.stop()
	}
}

func TestMemcached(t *testing.T) {
	testSharedCache(t, "RINGCTL_TEST_MEMCACHED", "memcached: {addresses: %q, timeout: 10s}")
}

func TestRedis(t *testing.T) {
	testSharedCache(t, "RINGCTL_TEST_REDIS", "redis: {endpoint: %q, timeout: 10s}")
}

func testSharedCache(t *testing.T, variable, server string) {
	if os.Getenv(variable) == "" {
		t.Skipf("set %s to the address of a server", variable)
	}
	s := newStoredTraffic(t)
	for _, roles := range []string{"frontend-search", "parquet-footer, parquet-page"} {
		settings := fmt.Sprintf("cache: {caches: [{roles: [%s], %s}]}", roles, fmt.Sprintf(server, os.Getenv(variable)))
		until(t, "a new process searches with "+roles+" alone", func() error { // writes to the cache are in the background
			n, before := s.start(t, "", settings), s.blockReads.Load()
			defer n.stop()
			if err := (api{base: n.http}).allFound("stored", s.acknowledged(), 1); err != nil {
				t.Fatal(err)
			}
			if reads := s.blockReads.Load() - before; reads > 0 {
				return fmt.Errorf("%d requests for the block, want none", reads)
			}
			return nil
		})
	}
}
