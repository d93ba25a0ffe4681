package client_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// TestDrainWaitsForBlockBuilders drains a partition whose spans are in Kafka. A server that does not know the topic is skipped.
func TestDrainWaitsForBlockBuilders(t *testing.T) {
	cluster, c := drained(t)
	if l, err := c.SpanLog(t.Context(), &model.Snapshot{}); l != nil || err != nil {
		t.Errorf("without block-builders: %+v, %v", l, err)
	}
	var unbuilt atomic.Int64
	unbuilt.Store(3)
	builder := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != ringapi.PathSpanLog() {
			t.Errorf("path %s", r.URL.Path)
		}
		must(t, json.NewEncoder(w).Encode(ringapi.SpanLog{Topic: "spans", Partitions: []ringapi.LogPartition{
			{ID: 0, Consumers: []ringapi.LogConsumer{{Group: ringapi.BuilderGroup, Lag: 100}}},
			{ID: 1, Consumers: []ringapi.LogConsumer{{Group: "live-store\x1b[2J", Lag: 50}, {Group: ringapi.BuilderGroup, Lag: unbuilt.Load()}}},
			{ID: 7, Consumers: []ringapi.LogConsumer{{Group: ringapi.BuilderGroup}}}, // 7 and 8 are not in the ring
			{ID: 8, Consumers: []ringapi.LogConsumer{{Group: ringapi.BuilderGroup, Lag: 1}}},
		}}))
	}))
	defer builder.Close()
	other := httptest.NewServer(http.NotFoundHandler())
	defer other.Close()
	must(t, cluster.Put("collectors/block-builder", clienttest.Ring("block-builder", 1, 1, time.Now())))
	blocking := func(urls ...string) string {
		t.Helper()
		c := dial(t, client.Config{Seeds: cluster.Seeds(), KafkaStatus: urls})
		s, err := c.DrainStatus(t.Context(), client.DrainRequest{Partition: 1})
		must(t, err)
		if s.State == "ACTIVE" {
			p, err := c.PlanPartition(t.Context(), client.PartitionRequest{Partition: 1, Action: client.Deactivate})
			must(t, err)
			_, err = c.Apply(t.Context(), p, client.ApplyOptions{})
			must(t, err)
			s, err = c.DrainStatus(t.Context(), client.DrainRequest{Partition: 1})
			must(t, err)
		}
		return strings.Join(s.Blocking, "\n")
	}
	if why := blocking(other.URL, builder.URL); !strings.Contains(why, "Kafka has 3 records of partition 1 that are in no block yet") {
		t.Errorf("blocked by %q", why)
	}
	unbuilt.Store(0)
	if why := blocking(builder.URL); strings.Contains(why, "Kafka") {
		t.Errorf("blocked by %q although blocks have all records", why)
	}
	if why := blocking(other.URL); !strings.Contains(why, "it is unknown whether Kafka has data") {
		t.Errorf("blocked by %q although the state of Kafka is unknown", why)
	}
	s, err := c.Snapshot(t.Context())
	must(t, err)
	l, err := dial(t, client.Config{Seeds: cluster.Seeds(), KafkaStatus: []string{builder.URL}}).SpanLog(t.Context(), s)
	if err != nil || strings.Contains(l.Partitions[1].Consumers[0].Group, "\x1b") {
		t.Fatalf("%+v, %v; want printable names", l, err)
	}
	if len(l.Partitions) != 3 || l.Partitions[2].ID != 8 {
		t.Errorf("got %+v, want the partitions of the ring and 8, which has a record in no block", l.Partitions)
	}
}
