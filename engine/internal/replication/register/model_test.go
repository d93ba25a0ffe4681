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
// A ring has three members, and a fourth disk may join. Or the disks found the ring, and each begins with only its own
// record. Two distributors each send one span to any replicas, as they would with any view of the ring: to a quorum of
// two or, under a lower replication factor, to one. Disks die at any moment. Every message and every write to the
// bucket may be delayed for ever, which is also how the bucket fails. A query may come in any state, and hear any of
// the living disks.
//
// The model assumes that the ring loses no living disk, and shows it as healthy unless the network is split. Both sides
// of a split show each other as unhealthy.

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
	isNew    set // is no witness yet
	hasRead  set // the bucket, after writing its own record
	// met has the disks that have responded to each founder as witnesses.
	met [modelDisks]set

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
	staysSilent          bool // a disk closes a record without passing on the others
	skipsBucket          bool // a query is content with half of the witnesses, even if a disk is away or it finds none
	foundsBlindly        bool // a disk that finds no majority does not read the bucket
	vouchesEarly         bool // a new disk becomes a witness although only the bucket has fenced its record
	// These bound the model.
	joins, weakens, founds bool
	deaths, spans          int
	cutOff                 set // one side of a split
	oneZone                set // two disks that share a zone; each other disk has its own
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

// joining returns the living disks that are no witnesses yet.
func (w *world) joining() set { return w.alive & w.isNew }

// weigh returns the weight of those witnesses that are in a set.
func (m design) weigh(some, witnesses set) int {
	weight := 2 * (some & witnesses).size()
	if witnesses&m.oneZone == m.oneZone {
		weight -= (some & m.oneZone).size()
	}
	return weight
}

// sideOf returns the disks that the ring of a disk may show as healthy.
func (m design) sideOf(d int) set {
	if m.cutOff.has(d) {
		return m.cutOff
	}
	return ^m.cutOff
}

// changed returns the disks whose records are not those of the start.
func (m design) changed(w *world) (all set) {
	for d := range modelDisks {
		if v := w.knows[d][d]; v > twoCopies || (v == twoCopies && (d == modelDisks-1 || m.founds)) {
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
		if w.alive.has(d) && w.isOpen(d) && (w.fenced[d] != w.knows[d][d] || w.isNew.has(d)) {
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

func (m design) fencing(w *world, d int, add adder) {
	record, witnesses, noted := w.knows[d][d], witnessesOf(w.knows[d]), set(0)
	for other := range modelDisks + 1 {
		if w.knows[other][d] >= record {
			noted |= 1 << other
		}
		if (!noted.has(other) || m.founds) && (other == bucketAt || w.alive.has(other)) {
			add(func(w *world) {
				w.exchange(d, other)
				if m.founds && other != bucketAt {
					w.met[d] |= 1 << other &^ w.isNew
				}
			}, "disk %d tells %d its record", d, other)
		}
	}
	if m.founds && noted.has(bucketAt) && w.isNew.has(d) {
		add(func(w *world) {
			for of, v := range w.knows[bucketAt] {
				w.knows[d][of] = max(w.knows[d][of], v)
			}
			w.hasRead |= 1 << d
		}, "disk %d reads the bucket", d)
	}
	witnesses &^= w.isNew & noted
	if m.founds {
		noted &= w.met[d] | 1<<bucketAt
	}
	mostOf := func(all set) bool { return m.weigh(noted, all) > m.weigh(^noted, all) }
	healthy := witnesses & w.alive & m.sideOf(d)
	hasBucket := noted.has(bucketAt) && (w.hasRead.has(d) || !m.founds || m.foundsBlindly)
	isMajority := mostOf(witnesses) || (witnesses == 0 && hasBucket)
	if isMajority || (hasBucket && (healthy == 0 || mostOf(healthy))) {
		add(func(w *world) {
			w.fenced[d] = record
			if isMajority || m.vouchesEarly {
				w.isNew, w.hasRead, w.met[d] = w.isNew&^(1<<d), w.hasRead&^(1<<d), 0
			}
		}, "the record of disk %d is fenced", d)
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
			w.knows[last], w.isNew = w.knows[bucketAt], w.isNew|1<<last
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
			m.handOver(w, d)
			w.stopped |= 1 << d
			w.knows[d] = w.knows[bucketAt] // what a query learns together with its last record
			w.knows[d][d] = closed
		}, "disk %d uploads its spans and its records, and stops", d)
	}
}

// handOver gives the bucket the records that a disk knows.
func (m design) handOver(w *world, d int) {
	for of := 0; of < modelDisks && !m.staysSilent; of++ {
		w.knows[bucketAt][of] = max(w.knows[bucketAt][of], w.knows[d][of])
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
				m.handOver(w, bits.TrailingZeros8(uint8(w.alive)))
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
// A querier knows the first three members, unless they found the ring. It asks half of the witnesses, and reads the
// bucket if a disk is away. It may also know the latest record of any disk, which hurts if that record claims more. A
// query that takes time only finds more spans than this one.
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
				if current&^m.changed(w) != 0 {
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
	var records [modelDisks]version
	if !m.founds {
		records = [modelDisks]version{twoCopies, twoCopies, twoCopies}
	}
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
		return m.weigh(asked, witnesses) >= m.weigh(^asked, witnesses)
	}
	for from := range modelDisks {
		if asked.has(from) {
			learn(from)
		}
	}
	away := witnessesOf(records) &^ (w.alive & m.sideOf(bits.TrailingZeros8(uint8(asked))%modelDisks))
	if !areHalf() || (!m.skipsBucket && (away != 0 || asked&^w.joining() == 0)) {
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
	if m.founds {
		first = world{alive: 0b0111, isNew: 0b0111}
		for d := range 3 {
			first.knows[d][d] = twoCopies
		}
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
		{spans: 1, joins: true, weakens: true, deaths: 1}, {spans: 1, weakens: true, cutOff: 0b0001, deaths: 1},
		{spans: 1, founds: true, deaths: 1}, {spans: 1, joins: true, oneZone: 0b1001, deaths: 2},
	} {
		m.fence, m.evidence, m.ask = true, true, true
		states, way := m.explore()
		if t.Logf("%+v: %d states", m, states); way != "" {
			t.Errorf("%+v:\n%s", m, way)
		}
	}
}

func TestTheModelNeedsEachPartOfTheDesign(t *testing.T) {
	testsize.NotShort(t)
	for _, m := range []design{
		{evidence: true, ask: true, joins: true}, {evidence: true, ask: true, weakens: true},
		{fence: true, evidence: true, joins: true}, {fence: true, evidence: true, ask: true, trustsBucket: true, joins: true},
		{fence: true, evidence: true, ask: true, hurries: true, deaths: 1},
		{fence: true, evidence: true, ask: true, staysSilent: true, weakens: true, deaths: 1},
		{fence: true, evidence: true, ask: true, skipsBucket: true, weakens: true, cutOff: 0b0001},
		{fence: true, evidence: true, ask: true, skipsBucket: true, founds: true},
		{fence: true, evidence: true, ask: true, foundsBlindly: true, founds: true},
		{fence: true, evidence: true, ask: true, vouchesEarly: true, founds: true, deaths: 1},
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
