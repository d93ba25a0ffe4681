package register

import (
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// This file has a model of the design, and explores all its interleavings. It shares only the rule with the product.
//
// A ring has three members, and a fourth disk may join. Two distributors each send one span to any replicas, as they
// would with any view of the ring: to a quorum of two or, under a lower replication factor, to
// one. Disks die at any moment. Every message and every write to the bucket may be delayed for ever, which is also
// how the bucket fails. A query may come in any state, and hear any of the living disks.
//
// The model assumes that the ring shows a disk as healthy for as long as it lives, and that it loses no living disk.

const (
	modelDisks = 4
	bucketAt   = modelDisks // the index of the bucket among those who know records
)

// givenUp stands for a replica that never responds, so that an export times out.
const givenUp set = 1 << 7

// set is a set of disks or of spans.
type set uint8

func (s set) has(n int) bool { return s&(1<<n) != 0 }
func (s set) size() int      { return bits.OnesCount8(uint8(s)) }

// version is a record of a disk. A later version replaces an earlier one.
type version uint8

const (
	unknown version = iota
	twoCopies
	oneCopy
	twoCopiesAgain
	closed
)

func (v version) copies() int { return [...]int{0, 2, 1, 2, 0}[v] }

// world is a state of the model.
type world struct {
	alive    set
	knows    [modelDisks + 1][modelDisks]version // the latest version of a record is knows[d][d]
	fenced   [modelDisks]version
	spans    [modelDisks]set
	uploaded set
	stopped  set // in good order

	sentTo, storedBy [2]set // for each span
	acked            set

	// The members collect evidence since a moment: each of copiedBy has copied from all members.
	collects bool
	copiedBy set
}

// design says which parts of the design the model has.
type design struct {
	fence, evidence, ask bool
	trustsBucket         bool // a query takes the bucket in place of any witnesses
	hurries              bool // the members do not wait for the exports in progress
	staysSilent          bool // a disk that stops does not pass on its records
	// These bound the model.
	joins, weakens bool
	deaths, spans  int
}

// label describes a step by a format and its two arguments.
type label struct {
	format string
	a, b   uint8
}

func (l label) String() string {
	return fmt.Sprintf(l.format, []any{l.a, l.b}[:strings.Count(l.format, "%")]...)
}

type step struct {
	what label
	to   world
}

func (w *world) isOpen(d int) bool { return w.knows[d][d].copies() > 0 }

// owners returns the members that own the key of both spans. The disk that joins takes the place of the first.
func (w *world) owners() set {
	if w.alive.size() == modelDisks {
		return w.alive &^ 1
	}
	return w.alive
}

// joining returns the last disk while it lives and has not fenced its record.
func (w *world) joining() set {
	if last := modelDisks - 1; w.fenced[last] == unknown {
		return w.alive & (1 << last)
	}
	return 0
}

// changed returns the disks whose records are not those of the start.
func (w *world) changed() (all set) {
	for d := range modelDisks {
		if v := w.knows[d][d]; v > twoCopies || (v == twoCopies && d == modelDisks-1) {
			all |= 1 << d
		}
	}
	return all
}

// witnessesOf returns the disks that a list of records shows as open.
func witnessesOf(records [modelDisks]version) (all set) {
	for d, v := range records {
		if v.copies() > 0 {
			all |= 1 << d
		}
	}
	return all
}

// steps returns all that can happen next.
func (m design) steps(w world) (all []step) {
	add := func(change func(w *world), format string, args ...int) {
		next := w
		if change(&next); next != w {
			args = append(args, 0, 0)
			all = append(all, step{label{format, uint8(args[0]), uint8(args[1])}, next})
		}
	}
	m.writes(&w, add)
	m.changes(&w, add)
	m.settling(&w, add)
	return all
}

type adder func(change func(w *world), format string, args ...int)

func (m design) writes(w *world, add adder) {
	for span, to := range w.sentTo[:m.spans] {
		for q := set(1); to == 0 && q < 1<<modelDisks; q++ {
			if q&^w.alive == 0 && (q.size() == 2 || (q.size() == 1 && span == 0 && m.weakens)) {
				add(func(w *world) { w.sentTo[span] = q }, "span %d is sent to %04b", span, int(q))
			}
		}
		for d := range modelDisks {
			if !(to &^ w.storedBy[span] & w.alive).has(d) || !w.isOpen(d) {
				continue
			}
			if w.knows[d][d] == twoCopies && (to&^givenUp).size() == 1 {
				add(func(w *world) { w.knows[d][d] = oneCopy }, "disk %d claims one copy", d)
			}
			claims, fenced := w.knows[d][d].copies(), w.fenced[d].copies()
			if claims <= (to&^givenUp).size() && (!m.fence || (fenced > 0 && fenced <= (to&^givenUp).size())) {
				add(func(w *world) { w.store(span, d) }, "disk %d stores span %d", d, span)
			}
		}
	}
	for d := range modelDisks {
		if w.alive.has(d) && w.isOpen(d) && w.fenced[d] != w.knows[d][d] {
			m.fencing(w, d, add)
		}
	}
}

func (w *world) store(span, d int) {
	w.spans[d] |= 1 << span
	w.storedBy[span] |= 1 << d
	if w.storedBy[span] == w.sentTo[span] {
		w.acked |= 1 << span
	}
	if (w.sentTo[span] &^ givenUp).size() == 1 { // the evidence must be later than a weak push
		w.collects, w.copiedBy = false, 0
	}
}

func (design) fencing(w *world, d int, add adder) {
	record, witnesses, noted := w.knows[d][d], witnessesOf(w.knows[d]), set(0)
	for other := range modelDisks + 1 {
		if w.knows[other][d] >= record {
			noted |= 1 << other
		} else if other == bucketAt || w.alive.has(other) {
			add(func(w *world) { w.exchange(d, other) }, "disk %d tells %d its record", d, other)
		}
	}
	witnesses &^= w.joining() & noted
	mostOf := func(all set) bool { return all == 0 || 2*(all&noted).size() > all.size() }
	if mostOf(witnesses) || (noted.has(bucketAt) && mostOf(witnesses&w.alive)) {
		add(func(w *world) { w.fenced[d] = record }, "the record of disk %d is fenced", d)
	}
}

// exchange gives two disks the same records. The bucket gets only the record of the disk itself.
func (w *world) exchange(d, other int) {
	w.knows[other][d] = w.knows[d][d]
	for of := 0; other != bucketAt && of < modelDisks; of++ {
		latest := max(w.knows[d][of], w.knows[other][of])
		w.knows[d][of], w.knows[other][of] = latest, latest
	}
}

func (m design) changes(w *world, add adder) {
	const last = modelDisks - 1
	started := 3
	if w.knows[last][last] != unknown {
		started++
	} else if m.joins {
		add(func(w *world) {
			w.knows[last] = w.knows[bucketAt]
			w.alive, w.knows[last][last], w.collects, w.copiedBy = w.alive|1<<last, twoCopies, false, 0
		}, "disk %d joins", last)
	}
	for d := range modelDisks {
		if !w.alive.has(d) || started-w.alive.size() >= m.deaths {
			continue
		}
		dies := func(w *world) { w.alive, w.collects, w.copiedBy, w.fenced[d] = w.alive&^(1<<d), false, 0, unknown }
		add(func(w *world) { // what it has known no longer tells states apart
			dies(w)
			own := w.knows[d][d]
			w.knows[d], w.spans[d] = [modelDisks]version{}, 0
			w.knows[d][d] = own
		}, "disk %d dies", d)
		add(func(w *world) {
			dies(w)
			w.uploaded, w.knows[d][d] = w.uploaded|w.spans[d], closed
			w.spans[d] = 0
			for of := 0; of < modelDisks && !m.staysSilent; of++ {
				w.knows[bucketAt][of] = max(w.knows[bucketAt][of], w.knows[d][of])
			}
			w.stopped |= 1 << d
			w.knows[d] = w.knows[bucketAt] // what a query learns together with its last record
			w.knows[d][d] = closed
		}, "disk %d uploads its spans and its records, and stops", d)
	}
}

func (m design) settling(w *world, add adder) {
	add(func(w *world) {
		for span, by := range w.storedBy {
			if by&^w.alive != 0 && !w.acked.has(span) && !m.hurries {
				w.sentTo[span] |= givenUp
			}
		}
		w.collects = true
	}, "the members begin to collect evidence")
	for d := range modelDisks {
		if w.collects && (w.owners() &^ w.copiedBy).has(d) {
			add(func(w *world) {
				for from := range modelDisks {
					if w.alive.has(from) {
						w.spans[d] |= w.spans[from]
					}
				}
				w.copiedBy |= 1 << d
			}, "disk %d copies from all members", d)
		}
	}
	if (m.evidence && w.copiedBy != w.owners()) || w.owners().size() < 2 {
		return
	}
	var latest [modelDisks]version
	for d := range modelDisks {
		latest[d] = w.knows[d][d]
	}
	for d := range modelDisks {
		if w.alive.has(d) && latest[d] == oneCopy && w.spans[d].has(0) {
			add(func(w *world) { w.knows[d][d] = twoCopiesAgain }, "disk %d claims two copies again", d)
		}
		if !w.alive.has(d) && w.isOpen(d) && !needs(latest, ^w.alive).has(d) {
			add(func(w *world) {
				w.knows[d][d] = closed
				for n := range 2 * modelDisks { // the closer exchanges records with all members, before and after
					if other := n % modelDisks; w.alive.has(other) {
						w.exchange(bits.TrailingZeros8(uint8(w.alive)), other)
					}
				}
			}, "the record of disk %d is closed", d)
		}
	}
}

var verdicts = map[[modelDisks]version]set{}

// needs applies the rule of the product.
func needs(records [modelDisks]version, unheard set) (needed set) {
	for d := range records {
		if !unheard.has(d) {
			records[d] = unknown
		}
	}
	if known, ok := verdicts[records]; ok {
		return known
	}
	var holders []ringapi.Holder
	for d, v := range records {
		if v.copies() > 0 {
			holders = append(holders, ringapi.Holder{
				Disk: fmt.Sprint(d), State: ringapi.HolderHolds, Ring: ringapi.HeldByIngesters, Copies: v.copies(),
			})
		}
	}
	for i := range holders {
		if ringapi.HolderIsNeeded(&holders[i], holders) {
			needed |= 1 << (holders[i].Disk[0] - '0')
		}
	}
	verdicts[records] = needed
	return needed
}

// wrongQuery describes a query that is not marked and lacks an acknowledged span, or returns "".
//
// A querier knows the first three members. It asks half of them, or else the bucket.
// It may also know the latest record
// of any disk, which hurts if that record claims more. A query that takes time only finds more spans than this one.
func (m design) wrongQuery(w *world) string {
	for heard := set(0); w.acked != 0 && heard < 1<<modelDisks; heard++ {
		found := w.uploaded
		for d := range modelDisks {
			if heard.has(d) {
				found |= w.spans[d]
			}
		}
		if heard&^w.alive != 0 || w.acked&^found == 0 {
			continue
		}
		for asked := range set(1 << modelDisks) {
			for current := set(0); asked&^w.alive == 0 && current < 1<<modelDisks; current++ {
				if current&^w.changed() != 0 {
					continue
				}
				if records, ok := m.recordsOfQuery(w, asked, current); ok && needs(records, ^heard) == 0 {
					return fmt.Sprintf("a query asks %04b, hears %04b, and lacks a span", asked, heard)
				}
			}
		}
	}
	return ""
}

func (m design) recordsOfQuery(w *world, asked, current set) (_ [modelDisks]version, ok bool) {
	records := [modelDisks]version{twoCopies, twoCopies, twoCopies}
	for d := range records {
		if current.has(d) {
			records[d] = max(records[d], w.knows[d][d])
		}
		for of := 0; (current & w.stopped).has(d) && of < modelDisks; of++ {
			records[of] = max(records[of], w.knows[d][of])
		}
	}
	learn := func(from int) {
		for d := 0; m.ask && d < modelDisks; d++ {
			records[d] = max(records[d], w.knows[from][d])
		}
	}
	areHalf := func() bool {
		witnesses := witnessesOf(records) &^ (asked & w.joining())
		return 2*(asked&witnesses).size() >= witnesses.size()
	}
	for from := range modelDisks {
		if asked.has(from) {
			learn(from)
		}
	}
	if !areHalf() {
		learn(bucketAt)
	}
	return records, areHalf() || m.trustsBucket
}

// explore returns the number of states, and the shortest way to a wrong result if there is one.
func (m design) explore() (states int, way string) {
	first := world{alive: 0b0111, fenced: [modelDisks]version{twoCopies, twoCopies, twoCopies}}
	for _, who := range []int{0, 1, 2, bucketAt} {
		first.knows[who] = first.fenced
	}
	cameFrom := map[world]step{first: {}}
	for queue := []world{first}; len(queue) > 0; queue = queue[1:] {
		if wrong := m.wrongQuery(&queue[0]); wrong != "" {
			steps := []string{wrong}
			for w := queue[0]; w != first; w = cameFrom[w].to {
				steps = append(steps, cameFrom[w].what.String())
			}
			slices.Reverse(steps)
			return len(cameFrom), strings.Join(steps, "\n")
		}
		for _, s := range m.steps(queue[0]) {
			if _, seen := cameFrom[s.to]; !seen {
				cameFrom[s.to], queue = step{s.what, queue[0]}, append(queue, s.to)
			}
		}
	}
	return len(cameFrom), ""
}

func TestTheModelGivesNoWrongResult(t *testing.T) {
	testsize.OnlyLong(t)
	for _, m := range []design{
		{spans: 1, joins: true, deaths: 2}, {spans: 1, weakens: true, deaths: 2}, {spans: 2, deaths: 2},
		{spans: 1, joins: true, weakens: true, deaths: 1},
	} {
		m.fence, m.evidence, m.ask = true, true, true
		states, way := m.explore()
		if t.Logf("%+v: %d states", m, states); way != "" {
			t.Errorf("%+v:\n%s", m, way)
		}
	}
}

func TestTheModelNeedsEachPartOfTheDesign(t *testing.T) {
	for _, m := range []design{
		{evidence: true, ask: true, joins: true}, {evidence: true, ask: true, weakens: true},
		{fence: true, evidence: true, joins: true}, {fence: true, evidence: true, ask: true, trustsBucket: true, joins: true},
		{fence: true, evidence: true, ask: true, hurries: true, deaths: 1},
		{fence: true, evidence: true, ask: true, staysSilent: true, weakens: true, deaths: 1},
		{fence: true, ask: true, deaths: 1}, {fence: true, ask: true, weakens: true},
	} {
		m.spans = 1
		if _, way := m.explore(); way == "" {
			t.Errorf("%+v gives no wrong result", m)
		} else {
			t.Logf("%+v:\n%s", m, way)
		}
	}
}
