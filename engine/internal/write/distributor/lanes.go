package distributor

import (
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
)

// Applications without a collector often export a span or two at a time, and a call to a replica costs more than
// storing those. So small pushes that arrive during a call to the same replica leave together when that call returns.
// OTLP messages concatenate, and a replica names the traces that it refuses, so a refusal affects only the exports
// with spans of those traces. Any other error counts as a failure of that replica for each export of the call.

const (
	// smallPush is the size up to which a push waits for others.
	smallPush = 8 << 10
	// fullBundle is the size at which they leave at once. A replica can still name all their traces.
	fullBundle = 64 << 10
	// maxHold bounds the wait, so that a slow replica does not take twice as long.
	maxHold = 5 * time.Millisecond
	// A shared call occupies its lane for at least holdPerPush for each of its pushes, up to maxPace. A fast replica
	// would otherwise get many calls of a few pushes, and sync its log for each.
	holdPerPush = 250 * time.Microsecond
	maxPace     = 4 * time.Millisecond
)

// laneKey identifies the pushes that may share a call.
type laneKey struct {
	path                  Path
	replica, addr, tenant string
	period                int64           // of their receipt, see [peer.DigestPeriod]
	settings              query.Placement // a call names one placement
}

// bundle holds the pushes of one call.
type bundle struct {
	otlp  []byte
	call  func(otlp []byte) error
	done  []func(error)
	timer *time.Timer // set if it has waited
}

// lane exists while calls of its key are under way.
type lane struct {
	calls   int
	waiting *bundle // may be nil
}

// lanes runs the pushes of a distributor. The zero value is ready, and safe for concurrent use.
type lanes struct {
	running sync.WaitGroup // a bundle waits only while a call occupies its lane

	mu    sync.Mutex
	byKey map[laneKey]*lane
}

// push passes spans to call, or to the call of another push with the key, and then its error to done. It returns at
// once, and does not change otlp.
func (l *lanes) push(key laneKey, otlp []byte, call func(otlp []byte) error, done func(error)) {
	if len(otlp) > smallPush {
		l.run(func() { done(call(otlp)) })
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byKey == nil {
		l.byKey = map[laneKey]*lane{}
	}
	own := l.byKey[key]
	if own == nil {
		own = &lane{waiting: &bundle{otlp: otlp, call: call, done: []func(error){done}}}
		l.byKey[key] = own
		l.start(key, own)
		return
	}
	if own.waiting == nil {
		own.waiting = &bundle{call: call, timer: time.AfterFunc(maxHold, func() {
			l.mu.Lock()
			defer l.mu.Unlock()
			l.start(key, own)
		})}
	}
	b := own.waiting
	b.otlp, b.done = append(b.otlp, otlp...), append(b.done, done)
	if len(b.otlp) >= fullBundle {
		l.start(key, own)
	}
}

// start makes the call of the waiting bundle, if there is one. The caller holds mu.
func (l *lanes) start(key laneKey, own *lane) {
	b := own.waiting
	if b == nil {
		return
	}
	if b.timer != nil {
		b.timer.Stop()
	}
	own.waiting, own.calls = nil, own.calls+1
	l.run(func() {
		began := time.Now()
		err := b.call(b.otlp)
		if len(b.done) == 1 { // the next push of a single sender must find the lane free
			l.finish(key, own)
			b.done[0](err)
			return
		}
		for _, done := range b.done {
			done(err)
		}
		time.Sleep(min(time.Duration(len(b.done))*holdPerPush, maxPace) - time.Since(began))
		l.finish(key, own)
	})
}

func (l *lanes) finish(key laneKey, own *lane) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.start(key, own)
	own.calls--
	if own.calls == 0 {
		delete(l.byKey, key)
	}
}

// run makes a call in a goroutine of its own.
func (l *lanes) run(call func()) {
	l.running.Go(func() {
		growStack(0)
		call()
	})
}

// growStack gives a new goroutine the stack that a call through gRPC needs. Growing it now copies two frames once.
// Within the call, it would double three times with dozens of frames, which is a tenth of a distributor's CPU time.
//
//go:noinline
func growStack(at int) byte {
	var room [12 << 10]byte
	room[at] = 1
	return room[len(room)-1]
}
