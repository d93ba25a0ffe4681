package enginetest

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/ringctl/ringctl/client/doctor"
)

// These tests make a common mistake, do what the doctor says about it, and see the finding clear.

// findings returns what the doctor finds for a rule.
func (o *operator) findings(rule string) ([]doctor.Finding, error) {
	code, stdout, stderr := o.try(o.t.Context(), "doctor", "--window=0", "--fail-on=never", "--rule", rule, "-o", "json")
	var list struct{ Items []doctor.Finding }
	if err := json.Unmarshal([]byte(stdout), &list); err != nil || code != 0 {
		return nil, fmt.Errorf("got exit code %d from the doctor, want 0 and JSON: %s%s", code, stderr, stdout)
	}
	return list.Items, nil
}

// awaitFinding waits until a rule has a finding that contains some texts.
func (o *operator) awaitFinding(rule string, texts ...string) (found doctor.Finding) {
	o.t.Helper()
	until(o.t, "the doctor finds "+rule, func() error {
		all, err := o.findings(rule)
		for _, found = range all {
			if !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(fmt.Sprint(found), text) }) {
				return nil
			}
		}
		return errors.Join(err, fmt.Errorf("got %+v, want a finding with %q", all, texts))
	})
	return found
}

// awaitNoFinding waits until a rule finds nothing.
func (o *operator) awaitNoFinding(rule string) {
	o.t.Helper()
	until(o.t, rule+" clears", func() error {
		all, err := o.findings(rule)
		if len(all) > 0 {
			return fmt.Errorf("got %+v, want no finding", all)
		}
		return err
	})
}

// paste runs the command of a finding, which must succeed and print a text.
func (o *operator) paste(f doctor.Finding, text string) {
	o.t.Helper()
	o.run(0, text, strings.Fields(f.Fix)[1:]...)
}

// restartWith restarts a process with flags that override its earlier ones.
func (c *cluster) restartWith(n *node, flags ...string) {
	c.t.Helper()
	n.kill()
	n.args = append(n.args, flags...)
	c.launch(n)
}

func TestTheFixForAZoneInTwoSpellings(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	o := newOperator(t, c.add("ingester", "ingester-0", "eu-1a"))
	odd := c.add("ingester", "ingester-1", "EU-1A")
	o.await("ingester-1", "members", "ingester", "-o", "name") // the fix reads only the view of the seed
	o.paste(o.awaitFinding("zone-spelling", `"EU-1A" is the zone of ingester-1`, "`instance.zone`"), "EU-1A")

	c.restartWith(odd, "--instance.zone=eu-1a")
	o.awaitNoFinding("zone-spelling")
	o.await("ingester-1", "members", "ingester", "--zone=eu-1a")
}

// A process that has chosen the wrong network interface announces an address that leads to another process. On
// loopback, only a port in instance.addr can have that effect.
func TestTheFixForAWrongAddress(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	first := c.add("ingester", "ingester-0", "a")
	o := newOperator(t, first)
	odd := c.add("ingester", "ingester-1", "b", "--instance.addr", first.addr("grpc"))
	o.await("ingester-1", "members", "ingester", "-o", "name") // the fix reads only the view of the seed
	found := o.awaitFinding("duplicate-address", "have the address "+first.addr("grpc"), "give each its own address",
		"`instance.addr`")
	o.paste(found, "ingester-")

	c.restartWith(odd, "--instance.addr=127.0.0.1")
	o.awaitNoFinding("duplicate-address")
	o.await(odd.addr("grpc"), "members", "ingester", "-o", "json")
}

// countedExactly sends spans until the cluster takes them, and waits until queries have them all and are not partial.
func countedExactly(t *testing.T, tr *traffic, front *node) {
	t.Helper()
	random := rand.New(rand.NewPCG(uint64(tr.batch.Load()), 0))
	until(t, "an export is accepted", func() error { return tr.send(t.Context(), random, 20, 2) })
	a := api{front.http, tr.tenant}
	until(t, "queries are exact", func() error { return a.allCounted(tr) })
	a.allWhole(t, tr.acknowledged())
}

func TestTheFixForALiveStoreThatCannotReadItsPartition(t *testing.T) {
	t.Parallel()
	fake, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "spans"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(fake.Close)
	address := fake.ListenAddrs()[0]
	c := newCluster(t)
	ingest := fmt.Sprintf("ingest: {kafka: {address: %q, topic: spans, auto_create_topic_enabled: false}}\n", address)
	c.edit("distributor:\n", ingest+"distributor:\n  write_path: kafka\n")
	front := c.add("distributor,querier,query-frontend,live-store", "front-0", "a")
	o, tr := newOperator(t, front), newTraffic(t, func() string { return front.addr("otlp-http") }, "log", "mistakes")

	// The topic lacks the partition of one live-store, and the other one has the address of a broker that is silent.
	c.add("live-store", "live-store-1", "a")
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	c.edit(address, silent.Addr().String())
	astray := c.add("live-store", "live-store-2", "a")
	o.awaitFinding("unhealthy-member", "live-store-1", "topic spans has no partition 1; add partitions to it")
	o.awaitFinding("unhealthy-member", "live-store-2", "waiting for Kafka at "+silent.Addr().String())
	countedExactly(t, tr, front)
	if code, _, stderr := o.try(t.Context(), "partition", "activate", "1", "--yes"); !strings.Contains(stderr, "owner") {
		t.Fatalf("got exit code %d and %q, want a refusal to activate a partition that no owner reads", code, stderr)
	}

	admin, err := kadm.NewOptClient(kgo.SeedBrokers(address))
	if err != nil {
		t.Fatal(err)
	}
	defer admin.Close()
	if _, err := admin.UpdatePartitions(t.Context(), 3, "spans"); err != nil {
		t.Fatal(err)
	}
	c.edit(silent.Addr().String(), address)
	c.restartWith(astray)
	o.awaitNoFinding("unhealthy-member")
	o.await("3 ACTIVE", "status")
	countedExactly(t, tr, front)
}
