package eval

import (
	"cmp"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Release 0.8.0 stored a server span without a parent id as a root if the client span with its id started more than a
// minute away. Merges copy these numbers, and nothing in a block says which release has computed them. So a segment
// with a trace of that length is searched once for such a pair, and its traces are numbered anew if it has one.

const formerPairWindow = int64(time.Minute)

const unpaired columnar.ResultKind[bool] = "unpaired"

// hasStoredTrees reports whether the segment stores nested sets that follow the rules of [columnar.Nester].
func (s *Scan) hasStoredTrees() (bool, error) {
	if len(s.Columns(columnar.ScopeIntrinsic, columnar.KeyNestedLeft).Columns) == 0 {
		return false, nil
	}
	own, isOwn := s.seg.(interface{ LongestTrace() (int64, bool) })
	if !isOwn {
		return true, nil
	}
	if longest, known := own.LongestTrace(); known && longest <= formerPairWindow {
		return true, nil
	}
	slot := unpaired.In(s.seg)
	if found, ok := slot.Get(); ok {
		return !found, nil
	}
	found, err := s.hasUnpairedServer()
	if err == nil {
		slot.Put(s.Context, found, 0)
	}
	return !found, err
}

// hasUnpairedServer reports whether a stored root is a server span with the id of a client span of its trace. It
// reads the ids only of traces with several trees, because the client is in another tree than that root.
func (s *Scan) hasUnpairedServer() (bool, error) {
	defer s.Reset(s.Mark())
	parent, err := s.Intrinsic(columnar.KeyNestedParent, nil)
	if err != nil {
		return false, err
	}
	tops := s.Bitmap()
	for row, p := range parent.Codes {
		if int32(p) <= 0 {
			tops.Set(uint32(row))
		}
	}
	if tops.Count() <= s.Info.Traces {
		return false, nil
	}
	traces, err := s.Traces()
	if err != nil {
		return false, err
	}
	isRoot := func(p uint32) bool { return int32(p) < 0 }
	rows := s.Bitmap()
	var suspects []int
	for t := range traces.IDs {
		from, to := traces.Offsets[t], traces.Offsets[t+1]
		if tops.CountRange(from, to) > 1 && slices.ContainsFunc(parent.Codes[from:to], isRoot) {
			rows.SetRange(from, to)
			suspects = append(suspects, t)
		}
	}
	if len(suspects) == 0 {
		return false, nil
	}
	id, ofIDs := s.Intrinsic(columnar.KeySpanID, rows)
	kind, ofKinds := s.Intrinsic(columnar.KeyKind, rows)
	if err := cmp.Or(ofIDs, ofKinds); err != nil {
		return false, err
	}
	for _, t := range suspects {
		servers := map[int64]bool{}
		for row := traces.Offsets[t]; row < traces.Offsets[t+1]; row++ {
			if isRoot(parent.Codes[row]) && kind.Int(row) == int64(trace.SpanKindServer) {
				servers[id.Int(row)] = true
			}
		}
		for row := traces.Offsets[t]; row < traces.Offsets[t+1]; row++ {
			if kind.Int(row) == int64(trace.SpanKindClient) && servers[id.Int(row)] {
				return true, nil
			}
		}
	}
	return false, nil
}
