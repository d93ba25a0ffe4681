package dedup

import (
	"context"
	"sort"
	"strconv"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/internal/planner"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Estimated memory, per span.
const (
	sizeRow    = 24  // the sets and trees of a scan; its columns are counted as they are read
	sizeShared = 24  // the identity of a span whose trace lies in several segments
	sizeJoined = 128 // a span of a joined segment
)

// Unit is a part of a request that can be evaluated independently: a segment and the rows that count.
type Unit struct {
	Source  string // for messages
	origin  int    // the index of its source, unless it is joined
	info    columnar.Info
	seg     columnar.Segment
	live    columnar.Bitmap // nil: all rows
	parts   []segmentTraces // of a joined segment, which Begin creates
	noMatch bool            // dictionaries or bloom filters rule out a match
	chosen  bool            // see Chosen
	// nearHidden says that the dictionaries of the segment may have values of hidden rows.
	nearHidden bool
	roots      *sharedRoots // of its traces, in other segments; may be nil
	lazyFields bool         // see Options.LazyFields
	oneOf      int          // see OneOf
}

// Info returns the size and the time range of the unit, for scheduling.
func (u *Unit) Info() *columnar.Info { return &u.info }

// OneOf returns the number of units that [Units] has returned with this one.
func (u *Unit) OneOf() int { return u.oneOf }

// Gap returns the gap that the unit leaves if its evaluation fails.
func (u *Unit) Gap(err error) gap.Gap { return gap.FromError(gap.Unreadable, u.Source, err) }

// Whole returns the segment of the unit if all of its rows count and no other segment adds to them, else nil.
func (u *Unit) Whole() columnar.Segment {
	if u.roots != nil || u.live != nil && u.live.Count() < u.info.Rows {
		return nil
	}
	return u.seg
}

// Recaller returns the segment of the unit if it can keep results, and a text that identifies the rows that count and
// what they show of other segments.
func (u *Unit) Recaller() (_ columnar.Recaller, rows string) {
	r, _ := u.seg.(columnar.Recaller)
	if r == nil || u.Whole() != nil {
		return r, ""
	}
	key := appendWords(nil, u.live)
	if u.roots != nil {
		key = appendWords(key, []uint64{u.roots.hash})
	}
	return r, strconv.FormatUint(xxhash.Sum64(key), 16)
}

// Begin starts a scan of the unit. The caller ends the scan.
func (u *Unit) Begin(ctx context.Context, s *eval.Scan) error {
	seg, err := u.segment(ctx)
	if err != nil {
		return err
	}
	s.Begin(ctx, seg, u.live)
	if !u.lazyFields {
		s.Fields()
	}
	if u.nearHidden {
		s.SetNearHidden()
	}
	if u.roots != nil {
		s.SetRoots(&u.roots.Roots)
	}
	return s.Take(sizeRow * int64(s.Len))
}

// segment returns the segment of the unit and creates joined ones.
func (u *Unit) segment(ctx context.Context) (columnar.Segment, error) {
	if u.seg != nil {
		return u.seg, nil
	}
	if err := budget.FromContext(ctx).Take(sizeJoined * int64(u.info.Rows)); err != nil {
		return nil, err
	}
	return newJoined(ctx, u.parts)
}

// Options selects spans and says how the copies and parts of their traces are combined.
type Options struct {
	Tenant     string
	Tokens     []ring.TokenRange // only traces with these tokens; nil: all
	IDs        []IDRange         // only traces with these ids; nil: all
	Start, End int64             // Unix ns; only segments with a span in [Start, End]; 0: open
	// Margin adds the segments that are at most this far from [Start, End]. They only complete the traces of the others.
	Margin time.Duration
	// RecentBlockTokens replaces Tokens for sources with [UseRecentBlock]. With JoinTraces, the traces of other sources get
	// their spans from these as well; without it, spans of other sources count unless a recent block has them too.
	RecentBlockTokens []ring.TokenRange

	JoinTraces  bool        // evaluate the parts of a trace together; otherwise only count each span once
	OnlyRoots   bool        // JoinTraces serves only to tell root spans from others, for RootNames and for TraceTimes
	Candidates  *Candidates // which traces can be in the result; nil: unknown
	NewestFirst bool        // the result needs the newest traces
	RareShare   float64     // find the candidates first if their estimated share of the spans is lower
	Ranker      Ranker      // the result needs only the traces that it selects; nil: all
	Run         Runner
	LazyFields  bool // joined units get [columnar.Info.Fields] only from [eval.Scan.Fields]
	AllowShares bool // the division may fail with a [*SharesError]

	// These apply with OnlyRoots.
	RootNames     bool // the request shows or tests the name or the service of each trace's first root
	SkipsChildren bool // only root spans count
	NoRootTest    bool // the request does not tell root spans from others
	TraceTimes    bool // the request shows or tests the duration of each trace
}

// SetUse sets the options that follow from what a request needs of whole traces.
func (o *Options) SetUse(u planner.TraceUse) {
	o.JoinTraces, o.OnlyRoots = u != planner.TraceUse{}, !u.Joined
	o.RootNames, o.TraceTimes, o.NoRootTest = u.RootNames, u.Times, !u.RootTest
	o.Margin = u.Margin()
	if u.JoinsSpans() {
		o.Margin = planner.AnyTime
	}
}

// Widen adds a margin to both ends of a time range in Unix ns. A bound of 0 is open.
func Widen(start, end int64, margin time.Duration) (from, to int64) {
	if end != 0 {
		end = max(end, end+int64(margin)) // without an overflow
	}
	return max(start-int64(margin), min(start, 0)), end
}

// SegmentUnits returns one unit per segment with a span in [start, end], newest first. Spans that several segments have
// are in several units.
func SegmentUnits(ctx context.Context, sources []columnar.Source, start, end int64) []*Unit {
	var units []*Unit
	for origin, src := range sources {
		for _, seg := range src.Segments() {
			info, lost := seg.Info(), excluded(ctx, src, seg)
			if OutsideTime(info, start, end) || lost.Count() == info.Rows {
				continue
			}
			u := &Unit{Source: src.Name(), origin: origin, info: *info, seg: seg, nearHidden: hiddenOf(src)[seg] != nil}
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

// OutsideTime reports whether a segment has no span in [start, end]; 0 is open.
func OutsideTime(info *columnar.Info, start, end int64) bool {
	return info.Rows == 0 || start != 0 && info.End < start || end != 0 && info.Start > end
}

// Units divides the segments of the sources into independent units, newest first.
func Units(ctx context.Context, sources []columnar.Source, o Options) ([]*Unit, error) {
	units, _, err := newDivider(o).divide(ctx, sources, 0)
	return units, err
}

// NewestUnits is [Units] for a search that needs no more than limit traces and prefers new ones. limited reports that the
// units contain only some of the matching traces. If these turn out to be too few, call Units.
func NewestUnits(
	ctx context.Context, sources []columnar.Source, o Options, limit int,
) (units []*Unit, limited bool, err error) {
	return newDivider(o).divide(ctx, sources, limit)
}
