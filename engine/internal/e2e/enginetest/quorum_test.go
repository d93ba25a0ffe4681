package enginetest

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// TestLostQuorum kills two of three replicas of each path. Exports are refused with
// a reason and may be retried, responses are partial, and both recover with the
// replicas.
func TestLostQuorum(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	c := newClusterWithTimeout(t, "6s")
	var replicas []*node
	for _, zone := range []string{"a", "b", "c"} {
		replicas = append(replicas, c.add("ingester,live-store", "replica-"+zone+"-0", zone))
	}
	front := c.add("distributor,querier,query-frontend", "front", "a")
	whole := func() error {
		return errors.Join(ringComplete(front, "/ingester/ring", 3), ringComplete(front, "/live-store/ring", 3), partitionComplete(front, 3))
	}
	until(t, "the rings are complete", whole)
	front.ready()
	paths := []*traffic{}
	rng := rand.New(rand.NewPCG(1, 2))
	for _, tenant := range []string{byRing, byPartition} {
		tr := newTraffic(t, func() string { return front.addr("otlp-http") }, tenant, "quorum")
		for range 5 {
			if err := tr.send(t.Context(), rng, 3, 5); err != nil {
				t.Fatal(err)
			}
		}
		paths = append(paths, tr)
	}
	replicas[1].kill()
	replicas[2].kill()
	for _, tr := range paths {
		err := tr.send(t.Context(), rng, 1, 5)
		var refused *refusal
		if !errors.As(err, &refused) || refused.code != 503 || refused.retry == "" || !strings.Contains(refused.text, "replica-b-0") || !strings.Contains(refused.text, "ringctl") {
			t.Errorf("%s: an export without a quorum: %v", tr.tenant, err)
		}
		a := api{front.http, tr.tenant}
		if err := a.isWhole(tr.acknowledged()[0]); !errors.Is(err, errPartial) || !strings.Contains(err.Error(), "replica-b-0") {
			t.Errorf("%s: a query without a quorum: %v", tr.tenant, err)
		}
	}
	until(t, "the ring shows who is missing", func() error {
		for _, tr := range paths { // replicas with old heartbeats are not called
			err := tr.send(t.Context(), rng, 1, 5)
			if err == nil || strings.Contains(err.Error(), "connection refused") {
				return fmt.Errorf("%s: %v", tr.tenant, err)
			}
			if !strings.Contains(err.Error(), "503") || !strings.Contains(err.Error(), "ringctl") {
				t.Fatalf("%s: %v", tr.tenant, err)
			}
			a := api{front.http, tr.tenant}
			if err := a.isWhole(tr.acknowledged()[0]); !errors.Is(err, errPartial) {
				t.Fatalf("%s: a query without a quorum: %v", tr.tenant, err)
			}
		}
		return nil
	})
	c.launch(replicas[1])
	c.launch(replicas[2])
	until(t, "the rings are complete again", whole)
	for _, tr := range paths {
		until(t, "exports are taken again", func() error { return tr.send(t.Context(), rng, 3, 5) })
		api{front.http, tr.tenant}.allWhole(t, tr.acknowledged())
	}
}

// TestAZoneOfLeavingIngesters stops all ingesters of a zone, which stay in the ring as LEAVING. Writes and queries continue.
func TestAZoneOfLeavingIngesters(t *testing.T) {
	testsize.OnlyLong(t)
	c := newCluster(t)
	settings, err := os.ReadFile(c.config)
	if err != nil {
		t.Fatal(err)
	}
	settings = bytes.Replace(settings, []byte("lifecycler: {"), []byte("lifecycler: {unregister_on_shutdown: false, "), 1)
	if err := os.WriteFile(c.config, settings, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"b0", "c0", "a0", "a1", "a2"} {
		c.add("ingester", name, name[:1])
	}
	front := c.add("distributor,querier,query-frontend", "front", "a").ready()
	until(t, "the ring is complete", func() error { return ringComplete(front, "/ingester/ring", 5) })
	tr, rng := newTraffic(t, func() string { return front.addr("otlp-http") }, byRing, "zone"), rand.New(rand.NewPCG(1, 2))
	for _, name := range []string{"a0", "a1", "a2"} {
		c.node(name).stop()
		if err := tr.send(t.Context(), rng, 20, 2); err != nil {
			t.Fatalf("after the stop of %s: %v", name, err)
		}
	}
	until(t, "all spans are counted", func() error {
		got, err := api{front.http, byRing}.counts(tr.run)
		if want := tr.batchesNow(); err == nil && !maps.Equal(got, want) {
			err = fmt.Errorf("got %v, want %v", got, want)
		}
		return err
	})
}
