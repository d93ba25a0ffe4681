package robustness

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/assembly"
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/virtual"
	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// environment implements [virtual.Environment].
type environment struct {
	*host
	stores map[string]*store // by the name of the bucket
}

func (e environment) OpenBucket(ctx context.Context, c *config.BucketConfig) (bucket.Bucket, error) {
	b := remoteBucket{e.stores[c.S3.Bucket], e.host}
	return b, bucket.Outage(b.call(ctx, func() error { return nil }), 0)
}

// process is a tempod under a supervisor, which starts it again if it fails.
type process struct {
	host      *host
	engine    *assembly.Engine // nil while it starts
	terminate context.CancelFunc
	ended     chan struct{}
}

// launch starts the process of a node, on the disk that the node has or on a new one.
func (w *world) launch(n *node) {
	if n.disk == nil {
		n.disk = w.newDisk(n)
	}
	cfg := config.Default(config.TargetAll, n.disk.dir)
	w.must(config.Parse(&cfg, []byte(w.configuration(n))))
	cfg.RingAdmin.JournalRetention = 0 // it would read the whole cluster in every virtual minute
	w.must(cfg.Validate())
	w.fakeReserve(cfg.Storage.Trace.WAL.Path)
	w.network.change(func() { delete(w.network.dark, n.ip) })

	p := &process{host: &host{network: w.network, ip: n.ip}, ended: make(chan struct{})}
	cfg.Ingest.Kafka.Network = p.host
	ctx, terminate := context.WithCancel(virtual.WithEnvironment(w.ctx, environment{p.host, w.stores}))
	p.terminate = terminate
	n.process, n.factor, n.backAt, n.hasLeft, n.isWiped = p, w.factor, time.Now(), false, false
	if !n.isForeign {
		w.setCondition(n, running)
	}
	log := slog.New(slog.DiscardHandler)
	if w.logs != nil {
		log = slog.New(slog.NewTextHandler(w.logs, nil)).With("node", n.id)
	}
	w.goroutines.Go(func() {
		defer close(p.ended)
		for isFirst := true; isFirst || ctx.Err() == nil; isFirst = false { // SIGTERM finds a process that runs
			e, err := assembly.Open(ctx, cfg, log, assembly.Process{})
			if err == nil {
				w.inTurn(func() { p.engine = e })
				err = e.Run(ctx)
			}
			w.inTurn(func() {
				p.engine = nil
				if ctx.Err() == nil && !n.isForeign { // a second cluster may refuse to start
					w.noteExit(n, err)
				}
			})
			_ = clock.Sleep(ctx, 10*time.Second) // the loop checks ctx
		}
	})
}

// kill ends a process as SIGKILL does. Its goroutines cannot be killed, so they shut down without a network and on a
// directory that is never used again, and the node keeps a copy of the directory as it is now.
func (w *world) kill(n *node) {
	synctest.Wait() // no goroutine is in the middle of a write to the disk
	p := n.process
	w.network.change(func() { p.host.dead = true })
	w.moveDisk(n.disk)
	p.terminate()
	n.process = nil
	w.setCondition(n, down)
}

// gracePeriod is the time from SIGTERM to SIGKILL.
const gracePeriod = 2 * time.Minute

// shutDown sends SIGTERM to some nodes at once, and returns when they have ended.
func (w *world) shutDown(nodes []*node) {
	w.terminate(nodes)
	w.awaitExit(nodes)
}

func (w *world) terminate(nodes []*node) {
	for _, n := range nodes {
		n.process.terminate()
		w.setCondition(n, stopping)
	}
}

// awaitExit kills the nodes that are still stopping after the grace period.
func (w *world) awaitExit(nodes []*node) {
	grace, cancel := context.WithTimeout(w.ctx, gracePeriod)
	defer cancel()
	for _, n := range nodes {
		ended := n.process.ended
		w.blocking(func() {
			select {
			case <-ended:
			case <-grace.Done():
			}
		})
		bucket := w.stores["traces"].condition
		n.hasLeft = grace.Err() == nil && !w.layout.noFlush &&
			slices.Contains([]string{bucketUp, bucketSlow, bucketCrawls}, bucket)
		w.kill(n)
	}
}

// awaitReady waits for some minutes until the running nodes are ready, and reports whether they are.
func (w *world) awaitReady(nodes []*node) bool {
	deadline := time.Now().Add(5 * time.Minute)
	for _, n := range nodes {
		for !n.isReady() {
			if n.condition != running || time.Now().After(deadline) {
				return false
			}
			w.sleep(250 * time.Millisecond)
		}
	}
	return true
}

// whyNotReady describes a node that should be ready.
func (n *node) whyNotReady() string {
	if n.process == nil || n.process.engine == nil {
		return n.name + " has not started"
	}
	return fmt.Sprintf("%s is not ready: %v", n.name, n.process.engine.Ready())
}
