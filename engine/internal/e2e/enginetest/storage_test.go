package enginetest

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// While object storage hangs, queries return recent data and say what is missing. Afterwards they are complete again.
func TestHangingObjectStorage(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	backend := s3mem.New()
	if err := backend.CreateBucket("traces"); err != nil {
		t.Fatal(err)
	}
	var hangs, uploaded atomic.Bool
	resume := make(chan struct{})
	store := gofakes3.New(backend, gofakes3.WithLogger(gofakes3.DiscardLog())).Server()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if hangs.Load() {
			select {
			case <-r.Context().Done():
				return
			case <-resume:
			}
		}
		store.ServeHTTP(w, r)
		if r.Method == http.MethodPut && strings.HasSuffix(r.URL.Path, "/meta.tempod.json") {
			uploaded.Store(true)
		}
	}))
	defer server.Close()
	dir := t.TempDir()
	n := single(t, dir, fmt.Sprintf(`
ingester: {max_block_duration: 1s, trace_idle_period: 200ms, complete_block_timeout: 1s}
storage:
  trace:
    backend: s3
    blocklist_poll: 1s
    s3: {endpoint: %s, bucket: traces, access_key: k, secret_key: s, region: us-east-1, insecure: true, forcepathstyle: true}
`, strings.TrimPrefix(server.URL, "http://")))
	n.launch()
	n.ready()
	random := rand.New(rand.NewPCG(3, 4))
	old := newTraffic(t, func() string { return n.addr("otlp-http") }, "", "old")
	if err := old.send(t.Context(), random, 5, 5); err != nil {
		t.Fatal(err)
	}
	until(t, "the spans are in a block in object storage", func() error {
		if !uploaded.Load() {
			return errors.New("no block")
		}
		return nil
	})
	recent := newTraffic(t, func() string { return n.addr("otlp-http") }, "", "recent")
	// The process must neither have the block open nor on its disk. After a kill, that disk would count as lost.
	n.stop()
	if err := os.RemoveAll(filepath.Join(dir, "wal")); err != nil {
		t.Fatal(err)
	}
	n.launch()
	n.ready()
	a := api{base: n.http}
	hangs.Store(true)
	if err := recent.send(t.Context(), random, 5, 5); err != nil {
		t.Fatal(err)
	}
	for range 3 {
		began := time.Now()
		_, err := a.search("{ }")
		if !errors.Is(err, errPartial) || !strings.Contains(err.Error(), "object storage does not respond") {
			t.Errorf("search: %v", err)
		}
		for _, s := range recent.acknowledged() {
			if _, err := a.trace(s.id); !errors.Is(err, errPartial) {
				t.Errorf("trace: %v", err)
			}
		}
		t.Logf("recent data after %s", time.Since(began))
	}
	hangs.Store(false)
	close(resume)
	until(t, "queries are complete again", func() error { return a.allFound("old", old.acknowledged(), 1) })
	old.check(n.http)
	recent.check(n.http)
}
