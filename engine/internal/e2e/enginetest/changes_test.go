package enginetest

import (
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"

	"github.com/ringctl/ringctl/internal/support/security"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// restart stops a node gracefully, starts it with the current configuration, and waits until all nodes see all ingesters.
func (c *cluster) restart(n *node, ingesters int) {
	c.t.Helper()
	if code := n.stop(); code != 0 {
		c.t.Errorf("%s: got exit code %d, want 0", n.name, code)
	}
	gossiping := cluster{t: c.t, nodes: slices.DeleteFunc(slices.Clone(c.nodes), func(o *node) bool { return o.addr("gossip") == "" })}
	gossiping.launch(n)
	n.ready()
	for _, o := range c.nodes {
		until(c.t, o.name+" sees all ingesters", func() error { return ringComplete(o, "/ingester/ring", ingesters) })
	}
}

// externalStore returns the name and settings of a server that the environment offers; "" for none.
func externalStore() (name, settings string) {
	prefix := ", prefix: " + strings.ToLower(rand.Text()) + "/collectors/"
	if addr := os.Getenv("RINGCTL_TEST_ETCD"); addr != "" {
		return "etcd", fmt.Sprintf("etcd: {endpoints: [%q]}%s", addr, prefix)
	}
	if addr := os.Getenv("RINGCTL_TEST_CONSUL"); addr != "" {
		return "consul", fmt.Sprintf("consul: {host: %q}%s", addr, prefix)
	}
	return "", ""
}

// TestChangingARunningCluster introduces a cluster secret, another label and zone awareness in three rolling restarts under
// load. With RINGCTL_TEST_ETCD or RINGCTL_TEST_CONSUL, the rings move from that server to gossip as well.
func TestChangingARunningCluster(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	c := newCluster(t)
	secret := filepath.Join(c.dir, "secret")
	if err := os.WriteFile(secret, []byte(rand.Text()), 0o600); err != nil {
		t.Fatal(err)
	}
	store, settings := externalStore()
	stores := []string{"store: " + store,
		"store: multi, multi: {mirror_enabled: true, secondary: memberlist, primary: " + store + "}",
		"store: multi, multi: {mirror_enabled: true, primary: memberlist, secondary: " + store + "}", "store: memberlist"}
	c.edit(labelOf(t), "enginetest") // the steps rename this label, which no other test has
	c.edit("zone_awareness_enabled: true", "zone_awareness_enabled: false", "\nstorage:", "\ntls: {}\nstorage:")
	if store != "" {
		c.edit("{heartbeat_period", "{kvstore: {"+stores[0]+", "+settings+"}, heartbeat_period",
			"partition_ring: {", "partition_ring: {kvstore: {"+stores[0]+", "+settings+"}, ",
			"\nstorage:", "\nmetrics_generator: {ring: {kvstore: {"+stores[0]+", "+settings+"}}}\nstorage:")
	}
	zones := []string{"a", "a", "b", "c"}
	for n, zone := range zones {
		c.add("ingester", fmt.Sprint("ingester-", n), zone)
	}
	front := c.add("distributor,querier,query-frontend,live-store", "front-0", "a")
	until(t, "the ring is complete", func() error { return ringComplete(front, "/ingester/ring", len(zones)) })
	front.ready()
	var pause sync.RWMutex // there is one front
	finish := steadyLoad(t, front, &pause, byRing)
	o := newOperator(t, front)

	for step, s := range []struct {
		edits         []string
		flags         []string // of ringctl during the step
		during, after []string // texts of the doctor
	}{
		{[]string{"tls: {}", "tls: {mode: accept, cluster_secret_file: " + secret + "}",
			"cluster_label: enginetest", "cluster_label: enginetest, cluster_labels_accepted: [renamed]"},
			[]string{"--label", "enginetest"}, []string{"tls.mode accept: ingester-0", "not safe"},
			[]string{"is safe: set tls.mode: dial", `is safe: set cluster_label to "renamed"`}},
		{[]string{"mode: accept", "mode: dial", "enginetest, cluster_labels_accepted: [renamed]", "renamed, cluster_labels_accepted: [enginetest]",
			"zone_awareness_enabled: false", "zone_awareness_enabled: true"},
			[]string{"--label", "enginetest"}, []string{"tls.mode dial: ingester-0", "zone awareness on: ingester-0 (zone a)", "not safe"},
			[]string{"then remove tls.mode", `if "renamed" is the new label`}},
		{[]string{"mode: dial, ", "", ", cluster_labels_accepted: [enginetest]", ""},
			[]string{"--label", "renamed", "--tls-cluster-secret", secret}, []string{"tls.mode require: ingester-0", "not safe"},
			[]string{"no findings"}},
	} {
		if c.edit(s.edits...); store != "" {
			c.edit(stores[step], stores[step+1])
			s.after = append(s.after, []string{"is safe: set multi.primary: memberlist", "is safe: set store: memberlist", "no findings"}[step])
		}
		doctor := func(texts []string) {
			t.Helper()
			o.flags = append([]string{"--seeds", c.nodes[0].addr("gossip")}, s.flags...)
			for _, text := range texts {
				o.await(text, "doctor", "--rule", "store-change,tls-change,label-change,zone-change")
			}
			o.run(0, "", "doctor", "--fail-on=never")
		}
		for k, n := range c.nodes[:len(zones)] {
			if c.restart(n, len(zones)); k == 0 && (store == "" || step > 0) { // before, the others do not gossip
				doctor(s.during)
			}
		}
		func() {
			pause.Lock()
			defer pause.Unlock()
			c.restart(front, len(zones))
		}()
		doctor(s.after)
	}
	o.run(0, "yes", "can-stop", "ingester-0", "ingester-1") // which needs zone awareness
	finish()
}

// TestExcludedZone adds an ingester in an excluded zone, and then lets it receive spans.
func TestExcludedZone(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	c := newCluster(t)
	c.edit("replication_factor: 3, zone_awareness_enabled: true", `replication_factor: 1, excluded_zones: "x,b"`)
	front := c.add("ingester,distributor,querier,query-frontend", "front", "a").ready()
	added := c.add("ingester", "ingester-b", "b").ready()
	o := newOperator(t, front)
	o.await("zone awareness off, excluded: ingester-b", "doctor")
	finish := steadyLoad(t, front, new(sync.RWMutex), byRing)
	o.run(5, "excluded_zones", "drain", "ingester-b", "--undo", "--yes")
	o.run(0, "0.0%", "members", "ingester", "--zone", "b")
	if _, text, err := added.get("/api/ring/v1/node"); err != nil || !strings.Contains(text, `"notUploadedBytes":0}`) {
		t.Errorf("got %s and %v, want an ingester without spans or uploads", text, err)
	}
	o.run(0, "can stop now", "drain", "ingester-b") // with one copy, queries would otherwise miss it during the restart
	c.edit(`, excluded_zones: "x,b"`, "")
	c.restart(added, 2)
	o.await("excludes zone b, without effect until the ingesters of that zone have this setting: front", "doctor")
	finish()
}

// TestClientsChangeToTLS calls the HTTP port and both receivers with and without TLS.
func TestClientsChangeToTLS(t *testing.T) {
	t.Parallel()
	cfg, err := security.WriteCertificates(t.TempDir(), nil)
	if err != nil {
		t.Fatal(err)
	}
	certs, err := security.Open(cfg, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	n := single(t, t.TempDir(), fmt.Sprintf("tls: {mode: accept, cert_path: %q, key_path: %q, ca_path: %q}", cfg.CertPath, cfg.KeyPath, cfg.CAPath))
	n.launch()
	n.ready()
	conf := &tls.Config{RootCAs: certs.Nodes().RootCAs}
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: conf.Clone()}}
	defer client.CloseIdleConnections()
	plain := errorOf(client.Post("http://"+n.addr("otlp-http")+"/v1/traces", "application/json", strings.NewReader("{}")))
	if err := errors.Join(plain, write(client, n), errorOf(client.Get("https://"+n.addr("http")+"/ready"))); err != nil {
		t.Error(err)
	}
	for _, creds := range []credentials.TransportCredentials{insecure.NewCredentials(), credentials.NewTLS(conf)} {
		conn, err := grpc.NewClient(n.addr("otlp-grpc"), grpc.WithTransportCredentials(creds))
		if err != nil {
			t.Fatal(err)
		}
		_, err = healthpb.NewHealthClient(conn).Check(t.Context(), &healthpb.HealthCheckRequest{})
		if err := errors.Join(err, conn.Close()); err != nil {
			t.Errorf("gRPC with %s: %v", creds.Info().SecurityProtocol, err)
		}
	}
}
