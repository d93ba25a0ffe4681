package main

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/cmd/ringctl/command"
	"github.com/ringctl/ringctl/internal/ops/kube"
	"github.com/ringctl/ringctl/internal/support/security"
)

// TestPortForward connects to pods through kubectl port-forward, which ends if a member resets a connection. Members must
// not log a problem unless the flags are wrong.
func TestPortForward(t *testing.T) {
	tag := os.Getenv("RINGCTL_TEST_KUBE")
	if tag == "" {
		t.Skip("requires a Kubernetes cluster and RINGCTL_TEST_KUBE, the tag of the tempod image; see .ci/run")
	}
	dir := t.TempDir()
	pki, err := security.WriteCertificates(dir, nil)
	if err != nil {
		t.Fatal(err)
	}
	kubectl(t, nil, "create", "secret", "generic", "pki", "--from-file="+pki.CAPath, "--from-file="+pki.CertPath, "--from-file="+pki.KeyPath)
	tls := []string{"--tls-ca", pki.CAPath, "--tls-cert", pki.CertPath, "--tls-key", pki.KeyPath, "--tls-server-name", pki.ServerName}
	for _, p := range []struct {
		name, memberlist string
		flags            []string
	}{
		{"labelled", "{}", nil},
		{"unlabelled", `{cluster_label: "", allow_unlabelled: true}`, nil},
		{"secure", "{tls_enabled: true, tls_ca_path: /pki/ca.pem, tls_cert_path: /pki/node.pem, tls_key_path: /pki/node.key, tls_server_name: " + pki.ServerName + ", tls_require_client_certificate: true}", tls},
	} {
		t.Run(p.name, func(t *testing.T) {
			kubectl(t, strings.NewReader(strings.NewReplacer("NAME", p.name, "TAG", tag, "MEMBERLIST", p.memberlist).Replace(podManifest)), "apply", "-f", "-")
			kubectl(t, nil, "wait", "--for=condition=Ready", "pod/"+p.name, "--timeout=1m")
			ended := portForward(t, p.name)
			run := func(code int, args ...string) {
				t.Helper()
				var out bytes.Buffer
				env := command.Env{Args: append(args, "status"), Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, Now: time.Now,
					Getenv: func(name string) string { return map[string]string{"HOME": dir}[name] }}
				if got := command.Run(t.Context(), env); got != code {
					t.Errorf("%v: exit code %d, want %d\n%s", args, got, code, &out)
				}
				select {
				case <-ended:
					t.Fatalf("%v ended kubectl port-forward", args)
				case <-time.After(500 * time.Millisecond): // a reset arrives after the command has ended
				}
			}
			run(0, p.flags...)
			run(0, append([]string{"--seeds", "127.0.0.1:7946"}, p.flags...)...)
			for line := range strings.Lines(kubectl(t, nil, "logs", p.name)) {
				if strings.Contains(line, "gossip") && (strings.Contains(line, "level=WARN") || strings.Contains(line, "level=ERROR")) {
					t.Errorf("logged: %s", line)
				}
			}
			run(3, append([]string{"--label", "wrong"}, p.flags...)...)
			if p.flags == nil {
				run(3, "--tls", "--tls-insecure-skip-verify")
			} else {
				run(3)
			}
		})
	}
}

// TestKubernetes reads and operates a cluster in a namespace without any address, as the user of kubectl.
func TestKubernetes(t *testing.T) {
	tag := os.Getenv("RINGCTL_TEST_KUBE")
	if tag == "" {
		t.Skip("requires a Kubernetes cluster and RINGCTL_TEST_KUBE, the tag of the tempod image; see .ci/run")
	}
	kubectl(t, nil, "create", "namespace", "tracing")
	kubectl(t, strings.NewReader(strings.ReplaceAll(clusterManifest, "TAG", tag)), "apply", "--namespace=tracing", "-f", "-")
	kubectl(t, nil, "rollout", "status", "statefulset/ingester", "--namespace=tracing", "--timeout=2m")
	home := t.TempDir()
	run := func(plugin bool, args ...string) (int, string) {
		t.Helper()
		var out bytes.Buffer
		env := command.Env{Args: args, Plugin: plugin, Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, Now: time.Now,
			Getenv: func(name string) string { return map[string]string{"HOME": home}[name] }}
		return command.Run(t.Context(), env), out.String()
	}
	// until repeats a command until its output contains all words.
	until := func(plugin bool, args []string, words ...string) {
		t.Helper()
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		defer cancel()
		for {
			code, out := run(plugin, args...)
			if code == 0 && !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(singleSpaced(out), w) }) {
				return
			}
			select {
			case <-time.After(200 * time.Millisecond):
			case <-ctx.Done():
				t.Fatalf("%v: exit code %d, want %q in\n%s", args, code, words, out)
			}
		}
	}
	until(false, []string{"--kube", "tracing", "status", "-o", "wide"}, "label release.tracing", "ingester OK 3/3")
	until(false, []string{"--kube", "tracing", "views"}, "ingester-0", "ingester-1", "ingester-2")
	until(false, []string{"--kube", "tracing", "can-stop", "ingester-0", "--ring", "ingester"}, "yes")
	restarts := crash(t, "ingester-1")
	until(false, []string{"--kube", "tracing", "members", "ingester"}, fmt.Sprintf("Running %d exit code 137", restarts))
	until(false, []string{"context", "set", "prod", "--kube", "tracing"})
	until(false, []string{"status"}, "ingester OK 3/3")
	until(true, []string{"--namespace", "tracing", "status"}, "ingester OK 3/3")
	until(true, []string{"status", "--help"}, "kubectl ring status")
	until(false, []string{"--kube", "tracing", "lookup", "1"}, "ingester-0")

	t.Run("behind a proxy", func(t *testing.T) {
		tunnels := useProxy(t)
		until(false, []string{"--kube", "tracing", "status"}, "ingester OK 3/3")
		if tunnels.Load() < 2 {
			t.Errorf("got %d tunnels through the proxy, want one for the API and more for the ports", tunnels.Load())
		}
	})

	// An ingester does not return: it stays in the ring until it is forgotten.
	kubectl(t, nil, "scale", "statefulset/ingester", "--replicas=2", "--namespace=tracing")
	kubectl(t, nil, "wait", "pod/ingester-2", "--for=delete", "--namespace=tracing", "--timeout=2m")
	until(false, []string{"members", "ingester"}, "ingester-2 LEAVING unhealthy")
	if code, out := run(false, "can-stop", "ingester-0"); code != 1 {
		t.Errorf("one more can stop: exit code %d\n%s", code, out)
	}
	// Look at the table: unlike the progress line, it is also printed if an earlier attempt has made the change.
	until(false, []string{"forget", "ingester", "ingester-2", "--yes"}, "forget ingester ingester-2", " 2/2")
	until(false, []string{"wait", "--for=gone=ingester-2", "--for=converged", "--max", "1m"}, "true in 2 views")

	if code, out := run(false, "--kube", "empty", "status"); code != 3 || !strings.Contains(out, "no running pod in namespace empty") {
		t.Errorf("empty namespace: exit code %d\n%s", code, out)
	}
}

// useProxy makes the API server reachable only through the proxy-url of a kubeconfig. It counts the tunnels.
func useProxy(t *testing.T) *atomic.Int32 {
	t.Helper()
	view := func(path string) string { return kubectl(t, nil, "config", "view", "--minify", "-o", "jsonpath="+path) }
	server, err := url.Parse(view("{..server}"))
	if err != nil {
		t.Fatal(err)
	}
	tunnels := new(atomic.Int32)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		back, err := net.Dial("tcp", server.Host)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		defer back.Close()
		front, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			return
		}
		defer front.Close()
		tunnels.Add(1)
		fmt.Fprint(front, "HTTP/1.1 200 OK\r\n\r\n")
		go func() { _, _ = io.Copy(front, back) }()
		_, _ = io.Copy(back, front)
	}))
	t.Cleanup(proxy.Close)
	file := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(file, []byte(kubectl(t, nil, "config", "view", "--flatten")), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("KUBECONFIG", file)
	kubectl(t, nil, "config", "set-cluster", view("{.clusters[0].name}"), "--server=https://api.invalid",
		"--tls-server-name="+server.Hostname(), "--proxy-url="+proxy.URL)
	return tunnels
}

// TestKubernetesLease lets eight callers each add a letter to a Lease that does not exist yet.
func TestKubernetesLease(t *testing.T) {
	if os.Getenv("RINGCTL_TEST_KUBE") == "" {
		t.Skip("requires a Kubernetes cluster and RINGCTL_TEST_KUBE; see .ci/run")
	}
	kubectl(t, nil, "create", "namespace", "leases")
	var k kube.Kubeconfig
	c := k.Open(kube.Target{Namespace: "leases"})
	const want = "abcdefgh"
	var callers sync.WaitGroup
	for _, letter := range []byte(want) {
		callers.Go(func() {
			if err := c.UpdateLeases(t.Context(), func(v []byte) ([]byte, error) { return append(v, letter), nil }); err != nil {
				t.Error(err)
			}
		})
	}
	callers.Wait()
	var got []byte
	err := c.UpdateLeases(t.Context(), func(v []byte) ([]byte, error) { got = v; return nil, nil })
	if slices.Sort(got); err != nil || string(got) != want {
		t.Errorf("got %q and error %v, want %q", got, err, want)
	}
}

// crash kills the tempod in a pod until Kubernetes reports how it ended, and returns the number of restarts. The kubelet keeps one
// container that does not run: if it collects garbage while the new one is only created, it removes the record of the old one.
func crash(t *testing.T, pod string) int {
	t.Helper()
	const container = "{.status.containerStatuses[0]"
	name := "pod/" + pod
	for restarts := 1; restarts <= 3; restarts++ {
		kill(t, pod)
		for _, condition := range []string{".restartCount}=" + strconv.Itoa(restarts), ".ready}=true"} {
			kubectl(t, nil, "wait", name, "--namespace=tracing", "--timeout=2m", "--for=jsonpath="+container+condition)
		}
		if kubectl(t, nil, "get", name, "--namespace=tracing", "--output=jsonpath="+container+".lastState.terminated}") != "" {
			return restarts
		}
	}
	t.Fatalf("Kubernetes reports no last exit:\n%s", kubectl(t, nil, "get", name, "--namespace=tracing", "--output=yaml"))
	return 0
}

// kill kills the tempod in a pod. Kubernetes starts it again.
func kill(t *testing.T, pod string) {
	t.Helper()
	processes, err := filepath.Glob("/proc/[0-9]*/environ")
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range processes {
		env, _ := os.ReadFile(path) // it may have ended
		if !bytes.Contains(env, []byte("HOSTNAME="+pod+"\x00")) {
			continue
		}
		pid, err := strconv.Atoi(filepath.Base(filepath.Dir(path)))
		if err != nil {
			t.Fatal(err)
		}
		p, err := os.FindProcess(pid)
		if err == nil {
			err = p.Kill()
		}
		if err != nil {
			t.Fatal(err)
		}
		return
	}
	t.Fatalf("no process of pod %s", pod)
}

const clusterManifest = `
apiVersion: v1
kind: ConfigMap
metadata: {name: tempod}
data:
  tempod.yaml: |
    server: {http_listen_address: 0.0.0.0}
    memberlist: {cluster_label: release.tracing, join_members: [dns+gossip.tracing.svc.cluster.local:7946]}
    tls: {trusted_network: true}
    storage: {trace: {backend: local, local: {path: /bucket}}}
    ingester:
      lifecycler: {unregister_on_shutdown: false, ring: {heartbeat_period: 1s, heartbeat_timeout: 10s}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: bucket} # a directory that all nodes of the test cluster share
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Service
metadata: {name: gossip}
spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: tempod}, ports: [{name: gossip, port: 7946}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: ingester}
spec:
  serviceName: gossip
  replicas: 3
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: tempod}}
  template:
    metadata: {labels: {app: tempod}}
    spec:
      containers:
        - name: tempod
          image: ghcr.io/ringctl/tempod:TAG
          imagePullPolicy: Never
          args: [--config.file=/config/tempod.yaml, --data.dir=/data]
          ports: [{name: http, containerPort: 3200}, {name: gossip, containerPort: 7946}]
          readinessProbe: {httpGet: {path: /ready, port: 3200}, periodSeconds: 1}
          volumeMounts:
            - {name: config, mountPath: /config}
            - {name: data, mountPath: /data}
            - {name: bucket, mountPath: /bucket}
      volumes:
        - {name: config, configMap: {name: tempod}}
        - {name: data, emptyDir: {}}
        - {name: bucket, persistentVolumeClaim: {claimName: bucket}}
`

const podManifest = `
apiVersion: v1
kind: ConfigMap
metadata: {name: NAME}
data:
  tempod.yaml: |
    server: {http_listen_address: 0.0.0.0}
    memberlist: MEMBERLIST
---
apiVersion: v1
kind: Pod
metadata: {name: NAME}
spec:
  containers:
    - name: tempod
      image: ghcr.io/ringctl/tempod:TAG
      imagePullPolicy: Never
      args: [--config.file=/config/tempod.yaml, --data.dir=/data]
      readinessProbe: {httpGet: {path: /ready, port: 3200}, periodSeconds: 1}
      volumeMounts: [{name: config, mountPath: /config}, {name: pki, mountPath: /pki}, {name: data, mountPath: /data}]
  volumes:
    - {name: config, configMap: {name: NAME}}
    - {name: pki, secret: {secretName: pki}}
    - {name: data, emptyDir: {}}
`

func kubectl(t *testing.T, stdin *strings.Reader, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "kubectl", args...)
	if stdin != nil {
		cmd.Stdin = stdin
	}
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("kubectl %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return string(out)
}

// portForward forwards port 7946 to a pod until the end of the test. The channel is closed if kubectl ends earlier.
func portForward(t *testing.T, pod string) <-chan struct{} {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	cmd := exec.CommandContext(ctx, "kubectl", "port-forward", "pod/"+pod, "7946")
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewScanner(stdout)
	if !lines.Scan() {
		t.Fatal("kubectl port-forward ended")
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for lines.Scan() {
		}
		_ = cmd.Wait() // killed at the end of the test
	}()
	t.Cleanup(func() {
		cancel()
		<-ended
	})
	return ended
}
