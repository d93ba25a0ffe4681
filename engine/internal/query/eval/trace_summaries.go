package eval

import "github.com/ringctl/ringctl/engine/internal/columnar"

// TraceSummaries holds the start, the end and the root of traces, either from stored columns or computed from the
// spans.
type TraceSummaries struct {
	startCol, endCol, Names, Services *columnar.Vector // stored columns
	starts, ends                      []int64          // computed
	roots                             []int32          // row of the root; -1: none
	spanNames                         *columnar.Vector
	resources                         *columnar.Table
	resource                          *columnar.Vector
	elsewhere                         *Roots // replaces the values of this segment
}

// TraceTimes is TraceSummaries without the roots, if these are stored.
func (s *Scan) TraceTimes(traces columnar.Bitmap) (*TraceSummaries, error) {
	if s.sum != nil || s.lacksStarts() {
		return s.TraceSummaries(traces)
	}
	sum := &TraceSummaries{elsewhere: s.roots}
	if len(s.Columns(columnar.ScopeTrace, columnar.KeyTraceEnd).Columns) == 0 {
		t, err := s.Traces()
		if err != nil || t.Starts == nil || s.selected != nil {
			return s.TraceSummaries(traces)
		}
		sum.starts, sum.ends = t.Starts, t.Ends
		return sum, nil
	}
	var err error
	if sum.startCol, err = s.read(s.Columns(columnar.ScopeTrace, columnar.KeyTraceStart), 0, traces); err != nil {
		return nil, err
	}
	sum.endCol, err = s.read(s.Columns(columnar.ScopeTrace, columnar.KeyTraceEnd), 0, traces)
	return sum, err
}

// TraceSummaries reads the stored columns for the traces (nil: all), or computes the values if a column is missing.
func (s *Scan) TraceSummaries(traces columnar.Bitmap) (*TraceSummaries, error) {
	if s.sum != nil {
		return s.sum, nil
	}
	sum := &TraceSummaries{elsewhere: s.roots}
	for _, part := range [...]struct {
		key string
		dst **columnar.Vector
	}{{columnar.KeyTraceStart, &sum.startCol}, {columnar.KeyTraceEnd, &sum.endCol}, {columnar.KeyTraceRootName, &sum.Names}, {columnar.KeyTraceRootService, &sum.Services}} {
		c := s.Columns(columnar.ScopeTrace, part.key)
		if len(c.Columns) == 0 || s.lacksStarts() {
			sum = &TraceSummaries{elsewhere: s.roots}
			break
		}
		v, err := s.read(c, 0, traces)
		if err != nil {
			return nil, err
		}
		*part.dst = v
	}
	if sum.Services != nil {
		return sum, nil
	}
	if err := s.computeSummaries(sum, traces); err != nil {
		return nil, err
	}
	if traces == nil {
		s.sum = sum
	}
	return sum, nil
}

// lacksStarts reports whether a span of the segment has no start time. The stored start of its trace is 0 then.
func (s *Scan) lacksStarts() bool { return s.seg.Info().Start <= 0 }

// EarlierStart returns the earlier of two start times in Unix ns. A time that is not positive is missing.
func EarlierStart(a, b int64) int64 {
	if a <= 0 || b <= 0 {
		return max(a, b, 0)
	}
	return min(a, b)
}

func (s *Scan) computeSummaries(sum *TraceSummaries, traces columnar.Bitmap) error {
	t, err := s.Traces()
	if err != nil {
		return err
	}
	var rows columnar.Bitmap
	if traces != nil {
		if rows, err = s.RowsOf(traces); err != nil {
			return err
		}
	}
	_, entries := tableOf(s.ServiceScope())
	var start, duration, parent *columnar.Vector
	for _, part := range [...]struct {
		key string
		dst **columnar.Vector
	}{
		{columnar.KeyStart, &start}, {columnar.KeyDuration, &duration}, {columnar.KeyParentID, &parent},
		{entries, &sum.resource},
	} {
		if *part.dst, err = s.Intrinsic(part.key, rows); err != nil {
			return err
		}
	}
	sum.resources, err = s.Table(s.ServiceScope())
	if err != nil {
		return err
	}
	n, roots := len(t.IDs), s.Bitmap()
	sum.starts, sum.ends, sum.roots = make([]int64, n), make([]int64, n), make([]int32, n)
	for i := range n {
		if traces != nil && !traces.Has(uint32(i)) {
			continue
		}
		if err := s.Step(); err != nil {
			return err
		}
		sum.roots[i] = -1
		first, rootStart := true, int64(0)
		for k := t.Offsets[i]; k < t.Offsets[i+1]; k++ {
			row := k
			if t.Perm != nil {
				row = t.Perm[k]
			}
			if !s.Rows().Has(row) {
				continue
			}
			from := start.Int(row)
			to := columnar.SpanEnd(from, duration.Int(row))
			sum.starts[i] = EarlierStart(sum.starts[i], from)
			if first || to > sum.ends[i] {
				sum.ends[i] = to
			}
			first = false
			if parent.Int(row) == 0 && (sum.roots[i] < 0 || from < rootStart) {
				sum.roots[i], rootStart = int32(row), from
			}
		}
		if sum.roots[i] >= 0 {
			roots.Set(uint32(sum.roots[i]))
		}
	}
	sum.spanNames, err = s.Intrinsic(columnar.KeyName, roots)
	return err
}

func (m *TraceSummaries) Start(t uint32) int64 {
	if whole := m.elsewhere.times(t); whole != nil {
		return whole.Start
	}
	if m.startCol != nil {
		return m.startCol.Int(t)
	}
	return m.starts[t]
}

func (m *TraceSummaries) End(t uint32) int64 {
	if whole := m.elsewhere.times(t); whole != nil {
		return whole.End
	}
	if m.endCol != nil {
		return m.endCol.Int(t)
	}
	return m.ends[t]
}

// RootName returns nil if the trace has no root here.
func (m *TraceSummaries) RootName(t uint32) []byte {
	if name, _, ok := m.elsewhere.find(t); ok {
		return name
	}
	if m.Names != nil {
		return m.Names.Text(t)
	}
	if m.roots[t] < 0 {
		return nil
	}
	return orEmpty(m.spanNames.Text(uint32(m.roots[t])))
}

// RootService returns nil if the trace has no root here, and the empty name for a root without one.
func (m *TraceSummaries) RootService(t uint32) []byte {
	if _, service, ok := m.elsewhere.find(t); ok {
		return service
	}
	if m.Services != nil {
		if name := m.Services.Text(t); name != nil || m.RootName(t) == nil {
			return name
		}
		return []byte{}
	}
	if m.roots[t] < 0 {
		return nil
	}
	return orEmpty(m.resources.Service(int(m.resource.Codes[m.roots[t]])))
}

func orEmpty(b []byte) []byte {
	if b == nil {
		return []byte{}
	}
	return b
}
