package enginetest

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"strings"
	"testing"

	coltrace "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	otlp "go.opentelemetry.io/proto/otlp/trace/v1"

	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// TestDeactivatedPartition makes one of two partitions INACTIVE and ACTIVE again,
// as rollout tools do. Writes follow, and every span counts once at every step,
// although replicas hold spans of tokens that now belong to others. Traces that
// grow through all steps are evaluated whole, without a block.
func TestDeactivatedPartition(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	c := newCluster(t)
	config, err := os.ReadFile(c.config)
	if err != nil {
		t.Fatal(err)
	}
	calm := strings.ReplaceAll(string(config), "max_block_duration: 3s", "max_block_duration: 1h") + "ring_admin: {downscale_without_credential: true}\n"
	if err := os.WriteFile(c.config, []byte(calm), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"live-store-a-0", "live-store-b-0", "live-store-a-1", "live-store-b-1"} {
		c.add("live-store", name, name[len("live-store-"):len("live-store-a")])
	}
	front := c.add("distributor,querier,query-frontend", "front", "a")
	mover := c.node("live-store-b-1")
	seen := func(want partition.State) func() error {
		return func() error { // an owner that has not heard of the activation refuses spans
			return errors.Join(partitionStates(front, 2, partition.Active, want),
				partitionStates(c.node("live-store-a-1"), 2, partition.Active, want))
		}
	}
	until(t, "both partitions are active", seen(partition.Active))
	front.ready()
	tr := newTraffic(t, func() string { return front.addr("otlp-http") }, byPartition, "partitions")
	a := api{front.http, byPartition}
	rng := rand.New(rand.NewPCG(3, 4))
	before := map[string]float64{}
	for n, step := range []struct {
		method string
		want   partition.State
		takes  bool // partition 1 takes spans
	}{{"", partition.Active, true}, {http.MethodPost, partition.Inactive, false}, {http.MethodDelete, partition.Active, true}, {http.MethodPost, partition.Inactive, false}} {
		if step.method != "" {
			downscale(t, mover, step.method)
		}
		until(t, "the distributor knows", seen(step.want))
		until(t, "writes follow", func() error { // its distributor may hear of it a moment later than its pages
			for range 20 {
				if err := tr.send(t.Context(), rng, 2, 4); err != nil {
					t.Fatal(err)
				}
			}
			var wrong error
			for name, takes := range map[string]bool{"live-store-a-0": true, "live-store-a-1": step.takes} {
				_, text, err := c.node(name).get("/metrics")
				if err != nil {
					return err
				}
				now := value(text, "tempod_recent_spans_total")
				if took := now > before[name]; took != takes {
					wrong = fmt.Errorf("partition 1 is %s: %s took spans: %v", step.want, name, took)
				}
				before[name] = now
			}
			return wrong
		})
		until(t, "every span is counted once", func() error { return a.allCounted(tr) }) // the last owner may still be writing
		a.allWhole(t, tr.acknowledged())
		growTraces(t, tr, a, n+1)
	}
}

// growTraces adds the nth span to the same 30 traces, and checks that a query sees all n spans of each together.
func growTraces(t *testing.T, tr *traffic, a api, n int) {
	t.Helper()
	const traces = 30
	rng := rand.New(rand.NewPCG(5, uint64(n)))
	var spans []*otlp.Span
	for i := range traces {
		s := span(rng, bytes.Repeat([]byte{byte(i + 1)}, 16), nil, 0)
		s.Name = "growing"
		spans = append(spans, s)
	}
	export := []*otlp.ResourceSpans{{ScopeSpans: []*otlp.ScopeSpans{{Spans: spans}}}}
	if err := tr.deliver(t.Context(), &coltrace.ExportTraceServiceRequest{ResourceSpans: export}); err != nil {
		t.Fatal(err)
	}
	until(t, "the growing traces are whole", func() error {
		found, err := a.search(fmt.Sprintf(`{ name = "growing" } | count() = %d`, n))
		if err == nil && len(found.Traces) != traces {
			err = fmt.Errorf("got %d traces with %d spans, want %d", len(found.Traces), n, traces)
		}
		return err
	})
}

// downscale makes the partition of a live-store INACTIVE (POST) or ACTIVE (DELETE).
func downscale(t *testing.T, n *node, method string) {
	t.Helper()
	req, err := http.NewRequest(method, n.http()+"/live-store/prepare-partition-downscale", http.NoBody)
	if err != nil {
		t.Fatal(err)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if body, err := io.ReadAll(resp.Body); err != nil || resp.StatusCode != http.StatusOK {
		t.Fatalf("%s: %s %s (%v)", method, resp.Status, body, err)
	}
}

// partitionStates returns nil if a node sees that many healthy owners of partitions
// in these states, in order of their numbers.
func partitionStates(n *node, owners int, states ...partition.State) error {
	var r ringapi.PartitionPage
	if err := page(n, "/partition-ring", &r); err != nil {
		return err
	}
	if len(r.Partitions) != len(states) {
		return fmt.Errorf("%d partitions, want %d", len(r.Partitions), len(states))
	}
	var all error
	for i, p := range r.Partitions {
		if p.State != int32(states[i]) || p.HealthyOwners != owners {
			all = errors.Join(all, fmt.Errorf("partition %d is %s with %d healthy owners of %v", i, p.StateName, p.HealthyOwners, p.OwnerIDs))
		}
	}
	return all
}
