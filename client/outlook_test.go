package client_test

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/partition"
)

// outlookOf reads the outlook of partition 1.
func outlookOf(t *testing.T, c *client.Client) *client.Outlook {
	t.Helper()
	s, err := c.Snapshot(t.Context())
	must(t, err)
	r := &s.PartitionRings[0]
	return c.Outlooks(t.Context(), s, client.OutlookRequest{}).Of(s, r, &client.WithRemoved(r)[1])
}

// TestOutlookFollowsTheDrain watches a partition of Tempo without a drain. Each announced time must end its wait, and
// the outlook must call the removal safe exactly when a drain does.
func TestOutlookFollowsTheDrain(t *testing.T) {
	c := startKafkaTempo(t, "")
	record := &kgo.Record{Topic: "spans", Partition: 1, Value: []byte("x")}
	must(t, c.kafka.ProduceSync(t.Context(), record).FirstErr())
	watcher := c.connect(t)
	expect := func(want client.OutlookCode) *client.Outlook {
		t.Helper()
		got := outlookOf(t, watcher)
		drain, err := watcher.DrainStatus(t.Context(), client.DrainRequest{Partition: 1})
		must(t, err)
		if got.Code != want || drain.Safe != (want == client.OutlookRemove) {
			t.Fatalf("got %+v, and a drain finds the removal safe: %t; want %s", got, drain.Safe, want)
		}
		return got
	}
	expect(client.OutlookServes)
	c.step(t, client.DrainRequest{Partition: 1})
	quiet := expect(client.OutlookQueries)
	if full, _ := quiet.Describe(c.now); !strings.Contains(full, "Kafka has 1 record") {
		t.Errorf("got %q, want it to name the record that is in no block", full)
	}
	c.now = quiet.At.Add(-time.Second)
	expect(client.OutlookQueries)
	c.now = quiet.At
	expect(client.OutlookBlocks)
	c.commit(t, 1)
	seen := expect(client.OutlookQueriers).At
	c.now = seen.Add(-time.Second)
	expect(client.OutlookQueriers)
	c.now = seen
	if full, _ := expect(client.OutlookRemove).Describe(c.now); !strings.Contains(full, "owners only after that") {
		t.Errorf("got %q, want it to say that the owners stop after the removal", full)
	}
	c.step(t, client.DrainRequest{Partition: 1, Remove: true, BuiltAt: seen.Add(-blockDelay)})
	expect(client.OutlookStopOwners)
}

// TestOutlookWithoutEvidence checks that an outlook is not safe while a fact or a view is missing.
func TestOutlookWithoutEvidence(t *testing.T) {
	for _, tc := range []struct {
		name     string
		inactive time.Duration
		cut      bool
		want     client.OutlookCode
	}{
		{"the query window is unknown", 59 * time.Minute, false, client.OutlookQueries},
		{"all is known", 61 * time.Minute, false, client.OutlookStopOwners},
		{"a node cannot be read", 61 * time.Minute, true, client.OutlookUnknown},
	} {
		cluster := start(t, clienttest.Config{})
		d, err := clienttest.Partitions(2, time.Now(), []string{"live-store-0"}, []string{"live-store-1"})
		must(t, err)
		p := d.Partitions[1]
		p.State, p.StateTimestamp = partition.Inactive, time.Now().Add(-tc.inactive).Unix()
		d.Partitions[1] = p
		must(t, cluster.Put(stores, clienttest.Ring("live-store", 2, 0, time.Now(), "a")))
		must(t, cluster.PutPartitions(parts, d))
		if tc.cut {
			cluster.Cut("node-2")
		}
		if got := outlookOf(t, dial(t, client.Config{Seeds: cluster.Seeds()})); got.Code != tc.want {
			t.Errorf("%s: got %s (%s), want %s", tc.name, got.Code, got.Detail, tc.want)
		}
	}
}

func TestOutlookOfPendingPartitions(t *testing.T) {
	c := startTempo(t, `live_store:
  ring: {instance_id: NAME}
  partition_ring:
    min_partition_owners_count: 2
    min_partition_owners_duration: 1m`, "live-store-0", "live-store-1")
	c.register(t, stores, "live-store", 2)
	joined := time.Now().Truncate(time.Second)
	d, err := clienttest.Partitions(2, joined, nil, []string{"live-store-0"})
	must(t, err)
	pending := d.Partitions[1]
	pending.State = partition.Pending
	d.Partitions[1] = pending
	must(t, c.PutPartitions(parts, d))
	check := func(after time.Duration, want string) {
		t.Helper()
		if got, _ := outlookOf(t, dial(t, c.config())).Describe(joined.Add(after)); !strings.HasPrefix(got, want) {
			t.Errorf("after %s: got %q, want %q", after, got, want)
		}
	}
	check(0, "waits for 1 more owner")
	d.Owners["live-store-1"] = partition.Owner{OwnedPartition: 1, State: partition.OwnerActive,
		UpdatedTimestamp: joined.Unix()}
	must(t, c.PutPartitions(parts, d))
	check(50*time.Second, "becomes ACTIVE in about 10s")
	check(time.Minute, "becomes ACTIVE at any moment")
	check(time.Hour, "should have become ACTIVE")
}

// TestOutlookIsNotReusedAfterAChange gives a later snapshot to what was read for an earlier one.
func TestOutlookIsNotReusedAfterAChange(t *testing.T) {
	c := startKafkaTempo(t, "")
	c.step(t, client.DrainRequest{Partition: 1})
	watcher := c.connect(t)
	outlookOf(t, watcher)
	c.now = c.now.Add(time.Minute)
	s, err := watcher.Snapshot(t.Context())
	must(t, err)
	r, read := &s.PartitionRings[0], watcher.Outlooks(t.Context(), s, client.OutlookRequest{})
	if got := read.Of(s, r, &r.Partitions[1]); got.Code != client.OutlookRemove {
		t.Fatalf("got %+v, want the removal to be safe", got)
	}
	for name, change := range map[string]func(*model.Partition){
		"deactivated again": func(p *model.Partition) { p.Since = p.Since.Add(time.Second) },
		"another owner":     func(p *model.Partition) { p.Owners = append([]model.Owner{{ID: "new"}}, p.Owners...) },
	} {
		p := r.Partitions[1]
		change(&p)
		if got := read.Of(s, r, &p); got.Code != client.OutlookUnknown {
			t.Errorf("%s: got %+v, want it unknown", name, got)
		}
	}
}
