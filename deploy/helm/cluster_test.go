package helm

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/ringctl/ringctl/internal/testing/tempotest"
)

// patience bounds every wait on a busy machine.
const patience = 5 * time.Minute

// run executes a command and returns its standard output.
func run(t *testing.T, command string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), command, args...)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s%s", command, strings.Join(args, " "), err, out, stderr.String())
	}
	return strings.TrimSpace(string(out))
}

func kubectl(t *testing.T, args ...string) string {
	t.Helper()
	return run(t, "kubectl", args...)
}

// deletePods deletes the pods with a name or a selector, and waits until they are gone. It compares their UIDs, because
// kubectl's own wait can miss a deletion if a StatefulSet replaces the pod at once, and then never ends.
func deletePods(t *testing.T, which string, flags ...string) {
	t.Helper()
	const uids = "--output=custom-columns=:metadata.uid"
	old := strings.Fields(kubectl(t, "get", "pods", which, uids))
	kubectl(t, append([]string{"delete", "pods", which, "--wait=false"}, flags...)...)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if err := retry(ctx, 100*time.Millisecond, func() error {
		present := kubectl(t, "get", "pods", uids)
		for _, uid := range old {
			if strings.Contains(present, uid) {
				return fmt.Errorf("got the pod %s of %s, want it gone", uid, which)
			}
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
}

// install installs or upgrades the release and waits until it is ready.
func install(t *testing.T, release string, args ...string) {
	t.Helper()
	installChart(t, "tempod", release, args...)
}

func installChart(t *testing.T, chart, release string, args ...string) {
	t.Helper()
	run(t, "helm", append([]string{"upgrade", "--install", release, chart, "--wait", "--timeout", "6m",
		"--set", "image.pullPolicy=Never,image.tag=" + os.Getenv("RINGCTL_TEST_KUBE")}, args...)...)
}

// address returns the cluster address of a service.
func address(t *testing.T, service, port string) string {
	t.Helper()
	return kubectl(t, "get", "service", service, "-o", "jsonpath={.spec.clusterIP}") + ":" + port
}

func needsCluster(t *testing.T) {
	t.Helper()
	if os.Getenv("RINGCTL_TEST_KUBE") == "" {
		t.Skip("needs a Kubernetes cluster and RINGCTL_TEST_KUBE, the tag of the tempod image; see .ci/run")
	}
}

// dump prints what helps to understand a failure.
func dump(t *testing.T) {
	if !t.Failed() {
		return
	}
	for _, args := range [][]string{{"get", "pods", "-o", "wide"}, {"get", "events", "--sort-by=.lastTimestamp"},
		{"logs", "-l", "app.kubernetes.io/name=tempod", "--tail=25", "--prefix", "--max-log-requests=30"},
		{"logs", "-l", "app.kubernetes.io/name=ringctl", "--tail=60", "--prefix"}} {
		out, _ := exec.Command("kubectl", args...).CombinedOutput()
		t.Logf("kubectl %s\n%s", strings.Join(args, " "), out)
	}
}

// awaitTrace sends a trace until it is acknowledged, and waits until it is found.
func awaitTrace(t *testing.T, l *load) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	l.send(ctx)
	if len(l.acked) == 0 {
		t.Fatal(errors.Join(l.errs...))
	}
	if err := retry(ctx, 10*time.Millisecond, func() error { return l.find(ctx, l.acked[0]) }); err != nil {
		t.Fatal(err)
	}
}

// TestSingle installs one process with default values, stores traces and replaces the pod.
func TestSingle(t *testing.T) {
	needsCluster(t)
	defer dump(t)
	began := time.Now()
	install(t, "tempod", "--set", "image.tag=") // the default, which make image builds
	ready := time.Since(began)
	receiver, api := "http://"+address(t, "tempod", "4318"), "http://"+address(t, "tempod", "3200")
	awaitTrace(t, &load{receiver: receiver, api: api, http: http.DefaultClient})
	t.Logf("helm install: ready after %.1f s, first trace found after %.1f s", ready.Seconds(), time.Since(began).Seconds())
	l := startLoad(t, http.DefaultClient, "", receiver, api, 2)
	l.awaitAcks(t, 50)
	deletePods(t, "tempod-0")
	kubectl(t, "rollout", "status", "statefulset/tempod", "--timeout=2m")
	l.verify(t)
	run(t, "helm", "uninstall", "tempod", "--wait")
}

// cluster is an installation under load.
type cluster struct {
	t     *testing.T
	loads []*load
	table strings.Builder
}

// step carries out an operation, and writes what the senders noticed of it.
func (c *cluster) step(name string, do func()) {
	c.t.Helper()
	began := time.Now()
	do()
	took := time.Since(began)
	c.t.Logf("%s: %.0f s", name, took.Seconds())
	for _, l := range c.loads {
		l.awaitAcks(c.t, 10)
		s := l.next()
		fmt.Fprintf(&c.table, "%-36s %5.0fs  %-10s %6d %7d %6d %8.1fs %6d %7d %5d\n", name, took.Seconds(), l.tenant, s.acked, s.retried, s.failed, s.longest.Seconds(), s.read, s.partial, s.wrong)
		if s.missing != nil {
			c.t.Logf("partial read: %v", s.missing)
		}
		name, took = "", 0
	}
}

// rolledOut waits until all replicas of the StatefulSets are ready.
func (c *cluster) rolledOut(sets ...string) {
	c.t.Helper()
	for _, s := range sets {
		kubectl(c.t, "rollout", "status", "statefulset/"+s, "--timeout=6m")
	}
}

// size is the change of a StatefulSet's replicas.
type size struct {
	set      string
	from, to int
}

// scale changes the number of pods of StatefulSets at the same time, and waits until the others are gone.
func (c *cluster) scale(sizes ...size) {
	c.t.Helper()
	for _, s := range sizes {
		kubectl(c.t, "scale", "statefulset/"+s.set, "--replicas="+strconv.Itoa(s.to))
	}
	for _, s := range sizes {
		c.rolledOut(s.set)
		for n := s.to; n < s.from; n++ {
			kubectl(c.t, "wait", "--for=delete", fmt.Sprintf("pod/%s-%d", s.set, n), "--timeout=6m")
		}
	}
}

// clients returns an HTTP client that trusts the certificates of the release.
func clients(t *testing.T) *http.Client {
	t.Helper()
	ca, err := base64.StdEncoding.DecodeString(kubectl(t, "get", "secret", "traces-tempod-tls", "-o", `jsonpath={.data.ca\.crt}`))
	if err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca)
	return &http.Client{Timeout: 30 * time.Second, Transport: &http.Transport{MaxIdleConnsPerHost: 4, IdleConnTimeout: time.Second,
		TLSClientConfig: &tls.Config{RootCAs: roots, ServerName: "traces-tempod.default.svc", MinVersion: tls.VersionTLS12}}}
}

// startS3 starts the object store in the namespace default, unless it runs.
func startS3(t *testing.T) {
	t.Helper()
	kubectl(t, "apply", "--namespace=default", "-f", "testdata/s3.yaml")
	kubectl(t, "rollout", "status", "--namespace=default", "daemonset/s3", "--timeout=2m")
}

// sharedBucket is the bucket that tempod shares with Tempo.
type sharedBucket struct{ client *minio.Client }

func (b sharedBucket) Put(ctx context.Context, name string, r io.Reader, size int64) error {
	_, err := b.client.PutObject(ctx, "traces", name, r, size, minio.PutObjectOptions{})
	return err
}

func tempoBucket(t *testing.T) sharedBucket {
	t.Helper()
	client, err := minio.New(address(t, "s3", "7070"), &minio.Options{Region: "us-east-1",
		BucketLookup: minio.BucketLookupPath, Creds: credentials.NewStaticV4("testkey", "testsecret", "")})
	if err != nil {
		t.Fatal(err)
	}
	return sharedBucket{client}
}

// awaitTempoTraces waits until the traces of Tempo's blocks are found.
func awaitTempoTraces(t *testing.T, l *load) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	for _, tr := range tempotest.Traces() {
		if err := retry(ctx, 100*time.Millisecond, func() error {
			_, err := l.do(ctx, http.MethodGet, l.api+"/api/v2/traces/"+tr.ID().String(), nil)
			return err
		}); err != nil {
			t.Fatalf("trace %s in a block of Tempo: %v", tr.ID(), err)
		}
	}
}

// acceptAutoscalers checks that Kubernetes accepts the chart's autoscalers.
func acceptAutoscalers(t *testing.T, values []string) {
	t.Helper()
	args := append([]string{"template", "traces", "tempod", "-f", "examples/autoscaling.yaml"}, values...)
	file := filepath.Join(t.TempDir(), "autoscalers.yaml")
	if err := os.WriteFile(file, []byte(run(t, "helm", args...)), 0o600); err != nil {
		t.Fatal(err)
	}
	if out := kubectl(t, "apply", "--dry-run=server", "-f", file); strings.Count(out, "horizontalpodautoscaler") != 5 {
		t.Errorf("want five autoscalers:\n%s", out)
	}
}

// TestMigrationStartsWithoutCompaction renders the first step of docs/recipes/migrate-from-tempo.md: a backend
// worker would replace blocks
// that Tempo still reads.
func TestMigrationStartsWithoutCompaction(t *testing.T) {
	needsCluster(t)
	all := run(t, "helm", "template", "traces", "tempod", "--values", "testdata/tempo-distributed.yaml", "--set", "backendWorker.replicas=0")
	for manifest := range strings.SplitSeq(all, "\n---\n") {
		if strings.Contains(manifest, "kind: Deployment\nmetadata:\n  name: traces-tempod-backend-worker\n") && strings.Contains(manifest, "\n  replicas: 0\n") {
			return
		}
	}
	t.Error("a backend worker runs")
}

// TestCluster plays the life of an installation under load, with a tenant on each write path: install beside Tempo's blocks, upgrade,
// killed pods, a drained zone, and scaling in both directions.
func TestCluster(t *testing.T) {
	needsCluster(t)
	// After a failure too, because the pods would take the processors from the next test.
	defer run(t, "helm", "uninstall", "traces", "--ignore-not-found", "--wait", "--timeout", "3m")
	defer dump(t)
	kubectl(t, "apply", "-f", "testdata/kafka.yaml")
	startS3(t)
	kubectl(t, "rollout", "status", "deployment/kafka", "--timeout=2m")
	bucket := tempoBucket(t)
	tempotest.Upload(t, bucket, "vParquet4", "tempo", "11111111-1111-4111-8111-111111111111")

	values := []string{"-f", "testdata/cluster.yaml"}
	acceptAutoscalers(t, values)
	began := time.Now()
	install(t, "traces", values...)
	ready := time.Since(began)
	client := clients(t)
	receiver, api := "https://"+address(t, "traces-tempod-distributor", "4318"), "https://"+address(t, "traces-tempod", "3200")
	awaitTrace(t, &load{tenant: "first", receiver: receiver, api: api, http: client})
	t.Logf("helm install of a cluster: ready after %.1f s, first trace found after %.1f s", ready.Seconds(), time.Since(began).Seconds())
	tempo := &load{tenant: "tempo", api: api, http: client}
	awaitTempoTraces(t, tempo)
	c := &cluster{t: t}
	defer func() {
		t.Logf("\n%-36s %6s  %-10s %6s %7s %6s %9s %6s %7s %5s\n%s", "operation", "time", "tenant", "acked", "retried", "failed", "longest", "read", "partial", "wrong", c.table.String())
	}()
	usage := newUsage(t, client)
	usage.report("idle")
	for _, tenant := range []string{"replicated", "partitions", "kafka"} {
		c.loads = append(c.loads, startLoad(t, client, tenant, receiver, api, 2))
	}
	const ingesters = "traces-tempod-ingester"
	liveStores := []string{"traces-tempod-live-store-zone-0", "traces-tempod-live-store-zone-1", "traces-tempod-live-store-zone-2"}
	c.step("steady load", func() { c.loads[0].awaitAcks(t, 100) })
	usage.report("30 traces per second")
	c.step("upgrade", func() {
		install(t, "traces", append(values, "--set", "global.extraArgs={--log.level=info}")...)
	})
	c.step("kill an ingester and a live-store", func() {
		kubectl(t, "delete", "pod", ingesters+"-1", liveStores[0]+"-0", "--grace-period=0", "--force")
		c.rolledOut(ingesters, liveStores[0])
	})
	c.step("drain a zone", func() {
		kubectl(t, "drain", "node-1", "--ignore-daemonsets", "--delete-emptydir-data", "--timeout=6m")
		kubectl(t, "uncordon", "node-1")
		c.rolledOut(append(liveStores, ingesters)...)
	})
	more, fewer := []size{{ingesters, 3, 5}}, []size{{ingesters, 5, 3}}
	for _, set := range liveStores {
		more, fewer = append(more, size{set, 1, 2}), append(fewer, size{set, 2, 1})
	}
	c.step("ingesters 3 to 5, partitions 1 to 2", func() { c.scale(more...) })
	c.step("ingesters 5 to 3, partitions 2 to 1", func() { c.scale(fewer...) })
	tempotest.Upload(t, bucket, "vParquet5", "tempo-flushed", "22222222-2222-4222-8222-222222222222")
	awaitTempoTraces(t, &load{tenant: "tempo-flushed", api: api, http: client})
	for _, l := range c.loads {
		l.stop()
	}
	for _, l := range c.loads {
		l.verify(t)
	}
	awaitTempoTraces(t, tempo)
}
