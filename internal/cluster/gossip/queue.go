package gossip

import (
	"container/list"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// maxGossip limits the pairs sent in packets; larger ones use streams. memberlist encodes the length of each part
	// of a packet in 16 bits without a check, so a part of 64 KiB or more would corrupt the others.
	maxGossip = 32 << 10
	// maxPerCall keeps the number of parts of a packet below 255, the largest value of its count byte.
	maxPerCall = 200
	// packetSize limits the packets that memberlist builds.
	packetSize = 60000
)

// entryID identifies the subject of a queued message: a newer message about the same entry replaces an older one.
type entryID struct{ key, entry string }

// queue holds the changes to gossip, one message per entry. Local changes go first, then those sent the fewest times,
// then the oldest. It replaces memberlist's queue, which can lose messages: it may assign an id twice, so that one
// item replaces an unrelated one.
type queue struct {
	mu    sync.Mutex
	items map[entryID]*list.Element
	tiers [4][]*list.List // by number of transmissions; indexed by the tier constants
	bytes int
	own   int

	urgent int           // messages for packets that are more than heartbeats
	delay  time.Duration // between packets that contain heartbeats only
	beat   time.Time     // of the last of them

	resting map[entryID]*queued // changes that wait for their repetition; never also in items

	hasLarge   chan struct{} // gets a value when a large message is queued
	mayShorten atomic.Bool   // every member reads short heartbeats
	patient    atomic.Bool   // heartbeats wait for twice the delay
	byZone     atomic.Bool   // heartbeats wait for [Cluster.sendHeartbeatsByZone]
}

// The tiers of a queue. Messages of the large ones are sent over streams.
const (
	tierOwn = iota
	tierForwarded
	tierLargeOwn
	tierLargeForwarded
)

type queued struct {
	id      entryID
	msg     []byte
	short   []byte // may replace msg after its first transmission; nil if there is no short form
	tier    int
	beat    bool // a heartbeat and nothing else
	sent    int
	repeats int       // rounds of transmissions after the first
	due     time.Time // of the next round, while it rests
}

// repeatPauses are the pauses before a change is gossiped again, in units of the queue's delay. All transmissions of a
// round take less than a second, so a node that is unreachable for that long misses them. Heartbeats repeat the entry of
// an instance, but partitions and tombstones would wait for the next exchange of the whole state.
var repeatPauses = [...]time.Duration{2, 6}

// newQueue returns an empty queue that holds heartbeats back for up to delay.
func newQueue(delay time.Duration) *queue {
	return &queue{
		items: map[entryID]*list.Element{}, resting: map[entryID]*queued{}, delay: delay, hasLarge: make(chan struct{}, 1),
	}
}

// put queues a message about an entry in place of an older one. short is its short form, or nil. A forwarded change
// that replaces a local one keeps its priority, and a heartbeat that replaces another change is sent as soon, because
// it contains that change.
func (q *queue) put(id entryID, msg, short []byte, own, beat bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	delete(q.resting, id)
	it := &queued{id: id, msg: msg, tier: tierForwarded}
	if e := q.items[id]; e != nil {
		old := e.Value.(*queued)
		if beat && !old.beat {
			// The heartbeat only finishes the transmissions of the change. If it began them again, they would never end
			// where they take longer than a heartbeat period, as in a large cluster with Tempo's gossip settings.
			it.sent, it.repeats = old.sent, old.repeats
		}
		own, beat = own || old.isOwn(), beat && old.beat
		q.remove(e)
	}
	it.beat = beat
	if own {
		it.tier = tierOwn
	}
	if beat && !own { // its own node sends it whole, in case no other node has the present entry
		it.short = short
	}
	if len(msg) >= maxGossip {
		it.tier += tierLargeOwn
		select {
		case q.hasLarge <- struct{}{}:
		default:
		}
	}
	q.push(it)
}

func (it *queued) isOwn() bool    { return it.tier == tierOwn || it.tier == tierLargeOwn }
func (it *queued) isUrgent() bool { return !it.beat && it.tier < tierLargeOwn }

func (q *queue) push(it *queued) {
	q.bytes += len(it.msg)
	if it.isOwn() {
		q.own++
	}
	if it.isUrgent() {
		q.urgent++
	}
	tier := &q.tiers[it.tier]
	for len(*tier) <= it.sent {
		*tier = append(*tier, list.New())
	}
	q.items[it.id] = (*tier)[it.sent].PushBack(it)
}

func (q *queue) remove(e *list.Element) {
	it := e.Value.(*queued)
	q.tiers[it.tier][it.sent].Remove(e)
	delete(q.items, it.id)
	q.bytes -= len(it.msg)
	if it.isOwn() {
		q.own--
	}
	if it.isUrgent() {
		q.urgent--
	}
}

// wait reports whether the next packet can wait because it would contain heartbeats only. memberlist asks for the packets
// of one round, one for each receiver, within a small part of the delay.
func (q *queue) wait(now time.Time) bool {
	if q.urgent > 0 {
		return false
	}
	if q.byZone.Load() && q.delay > 0 {
		return true
	}
	since := now.Sub(q.beat)
	if since >= 2*q.delay || (since >= q.delay && !q.patient.Load()) {
		q.beat = now
		return false
	}
	return since > q.delay/10
}

// skipDelay ends the delay of heartbeats.
func (q *queue) skipDelay() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.delay = 0
}

// take returns the next messages for one packet: at most limit bytes, with overhead added to each message, and at
// most maxPerCall messages. It drops messages that have been taken `times` times.
func (q *queue) take(overhead, limit, times int) [][]byte {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.wake(time.Now())
	if q.wait(time.Now()) {
		return nil
	}
	return q.fill(overhead, limit, times)
}

// takeNow is take without the delay of heartbeats. It returns nothing while other changes are queued, because
// memberlist then sends the heartbeats with those changes, to all zones.
func (q *queue) takeNow(overhead, limit, times int) [][]byte {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.urgent > 0 {
		return nil
	}
	return q.fill(overhead, limit, times)
}

// fill picks the messages for one packet. The caller holds mu.
func (q *queue) fill(overhead, limit, times int) [][]byte {
	return q.pick(q.tiers[:tierLargeOwn], times, maxPerCall, func(n int) bool {
		if n+overhead > limit {
			return false
		}
		limit -= n + overhead
		return true
	})
}

// takeLarge returns the next message that is too large for packets, or nil.
func (q *queue) takeLarge(times int) []byte {
	q.mu.Lock()
	defer q.mu.Unlock()
	if msgs := q.pick(q.tiers[tierLargeOwn:], times, 1, func(int) bool { return true }); len(msgs) > 0 {
		return msgs[0]
	}
	return nil
}

// pick returns up to most messages that accept allows, and counts their transmission.
func (q *queue) pick(from [][]*list.List, times, most int, accept func(n int) bool) [][]byte {
	var chosen []*list.Element
	var msgs [][]byte
	skips := 0
	for _, tiers := range from {
		for _, l := range tiers {
			for e := l.Front(); e != nil && len(msgs) < most && skips < 2*maxPerCall; e = e.Next() {
				if msg := q.form(e.Value.(*queued)); accept(len(msg)) {
					chosen, msgs = append(chosen, e), append(msgs, msg)
				} else {
					skips++
				}
			}
		}
	}
	for _, e := range chosen {
		it := e.Value.(*queued)
		q.remove(e)
		if it.sent++; it.sent < times {
			q.push(it)
		} else if it.isUrgent() && q.delay > 0 && it.repeats < len(repeatPauses) {
			it.due, q.resting[it.id] = time.Now().Add(repeatPauses[it.repeats]*q.delay), it
		}
	}
	return msgs
}

// form returns the bytes for the next transmission of a message.
func (q *queue) form(it *queued) []byte {
	if it.short != nil && it.sent > 0 && q.mayShorten.Load() {
		return it.short
	}
	return it.msg
}

// wake queues the changes whose repetition is due. They count as forwarded, so that a shutdown does not wait for them.
func (q *queue) wake(now time.Time) {
	for id, it := range q.resting {
		if !now.Before(it.due) {
			delete(q.resting, id)
			q.push(&queued{id: id, msg: it.msg, tier: tierForwarded, repeats: it.repeats + 1})
		}
	}
}

// size returns the number of queued messages, the number of those about local changes, and their total bytes.
func (q *queue) size() (all, own, bytes int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.items), q.own, q.bytes
}
