package robustness

import (
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// The headline of ringctl status must agree with what clients see, in both directions.
const (
	ruleHeadline   = "the headline does not say that requests work while they keep failing"
	ruleFalseAlarm = "the headline does not say that requests fail while they keep succeeding"
)

// headlineDelay is the time for which the headline may differ from what clients see. Users send nothing in that time,
// so the processes must notice the change by themselves.
const headlineDelay = 15 * time.Second

// watch compares the headline with the requests since the last fault or repair.
type watch struct {
	// doubts has the end of a failed request after which the headline said that such requests work.
	doubts map[series]time.Time
	// passedAt is the time at which all requests had succeeded although the headline said that some fail.
	passedAt time.Time
	isCalm   bool // the headline has stopped saying that
	failures int  // of all requests
	// before is the headline before the present requests, and readAt its time.
	before model.Headline
	readAt time.Time
}

// series identifies the requests of one kind to one process.
type series struct {
	process *process
	what    string
}

func serviceOf(h model.Headline, kind int) model.Service {
	return [...]model.Service{writes: h.Writes, queries: h.Queries}[kind]
}

// readHeadline returns the headline of ringctl status, or an empty one if no node responds. During a split it reads all
// views, as the doctor and the dashboard do, because the other side is down in the view of a single node.
func (w *world) readHeadline() (h model.Headline) {
	ringctl, isSplit := w.ringctl, w.isSplit() // the next step changes them
	w.blocking(func() {
		if isSplit {
			views, _ := ringctl.Views(w.ctx) // the error names the nodes that are down
			h = model.HeadlineOf(views...)
		} else if s, err := ringctl.Snapshot(w.ctx); err == nil {
			h = model.HeadlineOf(s)
		}
	})
	return h
}

// prepareRepeat reads the headline before requests that have failed are repeated.
func (w *world) prepareRepeat() {
	if x := w.watch; len(x.doubts) > 0 {
		x.readAt = time.Now()
		x.before = w.readHeadline()
	}
}

// judgeHeadline follows each request. It reports whether the request should be repeated after headlineDelay.
func (w *world) judgeHeadline(n *node, key series, kind int, failure error) (repeat bool) {
	x := w.watch
	since, isDoubted := x.doubts[key]
	switch {
	case failure == nil:
	case slices.ContainsFunc(w.lostBlocks, func(id block.ID) bool { return strings.Contains(failure.Error(), id) }):
		// The manual says that a single unreadable block shows only while queries keep meeting it.
	case !isDoubted:
		if failedAt := time.Now(); serviceOf(w.readHeadline(), kind) == model.Working {
			x.doubts[key] = failedAt
			return true
		}
	case x.readAt.Sub(since) < headlineDelay:
		return true
	case serviceOf(x.before, kind) == model.Working:
		w.violate(ruleHeadline, "%s at %s still fails after %s, but the headline is %q: %v",
			key.what, n.name, x.readAt.Sub(since).Round(time.Second), x.before.Text, failure)
	default:
		w.counts["failures that the headline noticed by itself"]++
	}
	delete(x.doubts, key)
	return false
}

// judgeAlarm checks that the headline stops saying that requests fail once the faults have ended and all entrances
// serve them. It reports whether it should be called again after headlineDelay.
func (w *world) judgeAlarm() (repeat bool) {
	x, entrances := w.watch, w.entrances()
	if x.isCalm || !w.isWhole() || w.stores["traces"].condition != bucketUp || !w.kafka.works() {
		return false
	}
	readAt, h := time.Now(), w.readHeadline()
	if h.Writes != model.Failing && h.Queries != model.Failing {
		x.isCalm = true
		if !x.passedAt.IsZero() {
			w.counts["repairs that the headline noticed by itself"]++
		}
		return false
	}
	for _, n := range entrances {
		if n.isReady() {
			w.useCluster(n, true)
		}
	}
	isFront := func(n *node) bool { return n.front && n.isMember() }
	switch {
	case x != w.watch || x.failures > 0 || len(entrances) < len(w.nodesWhere(isFront)):
		x.passedAt, x.failures = time.Time{}, 0
		return false
	case x.passedAt.IsZero():
		x.passedAt = time.Now()
	case readAt.Sub(x.passedAt) >= headlineDelay:
		w.violate(ruleFalseAlarm, "all requests have succeeded for %s, but the headline is %q",
			readAt.Sub(x.passedAt).Round(time.Second), h.Text)
	}
	return true
}
