package enginetest

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// The first process of a cluster with replication factor 3 refuses spans, and /ready reports that until a second one joins.
func TestReadinessWithoutReplicas(t *testing.T) {
	for apiServer, want := range map[string]int{"": http.StatusServiceUnavailable, "10.0.0.1": http.StatusOK} {
		t.Run("kubernetes="+apiServer, func(t *testing.T) {
			t.Setenv("KUBERNETES_SERVICE_HOST", apiServer)
			c := newCluster(t)
			first := c.add("all", "tempod-0", "a")
			awaitResponse := func(want int, refuses bool) {
				until(t, "the response of /ready", func() error {
					code, body, err := first.get("/ready")
					if err == nil && (code != want || strings.Contains(body, "spans are refused") != refuses) {
						err = fmt.Errorf("%d %s", code, body)
					}
					return err
				})
			}
			until(t, "the first ingester", func() error { return ringComplete(first, "/ingester/ring", 1) })
			awaitResponse(want, true)
			tr, rng := newTraffic(t, func() string { return first.addr("otlp-http") }, byRing, "ready"), rand.New(rand.NewPCG(1, 2))
			if tr.send(t.Context(), rng, 1, 1) == nil {
				t.Fatal("a single copy was acknowledged")
			}
			c.add("all", "tempod-1", "b").ready()
			awaitResponse(http.StatusOK, false)
			if err := tr.send(t.Context(), rng, 20, 1); err != nil {
				t.Fatal(err)
			}
		})
	}
}

// TestANewDistributorAcceptsItsFirstExport writes as soon as a distributor has printed its addresses.
func TestANewDistributorAcceptsItsFirstExport(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	for _, zone := range []string{"a", "b", "c"} {
		c.add("ingester", "ingester-"+zone, zone)
	}
	for _, n := range c.nodes {
		until(t, "the ring is complete", func() error { return ringComplete(n, "/ingester/ring", 3) })
	}
	d := c.add("distributor,querier", "distributor", "a")
	tr := newTraffic(t, func() string { return d.addr("otlp-http") }, byRing, "first")
	if err := tr.send(t.Context(), rand.New(rand.NewPCG(1, 2)), 20, 1); err != nil {
		t.Fatal(err)
	}
	if log := d.logText(); strings.Contains(log, "spans are refused") {
		t.Errorf("got this log, want no refusal:\n%s", log)
	}
}

// TestAQuerierWithoutItsClusterIsPartial starts a querier whose only seed has ended.
func TestAQuerierWithoutItsClusterIsPartial(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.add("ingester", "ingester-a", "a").kill()
	q := c.add("querier,query-frontend", "querier", "a").ready()
	until(t, "a search is refused as partial", func() error {
		req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, q.http()+"/api/search?q=%7B%7D", nil)
		if err != nil {
			return err
		}
		req.Header.Set("X-Scope-OrgID", byRing)
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		if body, _ := io.ReadAll(resp.Body); !strings.Contains(string(body), "reaches no other node") {
			return fmt.Errorf("%d %s", resp.StatusCode, body)
		}
		return nil
	})
}

// A process with target all removes its partition at shutdown, unless a tenant writes to partitions.
func TestScaleDownOfTargetAll(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	for path, want := range map[string]int{"replicated": 1, "partitions": 2} {
		t.Run(path, func(t *testing.T) {
			c := newCluster(t)
			overrides := "overrides: {team: {ingestion: {write_path: " + path + "}}}"
			if err := os.WriteFile(filepath.Join(c.dir, "overrides.yaml"), []byte(overrides), 0o600); err != nil {
				t.Fatal(err)
			}
			first, second := c.add("all", "tempod-0", "a"), c.add("all", "tempod-1", "b")
			until(t, "two partitions", func() error { return partitionStates(first, 1, partition.Active, partition.Active) })
			second.stop()
			until(t, "the rings after the shutdown", func() error {
				var r ringapi.PartitionPage
				err := errors.Join(ringComplete(first, "/live-store/ring", 1), page(first, "/partition-ring", &r))
				if err == nil && len(r.Partitions) != want {
					err = fmt.Errorf("%d partitions, want %d", len(r.Partitions), want)
				}
				return err
			})
		})
	}
}
