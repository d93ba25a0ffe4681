package occupancy

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// knownSign is the sign of another process.
type knownSign struct {
	Sign
	modified time.Time
	isKin    bool // it stays so, because a split of the network must not turn a cluster into two installations
}

// check returns a process of a running installation that has a better right to the bucket, or "".
func (o *Occupancy) check(ctx context.Context) (stranger string, err error) {
	if stranger, err = o.livingRival(ctx); stranger != "" || err != nil {
		return stranger, err
	}
	if stranger, err = o.livingWorker(ctx); stranger != "" || err != nil {
		return stranger, err
	}
	if o.name == "" {
		return "", nil
	}
	isFirst := o.since.Load() == 0
	if isFirst {
		since := time.Now().UnixNano()
		for _, s := range o.signs {
			since = max(since, s.Since)
		}
		o.since.Store(since + 1 + rand.Int64N(1_000_000)) // equal numbers mean one installation
	}
	limited, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	if o.updateSign(limited, false) != nil || !isFirst { // a bucket that is full or read-only still serves
		return "", nil
	}
	return o.livingRival(ctx) // another installation may have started at the same moment
}

// livingRival returns the instance of a stranger with an earlier sign that responds to a knock, or "".
func (o *Occupancy) livingRival(ctx context.Context) (string, error) {
	if err := o.readSigns(ctx); err != nil {
		return "", err
	}
	rivals := maps.Clone(o.signs)
	if o.keepRivals(ctx, rivals); len(rivals) == 0 {
		return "", nil
	}
	// An installation that has responded before is more likely slow than dead.
	patience := 5*o.cfg.Poll/2 + time.Second/2
	if isRefusal(o.Err()) {
		patience = silenceOfTheLiving
	}
	ctx, cancel := context.WithTimeout(ctx, patience+2*requestTimeout)
	defer cancel()
	began := time.Now()
	if err := o.knock(ctx); err != nil {
		return "", err
	}
	end := time.Now().Add(patience + 3*time.Since(began)) // a slow bucket delays the response too
	for isLast := false; !isLast && len(rivals) > 0; o.keepRivals(ctx, rivals) {
		if err := clock.Sleep(ctx, o.cfg.Poll/4); err != nil {
			return "", err
		}
		isLast = time.Now().After(end)
		if stranger, err := o.responder(ctx, rivals); stranger != "" || err != nil {
			return stranger, err
		}
	}
	for name := range rivals {
		_ = o.cfg.Bucket.Delete(ctx, name) // if its process runs after all, it writes the sign again
	}
	return "", nil
}

// silenceOfTheLiving is the time after which an installation that has responded before counts as dead.
const silenceOfTheLiving = 20 * time.Second

// responder returns the instance of a rival whose sign has changed. It drops the rivals that have left.
func (o *Occupancy) responder(ctx context.Context, rivals map[string]knownSign) (string, error) {
	for name, before := range rivals {
		s, err := o.readSign(ctx, name)
		switch {
		case errors.Is(err, bucket.ErrNotFound):
			delete(rivals, name)
		case err != nil:
			return "", err
		case s.Beat != before.Beat && !o.cfg.Cluster.Has(ctx, s):
			return cmp.Or(s.Instance, name), nil
		}
	}
	return "", nil
}

// keepRivals adopts the earliest Since of this installation, and drops all signs but those of earlier strangers.
func (o *Occupancy) keepRivals(ctx context.Context, rivals map[string]knownSign) {
	since := o.since.Load()
	for name, s := range o.signs {
		s.isKin = s.isKin || (since != 0 && s.Since == since) || o.cfg.Cluster.Has(ctx, s.Sign)
		o.signs[name] = s
		if s.isKin && (since == 0 || s.Since < since) {
			since = s.Since
		}
	}
	o.since.Store(since)
	maps.DeleteFunc(rivals, func(name string, s knownSign) bool {
		return o.signs[name].isKin || (since != 0 && s.Since >= since)
	})
}

// readSigns reads the signs of the other processes.
func (o *Occupancy) readSigns(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	listed := map[string]time.Time{}
	err := o.cfg.Bucket.List(ctx, bucket.ClusterIDPrefix, func(object bucket.Object) error {
		if strings.HasPrefix(object.Name, signPrefix) {
			listed[object.Name] = object.Modified
		}
		return nil
	})
	if err != nil {
		return err
	}
	_, hasOwn := listed[o.name]
	o.noteOwnSign(hasOwn)
	delete(listed, o.name)
	signs := map[string]knownSign{}
	for name, modified := range listed {
		s := o.signs[name]
		if !s.isKin || !s.modified.Equal(modified) {
			s.Sign, err = o.readSign(ctx, name)
		}
		if errors.Is(err, bucket.ErrNotFound) {
			err = nil
			continue
		} else if err != nil {
			return err
		}
		s.modified = modified
		signs[name] = s
		o.sawSigns.Store(true)
	}
	o.signs = signs
	if o.name == "" { // a process without spans has a right to the bucket only through the replicas of its cluster
		o.since.Store(0)
	}
	return nil
}

// noteOwnSign corrects what this process knows of its sign: a stranger may have removed it, and the last process on
// this disk may have left it.
func (o *Occupancy) noteOwnSign(exists bool) {
	o.writing.Lock()
	defer o.writing.Unlock()
	if exists == (o.written == Sign{}) {
		o.written = o.cfg.Self
	}
}

// renewal is the last renewal of a worker's claim that this process has seen.
type renewal struct {
	at       time.Time // by the clock of the bucket
	seen     time.Time
	hasMoved bool
}

// workerSilence is the time after which a worker that does not renew its claim counts as dead.
const workerSilence = 2*retention.RenewEvery + 15*time.Second

// livingWorker returns a backend worker of another installation that was here first and still renews its claim, or "".
// That is the only sign of life of release 0.7.0.
func (o *Occupancy) livingWorker(ctx context.Context) (stranger string, _ error) {
	isFirst := o.workers == nil
	if (isFirst && o.SawSigns()) || (!isFirst && len(o.workers) == 0) {
		o.workers = map[string]renewal{}
		return "", nil
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	claims, err := retention.ReadClaims(ctx, o.cfg.Bucket, time.Time{})
	if err != nil {
		return "", err
	}
	latest := map[string]time.Time{}
	for _, c := range claims {
		if c.Renewed.After(latest[c.Instance]) && o.cfg.Cluster.LacksWorker(c.Instance) {
			latest[c.Instance] = c.Renewed
		}
	}
	workers := map[string]renewal{}
	for instance, at := range latest {
		r, isKnown := o.workers[instance]
		if isFirst || (isKnown && at.After(r.at)) {
			r = renewal{at: at, seen: time.Now(), hasMoved: isKnown}
		}
		if time.Since(r.seen) < workerSilence {
			workers[instance] = r
			if r.hasMoved {
				stranger = instance
			}
		}
	}
	o.workers = workers
	return stranger, nil
}
