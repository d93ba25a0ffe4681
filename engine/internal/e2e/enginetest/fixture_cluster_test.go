package enginetest

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/bucket"
)

// fixtureCluster holds what the objects in ~cluster/, ~replicas/ and ~journal/ say.
type fixtureCluster struct {
	IDs      []string
	Instance string         // whose disk has spans that are in no block
	Events   []journalEvent // as the release's ringctl has listed them
}

// journalEvent has the fields of an event that the manual shows.
type journalEvent struct {
	At, Kind, Ring, ID, Action, Actor, Reason string
}

const (
	fixtureReason = "ticket 4711"
	// onLoopback makes a process the node of a cluster, even without seeds.
	onLoopback = "memberlist: {bind_addr: [127.0.0.1]}\n"
)

var journalCommand = []string{"history", "show", "--since", "876000h", "-o", "json"}

func parseEvents(t *testing.T, text []byte) []journalEvent {
	var list struct{ Items []journalEvent }
	must(t, json.Unmarshal(text, &list))
	return list.Items
}

// recordCluster changes the rings of the running node, and waits until the bucket has that in its journal.
func (r *recording) recordCluster() {
	ringctl := func(args ...string) []byte {
		connection := []string{"--seeds", r.node.addr("gossip"), "--label", "tempod"}
		return r.runAtHome(r.t.TempDir(), "ringctl", slices.Concat(connection, args)...) // without the contexts
	}
	ringctl("partition", "lock", "0", "--yes", "--reason", fixtureReason)
	r.awaitFiles("blocks/~journal/*.operation", 1)
	r.awaitFiles("blocks/~journal/*.rings", 1) // the next change of a ring is an event

	visitor := single(r.t, r.t.TempDir(), fixtureSettings{kafka: r.kafka}.yaml(r.t)+onLoopback)
	visitor.program = r.node.program
	visitor.args = append(visitor.args, "--target=querier", "--instance.id=visitor",
		"--memberlist.join="+r.node.addr("gossip"), "--storage.local-path="+r.bucket(r.t).Root())
	visitor.launch()
	r.Cluster = &fixtureCluster{Instance: r.Recorded.Shards[0].ID}
	until(r.t, "the journal has the new querier", func() error {
		r.Cluster.Events = parseEvents(r.t, ringctl(journalCommand...))
		if !slices.ContainsFunc(r.Cluster.Events, func(e journalEvent) bool { return e.ID == "visitor" }) {
			return fmt.Errorf("got the events %+v", r.Cluster.Events)
		}
		return nil
	})
	r.awaitFiles("wal/~journal/*", 0)
	for _, pattern := range []string{"~replicas/*.0", "~cluster/running-*"} {
		if found, _ := filepath.Glob(filepath.Join(r.path(fixtureData), "blocks", pattern)); len(found) == 0 {
			r.t.Fatalf("the bucket has no object %s", pattern)
		}
	}
	ids, err := bucket.ClusterIDs(r.t.Context(), r.bucket(r.t))
	must(r.t, err)
	r.Cluster.IDs = ids
}

// checkCluster starts a node of a cluster without the disk of the killed process, so that only the bucket tells of it.
func (f *fixture) checkCluster(t *testing.T) {
	must(t, os.RemoveAll(filepath.Join(f.path(fixtureData), "wal")))
	settings := fixtureSettings{kafka: f.restoreKafka(t), admin: "journal_retention: 876000h"}
	n := single(t, f.path(fixtureData), settings.yaml(t)+onLoopback)
	n.args = append(n.args, "--instance.id=successor")
	n.launch()
	n.ready()

	o := &operator{t, t.TempDir(), []string{"--seeds", n.addr("gossip"), "--label", "tempod"}}
	events := parseEvents(t, []byte(o.run(0, fixtureReason, journalCommand...)))
	for _, want := range f.Cluster.Events {
		if !slices.Contains(events, want) {
			t.Errorf("got the events %+v, want %+v among them", events, want)
		}
	}

	ids, err := bucket.ClusterIDs(t.Context(), f.bucket(t))
	if err != nil || len(ids) == 0 || !slices.Equal(ids, f.Cluster.IDs) {
		t.Errorf("got the cluster IDs %v and the error %v, want %v", ids, err, f.Cluster.IDs)
	}

	until(t, "a count names the lost disk", func() error {
		var result json.RawMessage
		err := f.query(api{n.http, tenantMixed}, "/api/metrics/query", "{ } | count_over_time()", &result)
		if err == nil {
			t.Fatalf("got the complete count %s, although spans were only on the lost disk", result)
		}
		if !strings.Contains(err.Error(), "replicas: "+f.Cluster.Instance) {
			return err
		}
		return nil
	})
}
