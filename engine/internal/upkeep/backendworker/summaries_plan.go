package backendworker

import (
	"cmp"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query/summary"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/internal/support/backoff"
)

const (
	// minSummarized is the number of spans from which an hour is worth an object of its own.
	minSummarized = 2000
	// oldestSummary bounds the hours to consider if there is no retention, because of spans with wrong times.
	oldestSummary = 2 * 365 * 24 * time.Hour
)

// hourBlocks lists the blocks that may touch an hour, judging by their metas.
type hourBlocks struct {
	hour       summary.Hour
	blocks     []*block.Meta // oldest first; that one is the least likely to be merged again
	spans      int64         // if those of each block are spread evenly over its hours
	summarized bool
}

// has is false for nil.
func (b *hourBlocks) has(id block.ID) bool {
	return b != nil && slices.ContainsFunc(b.blocks, func(m *block.Meta) bool { return m.ID == id })
}

func (b *hourBlocks) digest() uint64 {
	ids := make([]string, len(b.blocks))
	for i, m := range b.blocks {
		ids[i] = m.ID
	}
	return summary.Digest(ids)
}

// blocksByHour returns the hours up to now that have blocks. It leaves out damaged blocks and those of Tempo: a query
// that reads one scans its hours.
func blocksByHour(now time.Time, visible []*block.Meta, rules compactor.Config) map[summary.Hour]*hourBlocks {
	age := oldestSummary
	if rules.Retention > 0 {
		age = min(age, rules.Retention) + 2*rules.Window
	}
	oldest, newest := max(summary.HourOf(now.Add(-age).UnixNano()), 1), summary.HourOf(now.UnixNano())
	hours := map[summary.Hour]*hourBlocks{}
	for _, m := range slices.Backward(visible) {
		if m.Spans == 0 || m.Format != "" {
			continue
		}
		ranges := m.Ranges
		if len(ranges) == 0 {
			ranges = []block.TimeRange{{Start: m.Start.UnixNano(), End: m.End.UnixNano()}}
		}
		var own summary.Hours
		for _, r := range ranges {
			first, last := summary.Touched(r.Start, r.End)
			for h := max(first, oldest); h <= min(last, newest); h++ {
				own = append(own, h)
			}
		}
		own = slices.Compact(own)
		for _, h := range own {
			b := cmp.Or(hours[h], &hourBlocks{hour: h})
			hours[h], b.blocks, b.spans = b, append(b.blocks, m), b.spans+m.Spans/int64(len(own))
		}
	}
	return hours
}

// dueHours returns the hours to summarize, newest first: those that are over, and whose blocks will not be merged soon.
func (s *summarizer) dueHours(
	hours map[summary.Hour]*hourBlocks, rules compactor.Config, merges bool,
) (due []*hourBlocks) {
	now, minSpans, soon := s.now, s.w.minSummarized, max(rules.Settle, rules.SettleSmall)
	awaitsOthers := func(m *block.Meta) bool {
		windowIsOpen := now.Before(m.Latest().Truncate(rules.Window).Add(rules.Window + rules.Settle))
		return m.Level == 0 && (now.Sub(m.Created) < rules.Settle || (merges && windowIsOpen))
	}
	for _, b := range hours {
		if !b.summarized && b.hour.End() < now.UnixNano() && b.spans >= minSpans && len(b.blocks) <= summary.MaxBlocks &&
			!s.expectsLateSpans(b, soon) && !slices.ContainsFunc(b.blocks, awaitsOthers) {
			due = append(due, b)
		}
	}
	if len(due) > 0 && merges {
		merging := inputsOf(s.w.merges.plan(s.tenant, now.Add(soon)))
		due = slices.DeleteFunc(due, func(b *hourBlocks) bool {
			return slices.ContainsFunc(b.blocks, func(m *block.Meta) bool { return merging[m.ID] })
		})
	}
	slices.SortFunc(due, func(a, b *hourBlocks) int { return cmp.Compare(b.hour, a.hour) })
	return due
}

// lateSpans follows the blocks that are uploaded for an hour after it has been summarized.
type lateSpans struct {
	newest   time.Time // the creation of the newest block that was seen
	outdated bool      // a late block has come since the last summary
	rebuilds int       // summaries that were built because of late blocks
}

// maxLateWait bounds the time for which an hour without further late spans lacks its summary.
const maxLateWait = 4 * time.Hour

// noteSummarized records that an hour has a summary of its present blocks.
func (s *summarizer) noteSummarized(b *hourBlocks) {
	if s.late[b.hour] == nil {
		s.late[b.hour] = new(lateSpans)
	}
	l := s.late[b.hour]
	if l.outdated {
		l.rebuilds++
	}
	l.see(b)
	l.outdated = false
}

func (l *lateSpans) see(b *hourBlocks) {
	for _, m := range b.blocks {
		if m.Level == 0 && m.Created.After(l.newest) {
			l.newest, l.outdated = m.Created, true
		}
	}
}

// expectsLateSpans reports whether an hour has got late spans too recently to summarize it again. A summary reads the
// whole hour, and the next late span makes it useless. So the hour must first be quiet, twice as long each time.
func (s *summarizer) expectsLateSpans(b *hourBlocks, firstWait time.Duration) bool {
	l := s.late[b.hour]
	if l == nil {
		return false
	}
	l.see(b)
	return l.outdated && s.now.Sub(l.newest).Abs() < backoff.Policy{First: firstWait, Max: maxLateWait}.Delay(l.rebuilds)
}
