package compactor

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"maps"
	"runtime/debug"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
)

// Config configures planning for one tenant. Zero values mean the defaults, except
// for Retention.
type Config struct {
	// Window is the length of the time windows within which blocks are merged. Default
	// 1h.
	Window time.Duration
	// Active is the age up to which blocks are only merged with others of their level,
	// so that each span is rewritten few times. Default 24h.
	Active time.Duration
	// MinInputs and MaxInputs limit the blocks of one job. With the defaults 2 and 16
	// most spans are rewritten once or twice.
	MinInputs, MaxInputs int
	// MinMerged replaces MinInputs for merged blocks younger than Active. Default 4.
	MinMerged int
	// MaxSpans and MaxBytes limit the total size of the inputs. Defaults 20 million and
	// 100 GiB.
	MaxSpans, MaxBytes int64
	// MaxResources limits the size of the resources of the inputs, because a query may decode that table
	// whole. Only senders with new resources for each request reach it. Default 80 MiB, or a tenth of the memory limit.
	MaxResources int64
	// Settle delays a job with fewer than MaxInputs blocks after its newest block was
	// written, so that more blocks can join. Default 5m.
	Settle time.Duration
	// SettleSmall replaces a shorter Settle for inputs of less than a mebibyte in all. Merging them saves a query
	// little, and costs as many requests as any other merge.
	SettleSmall time.Duration
	// SettleWindow is the time after the end of a window, and after the last arrival in it, from which its blocks are
	// settled; see [PlanSettling]. With 0 they never are.
	SettleWindow time.Duration
	// Recent is the time after their last arrival for which replicas count the spans of blocks. Large merged blocks
	// are not merged again in that time. With 0 they are.
	Recent time.Duration
	// MaxJobs limits the jobs of one plan. Default 256.
	MaxJobs int
	// Retention limits the age of spans; 0 means no limit.
	Retention time.Duration
	// MaxStored limits the bytes of the visible blocks; 0 means no limit. See [Oversized].
	MaxStored int64
	// Delay postpones the removal of replaced and expired blocks, for readers that have
	// not noticed yet. Default 1h.
	Delay time.Duration
	// Remember keeps replaced blocks that are no longer in the bucket listed in merged
	// blocks for some time, because replicas may still have a copy. Default 24h.
	Remember time.Duration
	// Abandon is the age at which an unfinished upload counts as interrupted. Default
	// 24h.
	Abandon time.Duration
	// ConvertTempo merges blocks that Tempo wrote into blocks of this engine.
	ConvertTempo bool
	// KeepConverted keeps the originals of converted blocks until they expire, so that Tempo can still read them.
	KeepConverted bool
	// KeepExpiredTempo exempts blocks that Tempo wrote from Retention. Those beyond it are not converted.
	KeepExpiredTempo bool
	// Exclude lists blocks that must not be merged, because they cannot be read or do not fit into memory.
	Exclude map[block.ID]bool
}

// WithDefaults returns the config with defaults in place of zero values.
func (c Config) WithDefaults() Config {
	c.Window = cmp.Or(max(c.Window, 0), time.Hour)
	c.Active = cmp.Or(max(c.Active, 0), 24*time.Hour)
	c.MinInputs = max(cmp.Or(c.MinInputs, 2), 2)
	c.MaxInputs = max(cmp.Or(c.MaxInputs, 16), c.MinInputs)
	c.MinMerged = min(max(cmp.Or(c.MinMerged, 4), c.MinInputs), c.MaxInputs)
	c.MaxSpans = cmp.Or(max(c.MaxSpans, 0), 20_000_000)
	c.MaxBytes = cmp.Or(max(c.MaxBytes, 0), 100<<30)
	if c.MaxStored > 0 {
		c.MaxBytes = min(c.MaxBytes, max(c.MaxStored/blocksPerSizeLimit, 1))
	}
	c.MaxResources = cmp.Or(max(c.MaxResources, 0), min(debug.SetMemoryLimit(-1)/10, maxResourcesBytes))
	c.Settle = cmp.Or(max(c.Settle, 0), 5*time.Minute)
	c.MaxJobs = cmp.Or(max(c.MaxJobs, 0), 256)
	c.Delay = cmp.Or(max(c.Delay, 0), time.Hour)
	c.Remember = cmp.Or(max(c.Remember, 0), 24*time.Hour)
	c.Abandon = cmp.Or(max(c.Abandon, 0), 24*time.Hour)
	return c
}

// maxResourcesBytes limits the default of Config.MaxResources.
const maxResourcesBytes = 80 << 20

// heldBytes measures the parts of blocks that are held in memory whole, however few of their rows are read.
type heldBytes struct{ resources, metadata int64 }

func (h heldBytes) plus(m *block.Meta) heldBytes {
	h.resources += m.ResourcesMemory()
	if m.Format == "" && m.DataIndex > 0 {
		h.metadata += m.DataBytes - m.DataIndex
	}
	return h
}

func (h heldBytes) within(limit heldBytes) bool {
	return h.resources <= limit.resources && h.metadata <= limit.metadata
}

// maxHeld returns the limit for the inputs of a job. Metadata grows with row groups times columns, and with traces.
// Merging or opening a block takes a few times its size.
func (c *Config) maxHeld() heldBytes {
	const maxMetadata = 16 << 20
	return heldBytes{c.MaxResources, min(debug.SetMemoryLimit(-1)/64, maxMetadata)}
}

// usualReplicas is the number of blocks of level 0 that a job takes whatever their [heldBytes], because only a merge
// removes the copies of replicas. The size of a head bounds those.
const usualReplicas = 3

// Job is one merge.
type Job struct {
	Tenant string
	// Window is the start of the time window in which the inputs end. Level is their
	// level, or -1 if they have different ones.
	Window time.Time
	Level  int
	// Inputs are the blocks to merge, by start time.
	Inputs []*block.Meta
	// Replaces is the list for the output's meta: the inputs and the blocks that they
	// replaced.
	Replaces []block.ID
	// Settling is set in the jobs of [PlanSettling].
	Settling *Settling
}

// Hash returns the job's position in the ring of workers. Jobs of the same tenant,
// window and level have the same hash, so that one worker hands them all out: two
// workers with different views of the bucket do not put the same block into
// different jobs.
func (j *Job) Hash() uint32 {
	return Hash(fmt.Sprintf("compact-%s-%d-%d", j.Tenant, j.Window.Unix(), j.Level))
}

// Hash returns the ring position of a job name, which is its FNV-1a hash.
func Hash(name string) uint32 {
	h := fnv.New32a()
	_, _ = h.Write([]byte(name))
	return h.Sum32()
}

// String describes the job for logs.
func (j *Job) String() string {
	level := fmt.Sprintf("level %d", j.Level)
	if j.Level < 0 {
		level = "any level"
	}
	if j.Settling != nil {
		level += " to settle"
	}
	return fmt.Sprintf("%d blocks of %s, %s", len(j.Inputs), level, j.Window.UTC().Format("2006-01-02 15:04"))
}

// Spans returns the total number of spans in the inputs.
func (j *Job) Spans() (n int64) {
	for _, m := range j.Inputs {
		n += m.Spans
	}
	return n
}

// Duplicates returns the number of duplicate spans that the output lacks. It is 0 if
// inputs were written by Tempo, whose number of spans is an estimate.
func (j *Job) Duplicates(out *block.Meta) int64 {
	if slices.ContainsFunc(j.Inputs, func(m *block.Meta) bool { return m.Format != "" }) {
		return 0
	}
	return j.Spans() - out.Spans
}

// group identifies blocks that may be merged with each other.
type group struct {
	window int64
	level  int  // -1 for any
	tempo  bool // blocks that Tempo wrote
}

// Plan returns the merges that are due, given all blocks of a tenant in any order.
// Each block is in at most one job. Jobs of low levels and recent windows come
// first.
func Plan(now time.Time, all []*block.Meta, cfg Config) []Job {
	cfg = cfg.WithDefaults()
	groups := map[group][]*block.Meta{}
	for _, m := range catalog.Visible(all) {
		if g, ok := groupOf(now, m, &cfg); ok && !cfg.Exclude[m.ID] && !isExpired(now, m, &cfg) {
			if until := cfg.restsUntil(m); !now.Before(until) {
				groups[g] = append(groups[g], m)
			}
		}
	}
	order := slices.SortedFunc(maps.Keys(groups), func(a, b group) int {
		return cmp.Or(cmp.Compare(uint(a.level), uint(b.level)), cmp.Compare(b.window, a.window), cmp.Compare(a.minInputs(&cfg), b.minInputs(&cfg)))
	})
	references := countReferences(all)
	var jobs []Job
	for _, g := range order {
		for _, inputs := range selectInputs(now, g, groups[g], &cfg) {
			if len(jobs) == cfg.MaxJobs {
				return jobs
			}
			j := Job{Tenant: inputs[0].Tenant, Window: time.Unix(0, g.window*int64(cfg.Window)).UTC(), Level: g.level, Inputs: inputs}
			j.Replaces = replacedBlocks(now.Add(-cfg.Remember), inputs, references)
			jobs = append(jobs, j)
		}
	}
	return jobs
}

// largeMerged is the number of spans above which a merged block is large. It is the usual size of a full new block.
const largeMerged = 1 << 17

// restsUntil returns the time before which a block is not merged; the zero time for most blocks.
//
// A replica counts a recent block from its own copies of the inputs. If it has dropped one of these, it reads the whole
// block, although it counts only its share. Merging ever newer spans into a block would keep up to an hour of spans
// recent in that way, and each replica that stands in for another would have to read them all at once.
func (c *Config) restsUntil(m *block.Meta) time.Time {
	if c.Recent <= 0 || m.Level == 0 || m.Spans <= largeMerged {
		return time.Time{}
	}
	return arrival(m).Add(c.Recent)
}

// groupOf returns the group of a block. It returns false for the window that is
// just leaving the active time, so that no two workers put its blocks into
// different groups.
func groupOf(now time.Time, m *block.Meta, cfg *Config) (group, bool) {
	w, edge := windowOf(m.Latest(), cfg), windowOf(now.Add(-cfg.Active), cfg)
	switch tempo := m.Format != ""; {
	case w == edge || tempo && !cfg.ConvertTempo:
		return group{}, false
	case w < edge:
		return group{w, -1, tempo}, true
	default:
		return group{w, m.Level, tempo}, true
	}
}

func windowOf(t time.Time, cfg *Config) int64 {
	n, w := t.UnixNano(), int64(cfg.Window)
	if n < 0 {
		n -= w - 1
	}
	return n / w
}

func isExpired(now time.Time, m *block.Meta, cfg *Config) bool {
	return cfg.Retention > 0 && m.KeptSince().Before(now.Add(-cfg.Retention))
}

// minInputs returns the smallest number of blocks that are merged. A Tempo block is
// converted even if there is no other one.
func (g group) minInputs(cfg *Config) int {
	switch {
	case g.tempo:
		return 1
	case g.level > 0:
		return cfg.MinMerged
	}
	return cfg.MinInputs
}

// selectInputs divides the blocks of a group into jobs. Each job starts with the
// smallest block, followed by the blocks that share most of its time range, then
// the next smallest ones. Blocks larger than half the limits stay as they are.
//
// New blocks are all of one size, so their jobs start with the oldest instead. What is left are then the newest, which
// wait for more. Older ones would be merged at once, into a small block that brings the next level's merge forward.
func selectInputs(now time.Time, g group, blocks []*block.Meta, cfg *Config) (out [][]*block.Meta) {
	left, maxHeld := slices.Clone(blocks), cfg.maxHeld()
	slices.SortFunc(left, func(a, b *block.Meta) int {
		if g.level == 0 && !a.Created.Equal(b.Created) {
			return a.Created.Compare(b.Created)
		}
		return cmp.Or(cmp.Compare(a.Bytes(), b.Bytes()), a.Start.Compare(b.Start), cmp.Compare(a.ID, b.ID))
	})
	left = slices.DeleteFunc(left, func(m *block.Meta) bool {
		holdsMuch := m.Level > 0 && !heldBytes{}.plus(m).plus(m).within(maxHeld)
		return !g.tempo && (2*m.Spans > cfg.MaxSpans || 2*m.Bytes() > cfg.MaxBytes || holdsMuch)
	})
	for len(left) >= min(cfg.MinInputs, g.minInputs(cfg)) && len(out) < cfg.MaxJobs {
		job := Job{Inputs: fillJob(left, cfg, maxHeld)}
		isInput := func(m *block.Meta) bool { return slices.Contains(job.Inputs, m) }
		if ready(now, g, job.Inputs, cfg) {
			job.Inputs = withoutSeparated(job.Inputs, slices.DeleteFunc(slices.Clone(left), isInput))
			slices.SortFunc(job.Inputs, byStart)
			out = append(out, job.Inputs)
		}
		// The next job is the one that a plan after this job would start with, so both can run at once.
		left = slices.DeleteFunc(left, isInput)
	}
	return out
}

// fillJob selects the inputs of a job: the first block and others. The blocks must
// be in the order of [selectInputs].
func fillJob(left []*block.Meta, cfg *Config, maxHeld heldBytes) []*block.Meta {
	seed := left[0]
	rest := slices.Clone(left[1:])
	slices.SortStableFunc(rest, func(a, b *block.Meta) int { return cmp.Compare(overlap(seed, b), overlap(seed, a)) })
	inputs := []*block.Meta{seed}
	spans, bytes, held := seed.Spans, seed.Bytes(), heldBytes{}.plus(seed)
	for _, m := range rest {
		if len(inputs) == cfg.MaxInputs {
			break
		}
		fitsMemory := held.plus(m).within(maxHeld) || (m.Level == 0 && len(inputs) < usualReplicas)
		if spans+m.Spans <= cfg.MaxSpans && bytes+m.Bytes() <= cfg.MaxBytes && fitsMemory {
			inputs = append(inputs, m)
			spans, bytes, held = spans+m.Spans, bytes+m.Bytes(), held.plus(m)
		}
	}
	return inputs
}

// withoutSeparated returns the inputs of a job except those with a likely copy among the other blocks. They wait for a
// job with that copy, because the outputs of two jobs would both have their spans. If that concerns more than the
// blocks of one moment, the times say nothing about copies.
func withoutSeparated(inputs, others []*block.Meta) []*block.Meta {
	const nearlyAll = 9 // see overlap
	rest := slices.DeleteFunc(slices.Clone(inputs), func(m *block.Meta) bool {
		return m.Level == 0 && slices.ContainsFunc(others, func(o *block.Meta) bool { return overlap(m, o) >= nearlyAll })
	})
	if len(rest) < 2 || len(inputs)-len(rest) >= usualReplicas {
		return inputs
	}
	return rest
}

// overlap returns how much of the shorter block's time range both cover, in tenths
// plus one, or 0 if they do not touch.
func overlap(a, b *block.Meta) int64 {
	both := min(a.End.UnixNano(), b.End.UnixNano()) - max(a.Start.UnixNano(), b.Start.UnixNano())
	if both < 0 {
		return 0
	}
	shorter := min(a.End.Sub(a.Start), b.End.Sub(b.Start))
	return 1 + int64(9*float64(both)/float64(max(shorter, 1)))
}

// smallJob is the size of the inputs below which a job is small.
const smallJob = 1 << 20

// IsSmall reports whether the job takes more requests than memory or CPU time. Config.SettleSmall applies to it.
func (j *Job) IsSmall() bool {
	bytes, read := int64(0), j.Inputs
	if j.Settling != nil {
		read = slices.Concat(read, j.Settling.Neighbours())
	}
	for _, m := range read {
		if bytes += m.Bytes(); m.Format != "" {
			return false
		}
	}
	return bytes < smallJob
}

// ready reports whether the inputs are enough and need not wait for more.
func ready(now time.Time, g group, inputs []*block.Meta, cfg *Config) bool {
	least := g.minInputs(cfg)
	if len(inputs) < least || len(inputs) == cfg.MaxInputs {
		return len(inputs) >= least
	}
	settle := cfg.Settle
	if (&Job{Inputs: inputs}).IsSmall() {
		settle = max(settle, cfg.SettleSmall)
	}
	return !slices.ContainsFunc(inputs, func(m *block.Meta) bool {
		return now.Sub(m.Created) < settle || now.Sub(cfg.restsUntil(m)) < settle
	})
}

// countReferences counts how often each id occurs, as a block or in Replaces.
func countReferences(all []*block.Meta) map[block.ID]int {
	n := map[block.ID]int{}
	for _, m := range all {
		n[m.ID]++
		for _, id := range m.Replaces {
			n[id]++
		}
	}
	return n
}

// Current reports whether all inputs of the job are still visible.
func (j *Job) Current(all []*block.Meta) bool {
	seen := map[block.ID]bool{}
	for _, m := range catalog.Visible(all) {
		seen[m.ID] = true
	}
	return !slices.ContainsFunc(j.Inputs, func(m *block.Meta) bool { return !seen[m.ID] })
}

// replacedBlocks returns the inputs and the blocks that they replaced, except those
// that are gone, older than since and referenced by no other block.
func replacedBlocks(since time.Time, inputs []*block.Meta, references map[block.ID]int) []block.ID {
	var out []block.ID
	for _, m := range inputs {
		out = append(out, m.ID)
	}
	own := countReferences(inputs)
	seen := map[block.ID]bool{}
	for _, m := range inputs {
		for _, id := range m.Replaces {
			if !seen[id] && !slices.Contains(out[:len(inputs)], id) && (references[id] > own[id] || !catalog.CreatedAt(id).Before(since)) {
				out = append(out, id)
			}
			seen[id] = true
		}
	}
	return out
}
