package replicas

import (
	"context"
	"errors"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/support/durable"
)

// grownName is an empty object, which says that the cluster has had three ingesters.
const grownName = bucket.ClusterIDPrefix + "three-ingesters"

// grownTimeout bounds a request for that object.
const grownTimeout = 3 * time.Second

// Growth remembers that a cluster has had three ingesters. By default a single ingester stores the only copy of a span,
// which suits a new cluster. The users of a grown one rely on surviving the loss of a disk, so it refuses spans
// instead.
//
// The fact is kept on the disk of each ingester, for a start while the bucket is down, and in the bucket, for a start
// on a new disk. A nil Growth refuses nothing. Safe for concurrent use.
type Growth struct {
	Bucket    bucket.Bucket
	File      string // empty in a process without an ingester, which only reads the fact
	Ingesters func() *ring.Ring

	isGrown atomic.Bool
	isRead  bool // the bucket has responded
}

var errShrunk = errors.New("this cluster has had three ingesters, and only one is left, which would have the only " +
	"copy of each span; start another ingester, or accept single copies with " +
	"ingester.lifecycler.ring.replication_factor: 1")

// Refusal returns an error while the ring of a grown cluster has fallen to one copy by itself.
func (g *Growth) Refusal() error {
	if g == nil || !g.isGrown.Load() {
		return nil
	}
	if r := g.Ingesters(); r.Config().ReplicationFactor == 1 && r.PublishedFactor() > 1 {
		return errShrunk
	}
	return nil
}

// Load reads what earlier processes have noted. Call it before the process takes spans.
func (g *Growth) Load(ctx context.Context, bucketIsDown bool) {
	if _, err := os.Stat(g.File); err == nil {
		g.isGrown.Store(true)
	} else if !bucketIsDown {
		g.read(ctx)
	}
}

func (g *Growth) read(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, grownTimeout)
	defer cancel()
	_, err := g.Bucket.Stat(ctx, grownName)
	g.isRead = err == nil || errors.Is(err, bucket.ErrNotFound)
	if err == nil {
		g.isGrown.Store(true)
	}
}

// Run watches the ring until the cluster has grown, and notes that. It returns when ctx ends.
func (g *Growth) Run(ctx context.Context) error {
	for !g.isGrown.Load() && clock.Sleep(ctx, time.Second) == nil {
		healthy, _ := g.Ingesters().AllHealthy(ring.Reporting, time.Now()) // an empty ring has none
		if len(healthy.Instances) >= 3 {
			g.isGrown.Store(true)
		} else if !g.isRead {
			g.read(ctx)
		}
	}
	for g.File != "" && g.isGrown.Load() && g.note(ctx) != nil {
		if clock.Sleep(ctx, time.Minute) != nil {
			break
		}
	}
	<-ctx.Done()
	return nil
}

// note writes the file and the object, unless they exist.
func (g *Growth) note(ctx context.Context) error {
	_, onDisk := os.Stat(g.File)
	if onDisk != nil {
		onDisk = durable.WriteFile(g.File, nil)
	}
	ctx, cancel := context.WithTimeout(ctx, grownTimeout)
	defer cancel()
	_, inBucket := g.Bucket.Stat(ctx, grownName)
	if errors.Is(inBucket, bucket.ErrNotFound) {
		inBucket = g.Bucket.Put(ctx, grownName, strings.NewReader(""), 0)
	}
	return errors.Join(onDisk, inBucket)
}
