package backendworker

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// settling is a simulation whose reference is the set of minutes for which a span was uploaded.
type settling struct {
	*simulation
	rules   compactor.Config
	minutes map[block.ID][]int // of every block that has existed
}

func newSettling(t *testing.T) *settling {
	rules := compactor.Config{MaxInputs: 3, MinMerged: 3, SettleWindow: 10 * time.Minute, Delay: time.Minute}
	return &settling{newSimulation(t, 0).clone(t), rules, map[block.ID][]int{}}
}

func (s *settling) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// upload uploads blocks that arrive in this order.
func (s *settling) upload(blocks ...[]int) {
	for _, minutes := range blocks {
		s.now = s.now.Add(time.Second)
		s.uploadMinutes(minutes...)
	}
}

func (s *settling) stored() []*block.Meta {
	held, err := catalog.NewScanner(s.b).Scan(s.t.Context(), "t")
	s.must(err)
	return held["t"].Metas()
}

func (s *settling) minutesOf(m *block.Meta) []int {
	if _, known := s.minutes[m.ID]; !known {
		numbers, err := catalogtest.Read(s.t.Context(), s.catalog(), "t", []*block.Meta{m}, []int{1, 2, 3})
		s.must(err)
		for i := range numbers {
			numbers[i] /= 60_000
		}
		s.minutes[m.ID] = numbers
	}
	return s.minutes[m.ID]
}

// verify checks that the visible blocks have every span, that no meta denies a common span, and that a query counts
// each span once. It returns the number of copies.
func (s *settling) verify(when string) (copies int) {
	s.t.Helper()
	all, holders := s.stored(), map[int][]*block.Meta{}
	for _, m := range all {
		for _, minute := range s.minutesOf(m) {
			for _, other := range holders[minute] {
				if !m.MayShareSpans(other) {
					s.t.Fatalf("%s: got minute %d in %+v and %+v, want no common span", when, minute, m, other)
				}
			}
			holders[minute] = append(holders[minute], m)
		}
	}
	visible := map[int]bool{}
	for _, m := range catalog.Visible(all) {
		for _, minute := range s.minutesOf(m) {
			visible[minute], copies = true, copies+1
		}
	}
	if got := slices.Sorted(maps.Keys(visible)); !slices.Equal(got, s.spans) {
		s.t.Fatalf("%s: got the minutes %v, want %v", when, got, s.spans)
	}
	s.must(catalog.RemoveIndex(s.t.Context(), s.b, "t"))
	s.refresh()
	s.count(when)
	return copies - len(s.spans)
}

// run lets a new worker run until it has nothing to do, and returns the number of blocks that it has written.
func (s *settling) run() (written int) {
	s.t.Helper()
	w, before := s.worker(), len(s.minutes)
	w.cfg.Compaction = s.rules
	s.must(w.scanner.LoadIndexes(s.t.Context()))
	for idle, jobs := 0, 0; idle < 4; idle++ {
		s.now = s.now.Add(7 * time.Minute)
		s.must(w.Maintain(s.t.Context()))
		for ; w.MergeOne(s.t.Context()); jobs++ {
			idle = 0
			s.verify("after a job of the worker")
			if jobs > 50 || len(w.failed) > 0 {
				s.t.Fatalf("got %d jobs and %d failures, want an end without failures", jobs, len(w.failed))
			}
		}
	}
	return len(s.minutes) - before
}

// wantSettled checks that there are no copies, and that a count reads nothing to find that out.
func (s *settling) wantSettled() {
	s.t.Helper()
	copies := s.verify("at the end")
	var sources []columnar.Source
	for _, m := range s.reader.Blocks("t") {
		b, err := block.Open(s.t.Context(), s.b, "t", m.ID, block.OpenOptions{})
		s.must(err)
		sources = append(sources, b)
	}
	s.b.Before = func(op, name string) error { return fmt.Errorf("%s of %s", op, name) }
	_, err := dedup.Units(s.t.Context(), sources, dedup.Options{})
	s.b.Before = nil
	if copies > 0 || err != nil {
		s.t.Fatalf("got %d copies and %v, want none and no read\n%s", copies, err, s.describe())
	}
}

// describe lists the stored blocks, with the last digits of IDs.
func (s *settling) describe() string {
	var text []byte
	all := s.stored()
	for _, m := range all {
		text = fmt.Appendln(text, m.ID, "visible", slices.Contains(catalog.Visible(all), m), "arrived",
			m.Received.Sub(launch), s.minutesOf(m), "replaces", m.Replaces, "shares with", m.SharesWith)
	}
	return regexp.MustCompile(`[0-9a-f-]{32}`).ReplaceAllString(string(text), "")
}

// prepare writes the output of a job, and returns a function that publishes it whatever has happened since. An earlier
// release neither settles nor passes records on.
func (s *settling) prepare(job compactor.Job, earlierRelease bool) (publish func() *block.Meta) {
	ctx, dir, created := s.t.Context(), s.t.TempDir(), s.now
	var m *block.Meta
	var err error
	if job.Settling == nil || earlierRelease {
		m, err = compactor.Merge(ctx, s.b, "t", job, dir)
	} else {
		m, err = compactor.Settle(ctx, s.b, s.b, job, dir)
	}
	s.must(err)
	if !earlierRelease {
		job.Inherit(m, s.stored())
	}
	return func() *block.Meta {
		s.must(compactor.Publish(ctx, s.b, filepath.Join(dir, "t", m.ID), m, created))
		return m
	}
}

// replicated returns the blocks of three replicas, which cut at different times and miss some spans.
func replicated(r *rand.Rand) (blocks [][]int) {
	for range 3 {
		var head []int
		for minute := 40; minute <= 140; minute += 5 {
			if r.IntN(10) > 0 {
				head = append(head, minute)
			}
			if len(head) > 0 && (minute == 140 || r.IntN(8) == 0) {
				blocks, head = append(blocks, head), nil
			}
		}
	}
	r.Shuffle(len(blocks), func(i, j int) { blocks[i], blocks[j] = blocks[j], blocks[i] })
	return blocks
}

// Workers of two releases and with different settings plan from old lists and publish late, merged blocks are lost, and
// spans arrive late or again. No span may be lost or count twice, and one worker must then settle all blocks.
func TestSettlingAgainstReference(t *testing.T) {
	for seed := range uint64(testsize.Of(30)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			s, r := newSettling(t), rand.New(rand.NewPCG(seed, 0))
			s.upload(replicated(r)...)
			lists := [][]*block.Meta{s.stored()}
			var pending []func() *block.Meta
			for step := range 30 {
				s.now = s.now.Add(6 * time.Minute)
				rules := s.rules
				rules.MaxSpans, rules.Window = 1<<(2+r.IntN(5)), time.Hour>>r.IntN(2)
				switch n := r.IntN(12); {
				case n == 0:
					s.upload([]int{40 + r.IntN(10), 50 + 5*r.IntN(30)})
				case n < 7 && len(pending) > 0:
					i := r.IntN(len(pending))
					pending[i]()
					pending, lists = slices.Delete(pending, i, i+1), append(lists, s.stored())
				default:
					list := lists[max(len(lists)-1-r.IntN(3), 0)]
					jobs := append(compactor.Plan(s.now, list, rules), compactor.PlanSettling(s.now, list, rules)...)
					if len(jobs) > 0 {
						pending = append(pending, s.prepare(jobs[r.IntN(len(jobs))], r.IntN(5) == 0))
					}
				}
				s.verify(fmt.Sprint("step ", step))
			}
			for _, m := range catalog.Visible(s.stored()) {
				if r.IntN(2) == 0 && catalog.Replaceable(s.stored(), m.ID) { // as a worker does with a damaged block
					s.must(block.Delete(t.Context(), s.b, "t", m.ID))
					s.verify("after the loss of a merged block")
				}
			}
			s.rules.MaxSpans = 1 << (3 + r.IntN(4))
			s.run()
			s.wantSettled()
		})
	}
}

// One worker leaves a span of the first block to the second. Another has merged the first block with a later one, and
// must not leave the span to that merge, which loses the conflict.
func TestSpanIsNotLeftToAMergeThatMayLose(t *testing.T) {
	s := newSettling(t)
	s.upload([]int{50, 55}, []int{55, 70})
	settle := func() func() *block.Meta {
		s.now = s.now.Add(time.Hour)
		return s.prepare(compactor.PlanSettling(s.now, s.stored(), s.rules)[0], false)
	}
	settle()() // the second block finds the common span
	slow := settle()
	s.upload([]int{20})
	s.now = s.now.Add(time.Hour)
	s.prepare(compactor.Plan(s.now, s.stored(), s.rules)[0], false)()
	for _, job := range compactor.PlanSettling(s.now, s.stored(), s.rules) {
		s.prepare(job, false)()
	}
	slow()
	s.verify("after the conflict")
}

// newSettled returns three settled hours.
func newSettled(t *testing.T) *settling {
	s := newSettling(t)
	s.upload([]int{10, 50}, []int{10, 50, 58}, []int{58, 65, 70}, []int{65, 70, 118}, []int{118, 130}, []int{130, 150})
	s.run()
	s.wantSettled()
	return s
}

func TestLateSpanRewritesNoSettledBlock(t *testing.T) {
	s := newSettled(t)
	before := s.stored()
	s.upload([]int{30})
	s.run()
	s.wantSettled()
	for _, m := range before {
		if !slices.ContainsFunc(s.reader.Blocks("t"), func(o *block.Meta) bool { return o.ID == m.ID }) {
			t.Errorf("got the block with the minutes %v replaced, want it kept", s.minutesOf(m))
		}
	}
}

func TestIndexOfEarlierReleaseUnsettlesNothing(t *testing.T) {
	testsize.OnlyLong(t)
	s := newSettled(t)
	blocks := s.stored()
	for _, m := range blocks {
		m.Settled, m.DisjointFrom, m.SharesWith = false, nil, nil
	}
	s.must(catalog.PutIndex(t.Context(), s.b, catalog.Index{Tenant: "t", Built: s.now, Blocks: blocks}))
	if written := s.run(); written > 0 {
		t.Errorf("got %d new blocks, want none", written)
	}
}

func TestSpanIsNotLeftToADamagedBlock(t *testing.T) {
	s := newSettling(t)
	s.upload([]int{50, 55}, []int{52}, []int{55, 70})
	s.rules.MinInputs = 3
	job := compactor.PlanSettling(s.now.Add(time.Hour), s.stored(), s.rules)[0]
	later := s.prepare(job, false)()
	job = compactor.PlanSettling(s.now.Add(time.Hour), s.stored(), s.rules)[0]
	s.must(s.b.Damage(block.Path("t", later.ID)+block.DataName, func(data []byte) []byte {
		data[later.DataIndex-1] ^= 1
		return data
	}))
	_, err := compactor.Settle(t.Context(), s.b, s.b, job, t.TempDir())
	if damage, ok := errors.AsType[*block.CorruptError](err); !ok || damage.Block != later.ID {
		t.Errorf("got %v, want damage in block %s", err, later.ID)
	}
}

// Large blocks are compared a few row groups at a time, whose bounds differ between the two blocks.
func TestCopiesInManyRowGroups(t *testing.T) {
	s, ctx, dir := newSettling(t), t.Context(), t.TempDir()
	folder, err := local.Open(dir)
	s.must(err)
	multiples := func(of, groupRows int) *block.Block {
		var spans []catalogtest.Span
		for n := of; n <= 1200; n += of {
			spans = append(spans, catalogtest.Span{Trace: 1 + n/7, Number: n})
		}
		m := catalogtest.UploadBlock(t, s.b, "t", launch, launch, spans)
		b, err := block.Open(ctx, s.b, "t", m.ID, block.OpenOptions{})
		s.must(err)
		w, err := block.NewWriter(block.WriterOptions{GroupRows: groupRows, Scratch: true})
		s.must(err)
		_, err = w.Merge(ctx, filepath.Join(dir, "t", m.ID), []*block.Block{b}, block.MergeOptions{Tenant: "t", ID: m.ID})
		s.must(errors.Join(err, w.Close()))
		b, err = block.Open(ctx, folder, "t", m.ID, block.OpenOptions{})
		s.must(err)
		return b
	}
	blocks := []*block.Block{multiples(2, 20), multiples(3, 35)}
	for i, b := range blocks {
		copies, err := dedup.Copies(ctx, b, blocks[1-i])
		got := 0
		for _, segment := range b.Segments() {
			got += copies[segment].Count()
		}
		if err != nil || got != 1200/6 || len(b.Segments()) < 10 {
			t.Errorf("got %d copies in %d row groups and %v, want 200 in at least 10", got, len(b.Segments()), err)
		}
	}
}
