package demo

import (
	"context"
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/testing/testbin"
)

func TestAdditions(t *testing.T) {
	full := append([]process{{"querier", "q-a", "a"}, {"querier", "q-c", "c"}, {"querier", "q-d", "d"}, {"querier", "q-e", "e"}}, layout...)
	for _, c := range []struct {
		layout  []process
		like    string
		newZone bool
		want    string
	}{
		{layout, "ingester-b-1", false, "[{ingester ingester-b-3 b}] <nil>"},
		{layout, "live-store-a-0", true, "[{live-store live-store-d-0 d} {live-store live-store-d-1 d}] <nil>"},
		{layout, "querier", true, "[{querier querier-a-0 a}] <nil>"},
		{layout, "other", false, "[] no process is named other"},
		{full, "querier", true, "[] the demo has at most 5 zones"},
		{append(full, full...), "querier", false, "[] the demo has at most 40 processes"},
	} {
		if got := fmt.Sprintln(additions(c.layout, c.like, c.newZone)); got != c.want+"\n" {
			t.Errorf("like %s: got %s, want %s", c.like, got, c.want)
		}
	}
}

// TestControl changes the processes of a small cluster, and ends it while one is paused.
func TestControl(t *testing.T) {
	tempod, tmp := testbin.Path(t, "tempod"), t.TempDir()
	t.Setenv("TMPDIR", tmp)
	n, err := newNodes(tempod, WritePaths[0], time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := n.close(); err != nil || len(leftovers(t, tmp)) > 0 {
			t.Errorf("got %v and left %v, want nothing", err, leftovers(t, tmp))
		}
	})
	n.layout, n.progress = []process{{"ingester", "ingester-a-0", "a"}}, newProgress(Options{Out: io.Discard})
	if err := n.startAll(t.Context()); err != nil {
		t.Fatal(err)
	}
	c := &Cluster{nodes: n}
	for _, step := range []struct {
		run        func(context.Context, string) (string, error)
		name, want string
	}{
		{c.Add, "ingester-a-0", "added ingester-a-1"},
		{c.Kill, "ingester-a-0", "killed ingester-a-0"},
		{c.Pause, "ingester-a-0", "ingester-a-0 does not run"},
		{c.Restart, "ingester-a-0", "restarted ingester-a-0"},
		{c.Pause, "ingester-a-1", "paused ingester-a-1"},
		{c.Pause, "ingester-a-1", "continued ingester-a-1"},
		{c.Pause, "ingester-a-1", "paused ingester-a-1"},
	} {
		got, err := step.run(t.Context(), step.name)
		if err != nil {
			got = err.Error()
		}
		if got != step.want {
			t.Fatalf("got %q, want %q", got, step.want)
		}
	}
	if _, err := do(t.Context(), "GET", "http://"+n.all[0].addrs["http"]+"/metrics", "", nil); err != nil {
		t.Errorf("after the restart: %v", err)
	}
}
