package etcdkv_test

import (
	"errors"
	"log/slog"
	"os"
	"os/exec"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/ringctl/ringctl/internal/cluster/kv"
	"github.com/ringctl/ringctl/internal/cluster/kv/etcdkv"
	"github.com/ringctl/ringctl/internal/cluster/kv/kvtest"
)

func server(t *testing.T) string {
	t.Helper()
	addr := os.Getenv("RINGCTL_TEST_ETCD")
	if addr == "" {
		t.Skip("set RINGCTL_TEST_ETCD=host:port to run against a real etcd server")
	}
	return addr
}

func open(t *testing.T, addr string) kv.Store {
	t.Helper()
	cfg := etcdkv.DefaultConfig()
	cfg.Endpoints = []string{addr}
	s, err := etcdkv.Open(cfg, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return s
}

func TestStore(t *testing.T) {
	addr := server(t)
	kvtest.Run(t, func(t *testing.T) kv.Store { return open(t, addr) })
}

// TestGetAt reads the values of a key before and after a compaction, on a server of its own.
func TestGetAt(t *testing.T) {
	addr, kill := starter(t, t.TempDir)(t)
	defer kill()
	store := open(t, addr).(*etcdkv.Store)
	check := func(revision int64, want string) int64 {
		t.Helper()
		got, written, err := store.GetAt(t.Context(), "key", revision)
		if err != nil || string(got) != want {
			t.Fatalf("revision %d: got %q, %v; want %q", revision, got, err, want)
		}
		return written
	}
	var revisions []int64
	for _, value := range []string{"first", "second"} {
		if err := store.CAS(t.Context(), "key", func([]byte) ([]byte, bool, error) { return []byte(value), false, nil }); err != nil {
			t.Fatal(err)
		}
		revisions = append(revisions, check(0, value))
	}
	check(revisions[0]-1, "")
	check(revisions[0], "first")

	admin, err := clientv3.NewFromURL(addr)
	if err != nil {
		t.Fatal(err)
	}
	_, err = admin.Compact(t.Context(), revisions[1])
	if err := errors.Join(err, admin.Close()); err != nil {
		t.Fatal(err)
	}
	check(revisions[0], "")
	check(revisions[1], "second")
}

func TestWatchSurvivesInterruptions(t *testing.T) {
	kvtest.RunInterrupted(t, server(t), open)
}

// TestWatchSurvivesRestart kills a server and restarts it with the same data.
func TestWatchSurvivesRestart(t *testing.T) {
	dir := t.TempDir()
	kvtest.RunRestarted(t, true, starter(t, func() string { return dir }), open)
}

// TestWatchSurvivesLoss restarts the server without its data: its revisions start again, first up to the last one of
// the watch, and then far below it.
func TestWatchSurvivesLoss(t *testing.T) {
	kvtest.RunRestarted(t, false, starter(t, t.TempDir), open)
	kvtest.RunRestartedBehind(t, starter(t, t.TempDir), open)
}

// starter returns a function that runs a server, always at the same address, on the folder that dir returns.
func starter(t *testing.T, dir func() string) func(t *testing.T) (addr string, kill func()) {
	bin := os.Getenv("RINGCTL_TEST_ETCD_BIN")
	if bin == "" {
		t.Skip("set RINGCTL_TEST_ETCD_BIN=/path/to/etcd to restart a real etcd server")
	}
	addrs := kvtest.Addrs(t, 2)
	client, peers := "http://"+addrs[0].HostPort, "http://"+addrs[1].HostPort
	return func(t *testing.T) (string, func()) {
		cmd := exec.Command(bin, "--data-dir", dir(), "--listen-client-urls", client, "--advertise-client-urls", client,
			"--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers, "--initial-cluster", "default="+peers)
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		return client, func() {
			if err := cmd.Process.Kill(); err != nil {
				t.Error(err)
			}
			_ = cmd.Wait() // killed, so it always reports an error
		}
	}
}
