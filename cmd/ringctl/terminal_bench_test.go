package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/testing/terminal"
)

// The size of the cluster.
const (
	manyMembers    = 1000
	manyTokens     = 512
	manyPartitions = 1000
	beatEvery      = 5 * time.Second
	beatTimeout    = time.Minute
)

// largeCluster is a large cluster behind three gossip members. All instances send heartbeats.
type largeCluster struct {
	*clienttest.Cluster
	rings map[string]*ring.Desc
	// dead is an instance that has stopped. last is the time of its last heartbeat.
	dead atomic.Pointer[string]
	last atomic.Int64
}

// newPartitions returns partitions with evenly distributed tokens, and the ring of the two owners of each.
func newPartitions(now time.Time) (*partition.Desc, *ring.Desc) {
	parts, stores := partition.NewDesc(), ring.NewDesc()
	const step = 1 << 32 / (manyPartitions * manyTokens)
	for p := range int32(manyPartitions) {
		tokens := make([]uint32, manyTokens)
		for t := range tokens {
			tokens[t] = uint32(t*manyPartitions+int(p)) * step
		}
		parts.Partitions[p] = partition.Partition{ID: p, Tokens: tokens, State: partition.Active, StateTimestamp: now.Unix() - 3600}
		for _, zone := range []string{"a", "b"} {
			id := fmt.Sprintf("live-store-%s-%d", zone, p)
			partition.AddOwner(parts, id, p, partition.OwnerActive, now)
			stores.Instances[id] = ring.Instance{ID: id, Addr: "10.1.0.1:9095", Zone: zone, State: ring.Active, RegisteredTimestamp: now.Unix()}
		}
	}
	return parts, stores
}

func newLargeCluster(b *testing.B) *largeCluster {
	b.Helper()
	cluster, err := clienttest.Start(b.Context(), clienttest.Config{Live: true, Gossip: 200 * time.Millisecond, PullPush: 30 * time.Second})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { cluster.Close() })
	now := time.Now()
	parts, stores := newPartitions(now)
	if err := cluster.PutPartitions("collectors/livestore-partitions", parts); err != nil {
		b.Fatal(err)
	}
	c := &largeCluster{Cluster: cluster, rings: map[string]*ring.Desc{
		"collectors/ring": clienttest.Ring("ingester", manyMembers, manyTokens, now, "a", "b", "c"), "collectors/live-store": stores}}
	for key, d := range c.rings {
		i := 0
		for id := range d.Instances {
			clienttest.Edit(d, id, clienttest.HeartbeatAge(now, time.Duration(i)*time.Second%beatEvery))
			i++
		}
		if err := cluster.Put(key, d); err != nil {
			b.Fatal(err)
		}
	}
	return c
}

// sendHeartbeats sends the heartbeats of all instances until ctx ends.
func (c *largeCluster) sendHeartbeats(ctx context.Context) error {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for {
		now := time.Now()
		for key, d := range c.rings {
			due := ring.NewDesc()
			for id, in := range d.Instances {
				if dead := c.dead.Load(); dead != nil && *dead == id {
					c.last.Store(in.Timestamp)
				} else if in.Timestamp <= now.Add(-beatEvery).Unix() {
					in.Timestamp = now.Unix()
					d.Instances[id], due.Instances[id] = in, in
				}
			}
			if err := c.Put(key, due, "node-0"); err != nil {
				return err
			}
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return nil
		}
	}
}

// BenchmarkTop measures the dashboard in a terminal, on a cluster with 1,000 ingesters of 512 tokens and 1,000 partitions
// with two owners. It requires tmux and /proc, and takes some minutes.
func BenchmarkTop(b *testing.B) {
	ringctl, _ := programs(b)
	for _, how := range []string{"observe", "join"} {
		b.Run(how, func(b *testing.B) {
			c := newLargeCluster(b)
			ctx, cancel := context.WithCancel(b.Context())
			beats := make(chan error, 1)
			go func() { beats <- c.sendHeartbeats(ctx) }()
			began := time.Now()
			args := []string{ringctl, "--seeds", strings.Join(c.Seeds(), ","), "--heartbeat-timeout", beatTimeout.String(), "top", "--" + how}
			if how == "join" {
				args = append(args, "--advertise", "127.0.0.1:0")
			}
			u := openTerminal(b, terminal.Config{Args: args, Width: 200, Height: 60})
			u.see("1,000/1,000", "livestore-partitions", "Copies in ingester")
			first := time.Since(began)
			for b.Loop() {
				measureKeys(u)
				measureIdle(u, ringctl)
				measureFailure(u, c)
			}
			b.ReportMetric(first.Seconds(), "s-to-first-screen")
			b.ReportMetric(0, "ns/op")
			if err := u.Close(); err != nil {
				b.Fatal(err)
			}
			waitRemoved(b, b.TempDir(), ringctl)
			cancel()
			if err := <-beats; err != nil {
				b.Fatal(err)
			}
		})
	}
}

// measureKeys measures the time from a key press to the changed screen.
func measureKeys(u *user) {
	b := u.t.(*testing.B)
	u.press([]string{"2"}, "1,000 instances, timeout")
	var took []time.Duration
	for i := range 40 {
		next := fmt.Sprintf("▸ ingester-%d ", i+1)
		began := time.Now()
		u.press([]string{"j"}, next)
		took = append(took, time.Since(began))
	}
	slices.Sort(took)
	b.ReportMetric(float64(took[len(took)/2].Microseconds())/1e3, "ms/key-p50")
	b.ReportMetric(float64(took[len(took)*95/100].Microseconds())/1e3, "ms/key-p95")
	u.press([]string{"1"}, "Rings")
}

// idleTime is the duration of the measurement without input.
const idleTime = time.Minute

// measureIdle measures the CPU time and memory of the dashboard without input.
func measureIdle(u *user, program string) {
	b := u.t.(*testing.B)
	running, err := terminal.Processes(b.Context(), program)
	if err != nil || len(running) != 1 {
		b.Fatalf("want one process: %v, %v", running, err)
	}
	pid := running[0].PID
	user, system := cpu(b, pid)
	timer := time.NewTimer(idleTime)
	defer timer.Stop()
	<-timer.C
	userAfter, systemAfter := cpu(b, pid)
	percent := func(d time.Duration) float64 { return 100 * d.Seconds() / idleTime.Seconds() }
	b.ReportMetric(percent(userAfter-user), "%cpu-user")
	b.ReportMetric(percent(systemAfter-system), "%cpu-system")
	b.ReportMetric(percent(userAfter-user+systemAfter-system), "%cpu-idle")
	status, err := os.ReadFile(filepath.Join("/proc", strconv.Itoa(pid), "status"))
	if err != nil {
		b.Fatal(err)
	}
	for line := range strings.Lines(string(status)) {
		var kb int
		switch {
		case strings.HasPrefix(line, "VmRSS:"):
			fmt.Sscanf(line, "VmRSS: %d", &kb) //nolint:errcheck // zero is reported
			b.ReportMetric(float64(kb)/1024, "MiB-rss")
		case strings.HasPrefix(line, "VmHWM:"):
			fmt.Sscanf(line, "VmHWM: %d", &kb) //nolint:errcheck // zero is reported
			b.ReportMetric(float64(kb)/1024, "MiB-rss-peak")
		}
	}
}

// cpu returns the CPU time of a process.
func cpu(b *testing.B, pid int) (user, system time.Duration) {
	b.Helper()
	stat, err := os.ReadFile(filepath.Join("/proc", strconv.Itoa(pid), "stat"))
	if err != nil {
		b.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(stat), ") ")
	f := strings.Fields(rest)
	u, err1 := strconv.Atoi(f[11])
	s, err2 := strconv.Atoi(f[12])
	if err1 != nil || err2 != nil {
		b.Fatalf("stat of %d: %q", pid, stat)
	}
	const tick = time.Second / 100 // USER_HZ
	return time.Duration(u) * tick, time.Duration(s) * tick
}

// measureFailure stops an instance and measures the time from its heartbeat timeout to the message on the overview.
func measureFailure(u *user, c *largeCluster) {
	b := u.t.(*testing.B)
	dead := "ingester-7"
	c.dead.Store(&dead)
	silence := time.NewTimer(beatTimeout / 2)
	defer silence.Stop()
	<-silence.C
	u.see("unhealthy: ingester-7")
	due := time.Unix(c.last.Load(), 0).Add(beatTimeout)
	b.ReportMetric(time.Since(due).Seconds(), "s-after-timeout")
}
