package bucket

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/support/slowlock"
)

const (
	// probeStart stands where a cluster ID has the time of its creation.
	probeStart = "ffffffff"
	// A probe is used for probeUse. The writer of a later one removes it after probeLife.
	probeUse  = time.Minute
	probeLife = 10 * time.Minute
)

func isProbe(id string) bool { return strings.HasPrefix(id, probeStart) }

// Prober writes probes. A probe is a cluster ID that has been in the bucket only for a moment.
//
// A copy of a bucket has the IDs of its original, and an emptied bucket has lost them. So equal IDs do not show that
// two processes use the same bucket, but a process that finds the probe of another one does. Safe for concurrent use.
type Prober struct {
	Bucket Bucket

	mu      slowlock.Mutex
	id      string
	written time.Time
}

// Probe returns a probe that listings of the bucket show.
func (p *Prober) Probe(ctx context.Context) (string, error) {
	if err := p.mu.LockContext(ctx); err != nil {
		return "", err
	}
	defer p.mu.Unlock()
	if p.id != "" && time.Since(p.written) < probeUse {
		return p.id, nil
	}
	random := make([]byte, 8)
	rand.Read(random) // never returns an error
	id := fmt.Sprintf("%s%x", probeStart, random)
	if err := p.Bucket.Put(ctx, ClusterIDPrefix+id, strings.NewReader(""), 0); err != nil {
		return "", fmt.Errorf("write a probe to the bucket: %w", err)
	}
	var probes []Object
	err := p.Bucket.List(ctx, ClusterIDPrefix, func(o Object) error {
		if isProbe(strings.TrimPrefix(o.Name, ClusterIDPrefix)) {
			probes = append(probes, o)
		}
		return nil
	})
	if err != nil {
		return "", fmt.Errorf("list the probes in the bucket: %w", err)
	}
	own := slices.IndexFunc(probes, func(o Object) bool { return o.Name == ClusterIDPrefix+id })
	if own < 0 { // other processes would not find it either, and would seem to have another bucket
		return "", errors.New("the bucket does not list a probe that was just written")
	}
	p.id = id
	p.written = time.Now()
	p.removeOld(ctx, probes, probes[own].Modified)
	return id, nil
}

// removeOld removes a few outdated probes. The limit keeps a start short after many nodes have restarted together.
func (p *Prober) removeOld(ctx context.Context, probes []Object, now time.Time) {
	const limit = 3
	old := slices.DeleteFunc(probes, func(o Object) bool { return now.Sub(o.Modified) < probeLife })
	for _, o := range old[:min(len(old), limit)] {
		_ = p.Bucket.Delete(ctx, o.Name) // one that stays does no harm
	}
}
