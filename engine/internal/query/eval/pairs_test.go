package eval

import (
	"context"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// twoRoots is a row group of release 0.8.0 with one trace of two spans, which are both stored as roots.
type twoRoots struct {
	columnar.Segment
	columns map[string]storedCodes
}

type storedCodes []uint32

func (storedCodes) Type() columnar.Type                          { return columnar.Int }
func (storedCodes) Stats() columnar.ColumnStats                  { return columnar.ColumnStats{} }
func (storedCodes) Dict(context.Context) (*columnar.Dict, error) { return nil, nil }

func (c storedCodes) Read(_ context.Context, _ columnar.Bitmap, dst *columnar.Vector) error {
	dst.Codes = c
	return nil
}

func (twoRoots) Info() *columnar.Info        { return &columnar.Info{Rows: 2, Traces: 1} }
func (twoRoots) LongestTrace() (int64, bool) { return int64(90 * time.Second), true }

func (twoRoots) Traces(context.Context) (*columnar.Traces, error) {
	return &columnar.Traces{IDs: []trace.ID{{1}}, Offsets: []uint32{0, 2}}, nil
}

func (s twoRoots) Columns(dst []columnar.Column, _ columnar.Scope, key string) []columnar.Column {
	if c := s.columns[key]; c != nil {
		return append(dst, c)
	}
	return dst
}

func TestLateServerOfAnOldBlockIsBelowItsClient(t *testing.T) {
	const root = 1<<32 - 1
	for serverID, wantParent := range map[uint32]uint32{1: 1, 2: root} {
		var s Scan
		s.Begin(t.Context(), twoRoots{columns: map[string]storedCodes{
			columnar.KeySpanID: {1, serverID}, columnar.KeyParentID: {0, 0},
			columnar.KeyKind:       {uint32(trace.SpanKindClient), uint32(trace.SpanKindServer)},
			columnar.KeyNestedLeft: {1, 3}, columnar.KeyNestedRight: {2, 4}, columnar.KeyNestedParent: {root, root},
		}}, nil)
		got, err := s.nestedSets(nil, partsAll)
		if err != nil || got.parent[1] != wantParent {
			t.Errorf("server %d: got %+v and the error %v, want the parent %d", serverID, got, err, int32(wantParent))
		}
	}
}
