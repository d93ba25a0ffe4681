package backendworker

import (
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// newRelying returns a bucket in which settling has left minute 55 to a neighbour. The input that has the only other
// copy is still stored, and so are the inputs of that input.
func newRelying(t *testing.T) (s *settling, neighbour *block.Meta) {
	s = newSettling(t)
	s.upload([]int{50, 55}, []int{52})
	s.now = s.now.Add(time.Hour)
	s.prepare(compactor.Plan(s.now, s.stored(), s.rules)[0], false)()
	s.upload([]int{55, 70})
	for range 2 {
		s.now = s.now.Add(time.Hour)
		m := s.prepare(compactor.PlanSettling(s.now, s.stored(), s.rules)[0], false)()
		if slices.Contains(s.minutesOf(m), 70) {
			neighbour = m
		}
	}
	for _, id := range neighbour.Replaces {
		s.must(block.Delete(t.Context(), s.b, "t", id))
	}
	if copies := s.verify("after settling"); copies > 0 || len(s.stored()) != 5 {
		t.Fatalf("got %d copies, want none in 5 blocks:\n%s", copies, s.describe())
	}
	return s, neighbour
}

func TestSpansOfAFailedNeighbourOutliveTheirInput(t *testing.T) {
	cut := func(data []byte) []byte { return data[:100] }
	for name, fail := range map[string]func(*settling, *block.Meta) error{
		"none": nil,
		"lost": func(s *settling, m *block.Meta) error { return block.Delete(s.t.Context(), s.b, "t", m.ID) },
		"cut short": func(s *settling, m *block.Meta) error {
			return s.b.Damage(block.Path("t", m.ID)+block.DataName, cut)
		},
		"damaged meta.json": func(s *settling, m *block.Meta) error {
			return s.b.Damage(block.Path("t", m.ID)+block.MetaName, cut)
		},
		"flipped bit": func(s *settling, m *block.Meta) error {
			return s.b.Damage(block.Path("t", m.ID)+block.DataName, func(data []byte) []byte {
				data[m.DataIndex-1] ^= 1
				return data
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, neighbour := newRelying(t)
			want := []int{50, 52}
			if fail != nil {
				s.must(fail(s, neighbour))
				want = []int{50, 52, 55}
			}
			w := s.worker()
			w.cfg.Compaction = s.rules
			for range 2 {
				s.now = s.now.Add(time.Hour)
				s.must(w.Maintain(t.Context()))
			}
			all := slices.DeleteFunc(s.stored(), hasID(neighbour.ID))
			var got []int
			for _, m := range all {
				got = append(got, s.minutesOf(m)...)
			}
			if slices.Sort(got); !slices.Equal(got, want) || len(catalog.Visible(all)) != len(all) {
				t.Errorf("got the minutes %v outside the neighbour, want %v, all visible:\n%s", got, want, s.describe())
			}
		})
	}
}

func TestDamagedInputOfSettlingStays(t *testing.T) {
	s, _ := newRelying(t)
	input := s.stored()[slices.IndexFunc(s.stored(), func(m *block.Meta) bool { return m.Level == 1 && !m.Settled })]
	s.must(s.b.Damage(block.Path("t", input.ID)+block.DataName, func(data []byte) []byte {
		data[len(data)-20] ^= 1
		return data
	}))
	w := s.worker()
	w.cfg.Compaction, s.now = s.rules, s.now.Add(time.Hour)
	s.must(w.Maintain(t.Context()))
	if got := s.stored(); len(got) != 3 || !slices.ContainsFunc(got, hasID(input.ID)) {
		t.Errorf("got %d blocks, want the two visible ones and %s:\n%s", len(got), input.ID, s.describe())
	}
}

func TestSpansOfDeletedTracesAreNotSaved(t *testing.T) {
	s, neighbour := newRelying(t)
	s.must(block.Delete(t.Context(), s.b, "t", neighbour.ID))
	w := s.worker()
	w.cfg.Marks = tracemarks.NewStore(s.b, quiet)
	_, err := w.cfg.Marks.Delete(t.Context(), "t", []trace.ID{catalogtest.TraceID(1 + 55%3)}, tracemarks.Origin{})
	s.must(err)
	w.cfg.Compaction, s.now = s.rules, s.now.Add(time.Hour)
	s.must(w.Maintain(t.Context()))
	if got := s.stored(); len(got) != 1 {
		t.Errorf("got %d blocks, want only the settled one:\n%s", len(got), s.describe())
	}
}
