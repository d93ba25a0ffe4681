// Package demo runs a cluster of tempod processes on this machine: three zones, nine ingesters, and traffic on two
// write paths. For the Kafka write path it has a broker of its own.
//
// [Run] starts the cluster, passes it to a function, and removes it when the function returns. If the demo is killed,
// its processes stop by themselves, and the next demo removes its directory.
package demo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync"
	"time"

	"github.com/ringctl/ringctl/client"
)

// Label is the cluster label.
const Label = "ringctl-demo"

// ReplicationFactor is that of the ingester ring.
const ReplicationFactor = 3

// Options configure a demo.
type Options struct {
	// Tempod is the path of the tempod binary. By default it is searched beside this program and on PATH.
	Tempod string
	// Out receives progress messages.
	Out io.Writer
	// Terminal allows a line in Out that changes.
	Terminal bool
	// Seed makes the traffic reproducible; 0 selects a random one.
	Seed uint64
	// WritePath selects the write path of the second tenant, see [WritePaths]; "" selects the first.
	WritePath string
	// Noisy starts with the traffic of [Cluster.ToggleNoise].
	Noisy bool
	// HeartbeatTimeout is that of all rings; 0 selects 6 seconds, so that a failure is visible soon.
	HeartbeatTimeout time.Duration
}

// Cluster is a running demo cluster.
type Cluster struct {
	Client *client.Client
	// Seeds are gossip addresses.
	Seeds []string
	// API is the URL of the query frontend.
	API              string
	HeartbeatTimeout time.Duration
	// KafkaStatus are the URLs of processes that know the state of Kafka, none without the Kafka write path.
	KafkaStatus []string

	nodes   *nodes
	traffic *traffic
	out     io.Writer
}

// Run starts a cluster, calls use when it is ready, and removes it afterwards.
func Run(ctx context.Context, o Options, use func(context.Context, *Cluster) error) error {
	tempod, err := findTempod(o.Tempod)
	if err != nil {
		return err
	}
	if n, err := removeAbandoned(os.TempDir()); err != nil {
		fmt.Fprintln(o.Out, err) // does not prevent this demo
	} else if n > 0 {
		fmt.Fprintf(o.Out, "removed the files of %d earlier demos that were killed\n", n)
	}
	if o.HeartbeatTimeout == 0 {
		o.HeartbeatTimeout = 6 * time.Second
	}
	o.WritePath = cmp.Or(o.WritePath, WritePaths[0])
	n, err := newNodes(tempod, o.WritePath, o.HeartbeatTimeout)
	if err != nil {
		return err
	}
	n.progress = newProgress(o)
	err = n.run(ctx, o, use)
	if n.progress.clear(); o.Terminal {
		fmt.Fprintln(o.Out, "stopping the processes...")
	}
	return errors.Join(err, n.close())
}

func (n *nodes) run(ctx context.Context, o Options, use func(context.Context, *Cluster) error) error {
	fmt.Fprintf(o.Out, "starting %d tempod processes in zones a, b and c...\n", len(n.layout))
	if err := n.startAll(ctx); err != nil {
		return err
	}
	// The script kills neither of these two.
	seeds := []string{n.node("distributor").addrs["gossip"], n.node("querier").addrs["gossip"]}
	zoneAware := true
	cl, err := client.New(client.Config{Seeds: seeds, Label: Label, HeartbeatTimeout: o.HeartbeatTimeout, ReplicationFactor: ReplicationFactor,
		ZoneAware: &zoneAware, Join: true, KafkaStatus: n.kafkaStatus()})
	if err != nil {
		return err
	}
	if o.Seed == 0 {
		o.Seed = rand.Uint64()
	}
	c := &Cluster{Client: cl, Seeds: seeds, API: "http://" + n.node("query-frontend").addrs["http"],
		KafkaStatus: n.kafkaStatus(), HeartbeatTimeout: o.HeartbeatTimeout,
		nodes: n, traffic: newTraffic(n.node("distributor").addrs["otlp-http"], o.WritePath, o.Seed), out: o.Out}
	if err := c.waitReady(ctx); err != nil {
		return err
	}
	if err := c.traffic.sendHistory(ctx, time.Now()); err != nil {
		return err
	}
	n.progress.clear()
	ctx, cancel := context.WithCancel(ctx)
	var sending sync.WaitGroup
	sending.Go(func() { c.traffic.run(ctx, 50*time.Millisecond) })
	c.traffic.noisy.Store(o.Noisy)
	sending.Go(func() { c.traffic.runNoise(ctx, o.Seed) })
	defer sending.Wait()
	defer cancel()
	return use(ctx, c)
}

// findTempod returns the path of the tempod binary.
func findTempod(path string) (string, error) {
	if path != "" {
		return path, nil
	}
	name := "tempod"
	if runtime.GOOS == "windows" {
		name += ".exe"
	}
	if self, err := os.Executable(); err == nil {
		beside := filepath.Join(filepath.Dir(self), name)
		if _, err := os.Stat(beside); err == nil {
			return beside, nil
		}
	}
	found, err := exec.LookPath(name)
	if err != nil {
		return "", fmt.Errorf("tempod not found beside this program or on PATH; build it with make build or pass --tempod: %w", err)
	}
	return found, nil
}
