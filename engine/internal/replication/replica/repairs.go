package replica

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"
)

// urgentFor is how long large copies run at full speed after a query has had to wait for them. It is longer than the
// pauses of a waiting query.
const urgentFor = 5 * time.Second

// repairs follows the transfers of a replica, to pace them and to tell operators what is left. Safe for concurrent use.
//
// One large transfer runs at a time, and after each batch it rests for as long as the batch has taken. So it uses at
// most half of a core on both replicas together, and less of a busy machine's.
type repairs struct {
	mu       sync.Mutex
	expected map[*transfer]int // spans that each transfer has yet to copy
	began    time.Time         // when expected stopped being empty
	done     int               // spans copied since then
	last     time.Time         // when a transfer last found or copied more than a few spans
	urgent   time.Time         // when a query last had to wait
	batch    int               // spans in one call; 0 before the first
}

// batchTime is the time that a batch should take. It is far below copyTimeout, because a batch that runs out of time
// is lost, and a busy machine would repeat it forever.
const batchTime = time.Second

// batchSize returns the number of spans that the next call should fetch.
func (p *repairs) batchSize() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return cmp.Or(p.batch, keysPerFetch)
}

// noteBatch adapts the size of the batches to a batch that has succeeded or failed after some time.
func (p *repairs) noteBatch(spans int, took time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if spans > fewSpans { // the time of fewer spans is mostly the overhead of a call
		fits := int64(spans) * int64(batchTime) / int64(max(took, time.Millisecond))
		p.batch = int(min(max(fits, 2*fewSpans), keysPerFetch))
	}
}

// expect notes about how many spans a transfer has yet to copy.
func (p *repairs) expect(t *transfer, spans int, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.expected) == 0 {
		p.expected = map[*transfer]int{}
		p.began = now
		p.done = 0
	}
	p.expected[t] = spans
	if spans > fewSpans {
		p.last = now
	}
}

func (p *repairs) end(t *transfer) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.expected, t)
}

func (p *repairs) copied(spans int, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.done += spans
	if spans > fewSpans {
		p.last = now
	}
}

func (p *repairs) skipRests(now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.urgent = now
}

func (p *repairs) isUrgent(now time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return now.Sub(p.urgent).Abs() < urgentFor
}

func (p *repairs) lastCopy() time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.last
}

// left estimates the spans that are yet to be copied, and the time for that, which is 0 if it is not known yet. Each
// missing span is offered by several peers, and copied from one.
func (p *repairs) left(offers int, now time.Time) (spans int, takes time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	sum := 0
	for _, n := range p.expected {
		sum = sum + n
		spans = max(spans, n)
	}
	spans = max(spans, sum/max(offers, 1))
	if p.done > 0 {
		takes = time.Duration(float64(now.Sub(p.began)) * float64(spans) / float64(p.done))
	}
	return spans, takes
}

// Recovery describes the work that a replica has left after a restart or a change of the ring.
type Recovery struct {
	Spans int           // about so many are yet to be copied, of those that the replica has found so far
	Takes time.Duration // about so long; 0 if that is not known yet
	// Awaits names the absent instances whose share the replica does not copy yet. It begins after CopiesIn.
	Awaits   []string
	CopiesIn time.Duration
}

// Recovery returns the zero value if the replica has nothing to copy but the spans of a few failed pushes.
func (r *Reconciler) Recovery() (out Recovery) {
	now := r.lock()
	defer r.mu.Unlock()
	c := r.core
	cfg := c.placed.ring.Config()
	if spans, takes := r.repairs.left(cfg.ReplicationFactor-1, now); spans > fewSpans {
		out.Spans = spans
		out.Takes = takes
	}
	postponed := func(to *conn) bool { return to.link.debt.postponed }
	if c.awaitsReturn(now) && slices.ContainsFunc(r.connect(now), postponed) {
		out.Awaits = slices.Sorted(maps.Keys(c.absent))
		out.CopiesIn = cfg.HeartbeatTimeout
		for _, a := range c.absent {
			out.CopiesIn = min(out.CopiesIn, a.heard.Add(cfg.HeartbeatTimeout).Sub(now))
		}
	}
	return out
}
