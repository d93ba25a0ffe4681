package compactor

import (
	"cmp"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
)

// Settling is the last merge of a window. It compares its inputs with their neighbours, the other blocks that may have
// the same spans. It leaves out the spans that a neighbour keeps, and records the result in the meta of its output.
//
// Two blocks must never both leave out a span because the other has it, whatever workers run at once, with whatever
// old lists, and whichever of two conflicting merges wins. So a span is only left to a block with a later [arrival]:
//
//  1. No merge or rewrite, of any release, gives its output an earlier arrival than one of its inputs.
//  2. A merged block can lose a conflict or turn out damaged, and the stored blocks of its family are then read in its
//     place. So those must have later arrivals as well, see [settler.keeps].
//  3. Thus, if a block has left out a span, every set of visible blocks has a block with a later arrival that has the
//     span or has left it out in turn. The last block of that chain has the span.
//
// For example, A has the spans 1 and 2 and its arrival is 10:59, and B has the spans 2 and 3 and its arrival is 11:01.
// Two workers settle A and B at the same time, and each finds span 2 in the other block. The first worker replaces A
// with a block that has only span 1, because B has the later arrival. The second worker must keep span 2, because A has
// the earlier arrival. Without that order, both workers would leave out span 2, and it would be lost.
//
// The records need no such care. Blocks are immutable, so what is said of two IDs stays true, and a new block without
// records is compared by queries until it is settled too.

const (
	// maxNeighbours bounds the work of a job and the size of a meta. A block with more neighbours is not settled.
	maxNeighbours = 256
	// Old windows wait while the stored inputs of settling take more than 1/backlogShare of the visible bytes, and more
	// than smallBacklog. A bucket that was never settled would otherwise double in size within Config.Delay.
	backlogShare = 10
	smallBacklog = 256 << 20
)

// Settling describes what a job does besides merging.
type Settling struct {
	pairs []pair
}

// pair is an input of a job and a block outside the job that may share spans with it.
type pair struct {
	input, neighbour *block.Meta
	keeps            bool // the output may leave out the spans of the input that the neighbour has
}

// Neighbours returns the blocks with which the inputs are compared.
func (s *Settling) Neighbours() (out []*block.Meta) {
	for _, p := range s.pairs {
		if !slices.Contains(out, p.neighbour) {
			out = append(out, p.neighbour)
		}
	}
	return out
}

// arrival returns the time at which the last span of a block arrived, as merges pass it on.
func arrival(m *block.Meta) time.Time { return cmp.Or(m.Received, m.End) }

func knownToShare(a, b *block.Meta) bool {
	return slices.Contains(a.SharesWith, b.ID) || slices.Contains(b.SharesWith, a.ID)
}

// settler plans the settling of one tenant.
type settler struct {
	now        time.Time
	cfg        *Config
	neighbours map[*block.Meta][]*block.Meta
	windows    map[int64][]*block.Meta
	related    map[block.ID][]*block.Meta // the stored blocks that have or replace an id
	changing   map[*block.Meta]bool       // inputs of other jobs
}

// PlanSettling returns the jobs for [Settle] that are due, given all blocks of a tenant, newest first. No job has an
// input or a neighbour that another job or a merge of [Plan] will replace.
func PlanSettling(now time.Time, all []*block.Meta, cfg Config) (jobs []Job) {
	cfg = cfg.WithDefaults()
	if cfg.SettleWindow <= 0 || len(all) < 2 {
		return nil
	}
	visible := slices.DeleteFunc(catalog.Visible(all), func(m *block.Meta) bool {
		return m.Format != "" || cfg.Exclude[m.ID] || isExpired(now, m, &cfg)
	})
	s := &settler{now: now, cfg: &cfg, neighbours: findNeighbours(visible), windows: map[int64][]*block.Meta{}}
	for _, m := range visible {
		w := windowOf(m.Latest(), &cfg)
		s.windows[w] = append(s.windows[w], m)
	}
	seeds := slices.DeleteFunc(slices.Clone(visible), func(m *block.Meta) bool {
		return len(s.neighbours[m]) == 0 || !s.isQuiet(m)
	})
	if len(seeds) == 0 {
		return nil
	}
	s.survey(all)
	references, backlogWaits := countReferences(all), holdsManyInputs(all, visible)
	for _, seed := range seeds {
		if len(jobs) == cfg.MaxJobs || !s.isFree(seed) || (backlogWaits && now.Sub(seed.Latest()) > cfg.Active) {
			continue
		}
		job, due := s.jobFor(seed)
		job.Replaces = replacedBlocks(now.Add(-cfg.Remember), job.Inputs, references)
		if separated := s.separate(&job); due || separated {
			jobs = append(jobs, job)
			s.reserve(job)
		}
	}
	return jobs
}

// findNeighbours returns for each block the others that may share spans with it, up to one more than maxNeighbours.
func findNeighbours(blocks []*block.Meta) map[*block.Meta][]*block.Meta {
	blocks = slices.SortedStableFunc(slices.Values(blocks), byStart)
	out := map[*block.Meta][]*block.Meta{}
	add := func(to, m *block.Meta) {
		if len(out[to]) <= maxNeighbours {
			out[to] = append(out[to], m)
		}
	}
	for i, a := range blocks {
		for _, b := range blocks[i+1:] {
			if b.Start.After(a.End) {
				break
			}
			if a.MayShareSpans(b) {
				add(a, b)
				add(b, a)
			}
		}
	}
	return out
}

func byStart(a, b *block.Meta) int { return cmp.Or(a.Start.Compare(b.Start), cmp.Compare(a.ID, b.ID)) }

// survey sets related and changing.
func (s *settler) survey(all []*block.Meta) {
	s.related, s.changing = relatedBlocks(all), map[*block.Meta]bool{}
	for _, job := range WithoutLosers(Plan(s.now.Add(max(s.cfg.Settle, s.cfg.SettleSmall)), all, *s.cfg), all) {
		s.reserve(job)
	}
}

func (s *settler) reserve(job Job) {
	for _, m := range job.Inputs {
		s.changing[m] = true
	}
}

// holdsManyInputs reports whether the blocks that settling has replaced take too much space, see backlogShare.
func holdsManyInputs(all, visible []*block.Meta) bool {
	stored := make(map[block.ID]int64, len(all))
	for _, m := range all {
		if m.Format == "" { // Tempo's originals may stay for good
			stored[m.ID] = m.Bytes()
		}
	}
	var total, replaced int64
	for _, m := range visible {
		total += m.Bytes()
		for i := 0; m.Settled && i < len(m.Replaces); i++ {
			replaced += stored[m.Replaces[i]]
		}
	}
	return replaced > max(total/backlogShare, smallBacklog)
}

// isQuiet reports whether the window of a block is over and gets no more spans.
func (s *settler) isQuiet(m *block.Meta) bool {
	since, window := s.now.Add(-s.cfg.SettleWindow), windowOf(m.Latest(), s.cfg)
	isNew := func(o *block.Meta) bool {
		return arrival(o).After(since) || (o.Level == 0 && s.now.Sub(o.Created) < s.cfg.Settle)
	}
	return window < windowOf(since, s.cfg) && m.End.Before(since) && !slices.ContainsFunc(s.windows[window], isNew)
}

// isFree reports whether a job may take a block.
func (s *settler) isFree(m *block.Meta) bool {
	return !s.changing[m] && m.Bytes() <= s.cfg.MaxBytes && len(s.neighbours[m]) <= maxNeighbours &&
		!slices.ContainsFunc(s.neighbours[m], func(n *block.Meta) bool { return s.changing[n] })
}

// jobFor returns the job for a block and others of its window, and whether that job would settle anything.
//
// Of two blocks that were never compared, the newer one does that. A block that has been settled is therefore only
// written again if a late block turns out to repeat its spans.
func (s *settler) jobFor(seed *block.Meta) (job Job, due bool) {
	window, candidates := windowOf(seed.Latest(), s.cfg), []*block.Meta{seed}
	for _, m := range s.windows[window] {
		belongs := (!m.Settled && !seed.Settled) || knownToShare(seed, m)
		if m != seed && belongs && s.isFree(m) && s.now.Sub(m.End) > s.cfg.SettleWindow {
			candidates = append(candidates, m)
		}
	}
	job = Job{
		Tenant: seed.Tenant, Window: time.Unix(0, window*int64(s.cfg.Window)).UTC(), Level: -1,
		Inputs: fillJob(candidates, s.cfg, s.cfg.maxHeld()), Settling: new(Settling),
	}
	slices.SortFunc(job.Inputs, byStart)
	for _, in := range job.Inputs {
		for _, n := range s.neighbours[in] {
			if slices.Contains(job.Inputs, n) {
				due = true
				continue
			}
			p := pair{in, n, s.keeps(n, in)}
			job.Settling.pairs = append(job.Settling.pairs, p)
			if knownToShare(in, n) {
				due = due || p.keeps
			} else {
				due = due || isNewer(in, n)
			}
		}
	}
	return job, due
}

// separate removes from the Replaces of a job the deleted blocks that a neighbour replaces too, and reports whether
// there were any. Two merges that overlapped in part leave such blocks. With the common entry, the output would lose
// against the neighbour, and neither could ever leave spans to the other.
func (s *settler) separate(job *Job) bool {
	before, neighbours := len(job.Replaces), job.Settling.Neighbours()
	job.Replaces = slices.DeleteFunc(job.Replaces, func(id block.ID) bool {
		return !slices.ContainsFunc(s.related[id], func(m *block.Meta) bool { return m.ID == id }) &&
			slices.ContainsFunc(s.related[id], func(m *block.Meta) bool { return slices.Contains(neighbours, m) })
	})
	return len(job.Replaces) < before
}

// isNewer orders blocks that were never settled last, and otherwise by the time of their writing.
func isNewer(a, b *block.Meta) bool {
	if a.Settled != b.Settled {
		return b.Settled
	}
	return cmp.Or(a.Created.Compare(b.Created), cmp.Compare(a.ID, b.ID)) > 0
}

// keeps reports whether a block may leave its spans to a neighbour: the neighbour, and every stored block that could be
// read in its place and may have these spans, has a later arrival.
func (s *settler) keeps(neighbour, m *block.Meta) bool {
	mayYield := func(o *block.Meta) bool {
		return o.Format != "" || (o.SharesTime(m) && !arrival(o).After(arrival(m)))
	}
	return !mayYield(neighbour) && !slices.ContainsFunc(neighbour.Replaces, func(id block.ID) bool {
		return slices.ContainsFunc(s.related[id], mayYield)
	})
}

// Inherit adds to the output of a job what is known of its inputs and the other blocks of the tenant, so that a merge
// or a deletion does not unsettle its neighbours.
func (j *Job) Inherit(out *block.Meta, all []*block.Meta) {
	out.Settled = out.Settled || slices.ContainsFunc(j.Inputs, func(m *block.Meta) bool { return m.Settled })
	if out.Settled {
		j.coverInputs(out)
	}
	for _, n := range catalog.Visible(all) {
		switch {
		case !out.MayShareSpans(n) || knownToShare(out, n) || slices.Contains(j.Replaces, n.ID):
		case !slices.ContainsFunc(j.Inputs, n.MayShareSpans):
			out.DisjointFrom = append(out.DisjointFrom, n.ID)
		case slices.ContainsFunc(j.Inputs, func(m *block.Meta) bool { return knownToShare(m, n) }):
			out.SharesWith = append(out.SharesWith, n.ID)
		}
	}
}

// coverInputs extends the times of an output to the spans that it has left to other blocks. It then hides its inputs in
// every query, does not expire before them, and overlaps the blocks on which it relies.
func (j *Job) coverInputs(out *block.Meta) {
	hasTimes := out.Spans > 0
	for _, in := range j.Inputs {
		if in.Spans == 0 && !in.Settled {
			continue
		}
		if !hasTimes || in.Start.Before(out.Start) {
			out.Start = in.Start
		}
		if !hasTimes || in.End.After(out.End) {
			out.End = in.End
		}
		hasTimes = true
	}
}
