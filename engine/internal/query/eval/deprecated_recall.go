package eval

import "github.com/ringctl/ringctl/engine/internal/columnar"

const untyped columnar.ResultKind[any] = "any"

// Recall returns the value that Remember kept for the segment, or nil.
//
// Deprecated: use [Scan.Segment] as a columnar.Recaller.
func (s *Scan) Recall(key string) any {
	value, _ := untyped.In(s.seg, key).Get()
	return value
}

// Remember keeps a value of some bytes for later queries if the segment is immutable.
//
// Deprecated: see [Scan.Recall].
func (s *Scan) Remember(key string, value any, size int) {
	untyped.In(s.seg, key).Put(s.Context, value, size)
}
