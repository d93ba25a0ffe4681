package dedup

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"math/bits"
	"slices"
	"sort"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/query/budget"
	"github.com/ringctl/ringctl/engine/query/eval"
	"github.com/ringctl/ringctl/engine/trace"
)

// Estimated memory, per span.
const (
	sizeRow    = 24  // the sets and trees of a scan; its columns are counted as they are read
	sizeShared = 24  // the identity of a span whose trace lies in several segments
	sizeJoined = 128 // a span of a joined segment
)

// Unit is a part of a request that can be evaluated independently: a segment and the rows that count.
type Unit struct {
	Source   string // for messages
	info     columnar.Info
	seg      columnar.Segment
	live     columnar.Bitmap // nil: all rows
	parts    []segmentTraces // of a joined segment, which Begin creates
	deferred *deferredJoin
	noMatch  bool // dictionaries or bloom filters rule out a match
	chosen   bool // see Chosen
}

// deferredJoin finds the parts of a joined unit when it is evaluated.
type deferredJoin struct {
	c            *Candidates
	segments     []*segment // before the shared traces were removed from them
	sharedTraces int
}

// Info returns the size and the time range of the unit, for scheduling.
func (u *Unit) Info() *columnar.Info { return &u.info }

// Whole returns the segment of the unit if all of its rows count, else nil.
func (u *Unit) Whole() columnar.Segment {
	if u.live != nil && u.live.Count() < u.info.Rows {
		return nil
	}
	if c, ok := u.seg.(eval.CachedSegment); ok {
		return c.Segment
	}
	return u.seg
}

// Begin starts a scan of the unit. The caller ends the scan.
func (u *Unit) Begin(ctx context.Context, s *eval.Scan) error {
	seg, err := u.segment(ctx)
	if err != nil {
		return err
	}
	s.Begin(ctx, seg, u.live)
	return s.Take(sizeRow * int64(s.Len))
}

// segment returns the segment of the unit and creates joined ones.
func (u *Unit) segment(ctx context.Context) (columnar.Segment, error) {
	if u.seg != nil {
		return u.seg, nil
	}
	parts, rows := u.parts, u.info.Rows
	if u.deferred != nil {
		wanted, err := u.deferred.c.find(ctx, u.deferred.segments, u.deferred.sharedTraces)
		if err != nil {
			return nil, err
		}
		var all Unit
		for _, p := range u.deferred.segments {
			traces := slices.DeleteFunc(slices.Clone(p.shared), func(t sharedTrace) bool { return !wanted.Has(uint32(t.index)) })
			all.addPart(segmentTraces{p, traces})
		}
		parts, rows = all.parts, all.info.Rows
	}
	if err := budget.FromContext(ctx).Take(sizeJoined * int64(rows)); err != nil {
		return nil, err
	}
	return newJoined(ctx, parts)
}

// Options selects spans and says how the copies and parts of their traces are combined.
type Options struct {
	Tenant     string
	Tokens     []TokenRange // only traces with these tokens; nil: all
	IDs        []IDRange    // only traces with these ids; nil: all
	Start, End int64        // Unix ns; only segments with a span in [Start, End]; 0: open
	// RecentBlockTokens replaces Tokens for sources with [UseRecentBlock]. With JoinTraces, the traces of other sources get
	// their spans from these as well; without it, spans of other sources count unless a recent block has them too.
	RecentBlockTokens []TokenRange

	JoinTraces  bool        // evaluate the parts of a trace together; otherwise only count each span once
	OnlyRoots   bool        // JoinTraces serves only to tell root spans from others
	Candidates  *Candidates // which traces can be in the result; nil: unknown
	NewestFirst bool        // the result needs the newest traces
	RareShare   float64     // find the candidates first if their estimated share of the spans is lower
	Ranker      Ranker      // the result needs only the traces that it selects; nil: all
	Run         Runner
}

// SegmentUnits returns one unit per segment with a span in [start, end], newest first. Spans that several segments have
// are in several units.
func SegmentUnits(ctx context.Context, sources []columnar.Source, start, end int64) []*Unit {
	var units []*Unit
	for _, src := range sources {
		for _, seg := range src.Segments() {
			info, lost := seg.Info(), columnar.Excluded(ctx, seg)
			if outsideTime(info, start, end) || lost.Count() == info.Rows {
				continue
			}
			u := &Unit{Source: src.Name(), info: *info, seg: seg}
			if lost != nil {
				u.live = columnar.NewBitmap(info.Rows)
				u.live.Fill(info.Rows)
				u.live.AndNot(lost)
			}
			units = append(units, u)
		}
	}
	sort.SliceStable(units, func(i, j int) bool { return units[i].info.End > units[j].info.End })
	return units
}

// outsideTime reports whether a segment has no span in [start, end]; 0 is open.
func outsideTime(info *columnar.Info, start, end int64) bool {
	return info.Rows == 0 || start != 0 && info.End < start || end != 0 && info.Start > end
}

// divider divides the segments of one request into units.
type divider struct {
	Options
	tokens, recentTokens tokenSet
	candidateIDs         map[trace.ID]struct{} // the candidates, if they were found first; nil: all traces
	limit                int                   // number of traces that suffice; 0: all are needed
	estimated            bool                  // segment.mayMatch is set
	limited              bool                  // only some of the candidates were chosen
}

// Units divides the segments of the sources into independent units, newest first.
func Units(ctx context.Context, sources []columnar.Source, o Options) ([]*Unit, error) {
	return newDivider(o).divide(ctx, sources)
}

func newDivider(o Options) *divider {
	if o.Run == nil {
		o.Run = Sequential
	}
	return &divider{Options: o, tokens: newTokenSet(o.Tokens), recentTokens: newTokenSet(o.RecentBlockTokens)}
}

// maxJoined is the approximate number of spans of a joined segment.
const maxJoined = 1 << 16

// segment is a segment of a source while the request is divided.
type segment struct {
	source   string
	use      Use
	seg      eval.CachedSegment
	info     *columnar.Info
	traces   *columnar.Traces
	live     columnar.Bitmap
	lost     columnar.Bitmap // damaged and hidden rows; nil: none
	shared   []sharedTrace   // traces that other segments have parts of, by trace number
	found    bool            // has a trace that can be in the result, if these were found first
	ruledOut bool            // the search for the newest traces has found that mayMatch is false
	mayMatch bool            // dictionaries and bloom filters allow one of the conditions of the candidates
}

type sharedTrace struct {
	number uint32 // in the segment
	index  int    // among all shared traces
}

// divide returns the units, newest first.
func (c *divider) divide(ctx context.Context, sources []columnar.Source) ([]*Unit, error) {
	whole := budget.FromContext(ctx)
	own := whole.Part()
	defer own.Release()
	ctx = budget.NewContext(ctx, own)
	named := c.takeNamedTraces(sources)
	var segments []*segment
	for _, src := range sources {
		for _, seg := range src.Segments() {
			info := seg.Info()
			lost := columnar.Excluded(ctx, seg)
			if outsideTime(info, c.Start, c.End) || outside(c.IDs, info) || lost.Count() == info.Rows {
				continue
			}
			p := &segment{source: src.Name(), use: useOf(src), seg: eval.NewCachedSegment(seg, whole), info: info, lost: lost}
			if p.use == UseToExclude {
				p.live = columnar.NewBitmap(info.Rows)
			}
			segments = append(segments, p)
		}
	}
	if c.blocksFirst() {
		recentBlocksFirst(segments)
	}
	if err := c.maskAll(ctx, segments); err != nil {
		return nil, err
	}
	sharedTraces, err := c.choose(ctx, segments, named)
	if err == nil && !c.limited {
		sharedTraces, err = c.findShared(ctx, segments)
	}
	if err != nil {
		return nil, err
	}
	if c.limited {
		segments = slices.DeleteFunc(segments, func(p *segment) bool { return !p.found })
	}
	if err := c.applyUses(ctx, segments, sharedTraces); err != nil {
		return nil, err
	}
	if err := c.keepBest(ctx, segments, sharedTraces); err != nil {
		return nil, err
	}
	if err := c.dropRepeated(ctx, segments); err != nil {
		return nil, err
	}
	for _, p := range segments {
		p.seg.Freeze()
	}
	units, err := c.countOnce(ctx, segments, sharedTraces)
	if err != nil {
		return nil, err
	}
	if c.blocksFirst() {
		if err := c.maskRecentBlocks(ctx, segments); err != nil {
			return nil, err
		}
	}
	for _, p := range segments {
		if c.candidateIDs != nil && !p.found {
			continue
		}
		if p.live == nil || !p.live.Empty() {
			units = append(units, &Unit{Source: p.source, info: *p.info, seg: p.seg, live: p.live, noMatch: c.estimated && !p.mayMatch})
		}
	}
	for _, u := range units {
		u.chosen = c.candidateIDs != nil
	}
	sort.SliceStable(units, func(i, j int) bool {
		if a, b := units[i].seg == nil, units[j].seg == nil; a != b && !c.NewestFirst {
			return b // joining is expensive, and the other units may suffice
		}
		return units[i].info.End > units[j].info.End
	})
	return units, nil
}

// countOnce makes every span of the shared traces count once: in units of their own, or in one of the segments.
func (c *divider) countOnce(ctx context.Context, segments []*segment, sharedTraces int) ([]*Unit, error) {
	if sharedTraces == 0 {
		return nil, nil
	}
	all, err := identify(ctx, segments, c.Run)
	if err == nil {
		err = dropEqual(ctx, segments, all, sharedTraces)
	}
	switch {
	case err != nil:
		return nil, err
	case c.JoinTraces && (!c.OnlyRoots || all.pairsShareIDs(segments)):
		return c.joinShared(ctx, segments, sharedTraces)
	}
	return nil, dropCopies(ctx, segments, all)
}

// maskAll selects the undamaged rows within the ranges of tokens and ids.
func (c *divider) maskAll(ctx context.Context, segments []*segment) error {
	tokens := func(p *segment) tokenSet {
		if p.use == UseRecentBlock {
			return nil // chosen later by RecentBlockTokens
		}
		return c.tokens
	}
	masked := func(p *segment) bool { return (tokens(p) != nil || !within(c.IDs, p.info)) && p.use != UseToExclude }
	ctx, end := planSegments(ctx, traceIDs, segments, masked)
	defer end()
	for _, p := range segments {
		if masked(p) {
			if err := c.maskTo(ctx, p, tokens(p)); err != nil {
				return err
			}
		}
		if p.lost != nil {
			p.ensureLive()
			p.live.AndNot(p.lost)
		}
	}
	return nil
}

func (c *divider) maskTo(ctx context.Context, p *segment, tokens tokenSet) error {
	t, err := p.load(ctx)
	if err != nil {
		return err
	}
	p.live = columnar.NewBitmap(p.info.Rows)
	for i, id := range t.IDs {
		if i&255 == 0 && ctx.Err() != nil { // there may be many ranges
			return ctx.Err()
		}
		if !inIDs(c.IDs, id) || tokens != nil && !tokens.has(trace.Token(c.Tenant, id)) {
			continue
		}
		if t.Perm == nil {
			p.live.SetRange(t.Offsets[i], t.Offsets[i+1])
			continue
		}
		for _, row := range t.Perm[t.Offsets[i]:t.Offsets[i+1]] {
			p.live.Set(row)
		}
	}
	return nil
}

// tokenSet is a list of disjoint ranges in ascending order.
type tokenSet []TokenRange

// newTokenSet returns the union of ranges; nil stays nil.
func newTokenSet(ranges []TokenRange) tokenSet {
	if ranges == nil {
		return nil
	}
	sorted := slices.Clone(ranges)
	slices.SortFunc(sorted, func(a, b TokenRange) int { return cmp.Compare(a.First, b.First) })
	set := tokenSet{}
	for _, r := range sorted {
		if n := len(set); n > 0 && r.First <= set[n-1].Last {
			set[n-1].Last = max(set[n-1].Last, r.Last)
		} else if r.First <= r.Last {
			set = append(set, r)
		}
	}
	return set
}

func (s tokenSet) has(token uint32) bool {
	i := sort.Search(len(s), func(i int) bool { return s[i].Last >= token })
	return i < len(s) && s[i].First <= token
}

func (p *segment) load(ctx context.Context) (*columnar.Traces, error) {
	if p.traces == nil {
		t, err := p.seg.Traces(ctx)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", p.source, err)
		}
		p.traces = t
	}
	return p.traces, nil
}

func (p *segment) ensureLive() {
	if p.live == nil {
		p.live = columnar.NewBitmap(p.info.Rows)
		p.live.Fill(p.info.Rows)
	}
}

// findShared numbers the traces that lie in several segments. It compares only segments whose id ranges overlap, and
// only the candidates if these are few.
func (c *divider) findShared(ctx context.Context, segments []*segment) (sharedTraces int, err error) {
	byID := slices.Clone(segments)
	sort.SliceStable(byID, func(i, j int) bool { return bytes.Compare(byID[i].info.MinID[:], byID[j].info.MinID[:]) < 0 })
	overlap := slices.ContainsFunc(segments, func(p *segment) bool { return !p.info.Unique })
	for i := 1; i < len(byID); i++ {
		overlap = overlap || compareIDs(byID[i].info.MinID, byID[i-1].info.MaxID) <= 0
	}
	if overlap && c.Candidates != nil {
		c.estimated = true
		sharedTraces, ids, err := c.Candidates.findRare(ctx, segments, c.RareShare, c.Run)
		if c.candidateIDs = ids; ids != nil || err != nil {
			return sharedTraces, err
		}
	}
	var groups [][]*segment
	for i := 0; i < len(byID); {
		end, last := i+1, byID[i].info.MaxID
		for end < len(byID) && bytes.Compare(byID[end].info.MinID[:], last[:]) <= 0 {
			if bytes.Compare(byID[end].info.MaxID[:], last[:]) > 0 {
				last = byID[end].info.MaxID
			}
			end++
		}
		if end-i > 1 {
			groups = append(groups, byID[i:end])
		}
		i = end
	}
	err = c.loadTraces(ctx, segments, groups)
	for i := 0; i < len(groups) && err == nil; i++ {
		sharedTraces, err = numberSharedIDs(ctx, groups[i], sharedTraces)
	}
	return sharedTraces, err
}

// loadTraces reads the trace ids of the segments in the groups, in the order in which they are stored.
func (c *divider) loadTraces(ctx context.Context, segments []*segment, groups [][]*segment) error {
	wanted := map[*segment]bool{}
	for _, p := range slices.Concat(groups...) {
		wanted[p] = p.traces == nil
	}
	segments = slices.DeleteFunc(slices.Clone(segments), func(p *segment) bool { return !wanted[p] })
	ctx, end := planSegments(ctx, traceIDs, segments, nil)
	defer end()
	return c.Run(len(segments), func(i int) error {
		_, err := segments[i].load(ctx)
		return err
	})
}

// occurrence is a trace in a segment.
type occurrence struct {
	id     trace.ID
	seg    *segment
	order  int // of the segment
	number uint32
}

// With one bit per bitsPerID ids, few different ids share a bit. maxIDBits limits the memory to two bitmaps of 16 MB;
// with more ids, more are compared.
const (
	bitsPerID = 32
	maxIDBits = 27
)

// numberSharedIDs numbers the traces that several of the segments have, starting from sharedTraces. A first pass marks
// the bits that several ids have; a second one compares only the ids with such a bit.
func numberSharedIDs(ctx context.Context, segments []*segment, sharedTraces int) (int, error) {
	n := 0
	for _, p := range segments {
		t, err := p.load(ctx)
		if err != nil {
			return 0, err
		}
		n += len(t.IDs)
	}
	shift := 64 - min(maxIDBits, bits.Len(uint(n*bitsPerID)))
	if err := budget.FromContext(ctx).Take(1 << (64 - shift) / 4); err != nil { // two bitmaps
		return 0, err
	}
	once, twice := columnar.NewBitmap(1<<(64-shift)), columnar.NewBitmap(1<<(64-shift))
	for _, p := range segments {
		for i := range p.traces.IDs {
			if i&4095 == 0 && ctx.Err() != nil {
				return 0, ctx.Err()
			}
			bit := bitOf(&p.traces.IDs[i], shift)
			if once.Has(bit) {
				twice.Set(bit)
			}
			once.Set(bit)
		}
	}
	var occurrences []occurrence
	for order, p := range segments {
		for i := range p.traces.IDs {
			if i&4095 == 0 && ctx.Err() != nil {
				return 0, ctx.Err()
			}
			if twice.Has(bitOf(&p.traces.IDs[i], shift)) {
				occurrences = append(occurrences, occurrence{p.traces.IDs[i], p, order, uint32(i)})
			}
		}
	}
	return numberShared(ctx, occurrences, sharedTraces)
}

func bitOf(id *trace.ID, shift int) uint32 {
	h := binary.LittleEndian.Uint64(id[8:]) ^ binary.LittleEndian.Uint64(id[:8])*0x9E3779B97F4A7C15
	return uint32(h * 0xD6E8FEB86659FD93 >> shift)
}

// numberShared numbers the traces with several occurrences by ascending id.
func numberShared(ctx context.Context, occurrences []occurrence, sharedTraces int) (int, error) {
	err := eval.Sort(ctx, occurrences, func(a, b occurrence) int { return cmp.Or(compareIDs(a.id, b.id), cmp.Compare(a.order, b.order)) })
	if err != nil {
		return 0, err
	}
	for i := 0; i < len(occurrences); {
		end := i + 1
		for end < len(occurrences) && occurrences[end].id == occurrences[i].id {
			end++
		}
		if end-i > 1 {
			for _, x := range occurrences[i:end] {
				x.seg.shared = append(x.seg.shared, sharedTrace{x.number, sharedTraces})
			}
			sharedTraces++
		}
		i = end
	}
	return sharedTraces, nil
}

// joinShared removes the shared traces from their segments and returns joined units of those that can be in the result.
func (c *divider) joinShared(ctx context.Context, segments []*segment, sharedTraces int) ([]*Unit, error) {
	whole := withShared(segments)
	wanted := columnar.NewBitmap(sharedTraces)
	wanted.Fill(sharedTraces)
	if c.Candidates != nil {
		if u := c.deferJoin(whole, sharedTraces); u != nil {
			removeShared(segments)
			return []*Unit{u}, nil
		}
		var err error
		if wanted, err = c.Candidates.find(ctx, whole, sharedTraces); err != nil {
			return nil, err
		}
	}
	removeShared(segments)
	return joinedUnits(ctx, whole, wanted, sharedTraces)
}

// withShared copies the segments that have shared traces.
func withShared(segments []*segment) []*segment {
	var out []*segment
	for _, p := range segments {
		if len(p.shared) > 0 {
			before := *p
			out = append(out, &before)
		}
	}
	return out
}

// deferJoin returns one unit for all shared traces, which selects the candidates when it is evaluated. It returns nil
// if the traces are too large for that.
func (c *divider) deferJoin(segments []*segment, sharedTraces int) *Unit {
	u := &Unit{Source: joinedSource, deferred: &deferredJoin{c: c.Candidates, segments: segments, sharedTraces: sharedTraces}}
	for _, p := range segments {
		for _, t := range p.shared {
			u.info.Rows += p.rowsOf(t)
		}
		u.info.End = max(u.info.End, p.info.End)
	}
	if u.info.Rows > maxJoined || len(segments) > 2*maxJoinedParts {
		return nil
	}
	return u
}

func (p *segment) appendRows(t uint32, dst []uint32) []uint32 {
	for k := p.traces.Offsets[t]; k < p.traces.Offsets[t+1]; k++ {
		row := k
		if p.traces.Perm != nil {
			row = p.traces.Perm[k]
		}
		if p.live == nil || p.live.Has(row) {
			dst = append(dst, row)
		}
	}
	return dst
}

// removeShared masks the shared traces in their segments.
func removeShared(segments []*segment) {
	var rows []uint32
	for _, p := range segments {
		if len(p.shared) == 0 {
			continue
		}
		p.live = p.live.Clone() // copies of the segment keep theirs
		p.ensureLive()
		for _, t := range p.shared {
			rows = p.appendRows(t.number, rows[:0])
			for _, row := range rows {
				p.live.Unset(row)
			}
		}
	}
}
