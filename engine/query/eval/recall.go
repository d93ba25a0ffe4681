package eval

import (
	"strconv"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/traceql"
)

// recalled caches the matching rows of a condition in immutable segments. Users repeat conditions: they
// refine a search, list the tags of its spans and draw their rate.
type recalled struct {
	Condition
	key string
}

// matchingRows holds all rows of a segment that match a condition. It is immutable.
type matchingRows struct {
	rows  columnar.Bitmap
	count int
}

// withRecall lets segments keep the result of a comparison if it depends only on the span and its resource.
func withRecall(c *comparison, operand traceql.Type) Condition {
	switch c.strategy() {
	case bySpan, byTable, bySpanOrResource, byIntrinsic:
	case byRow, byID, byTrace, byTraceID, byNested:
		if !c.readsOwnEvents() {
			return c
		}
	}
	return &recalled{c, "rows " + operand.String() + " " + c.text}
}

// withJointRecall caches the result of && or || if every operand can be cached.
func withJointRecall(all Condition, op traceql.Op, parts []Condition) Condition {
	key := op.String()
	for _, part := range parts {
		r, ok := part.(*recalled)
		if !ok || len(key)+len(r.key) > maxJointKey {
			return all
		}
		key += strconv.Quote(r.key)
	}
	return &recalled{all, key}
}

// maxJointKey bounds the work for the keys of long and nested expressions.
const maxJointKey = 1024

// Recall returns the value that Remember kept for the segment, or nil.
func (s *Scan) Recall(key string) any {
	if seg, ok := s.seg.(columnar.Recaller); ok {
		return seg.Recall(key)
	}
	return nil
}

// Remember keeps a value of some bytes for later queries if the segment is immutable.
func (s *Scan) Remember(key string, value any, size int) {
	if s.canRemember() {
		s.seg.(columnar.Recaller).Remember(key, value, int64(size)+sizeCached)
	}
}

// canRemember reports whether results are valid for later queries. Damage hides values, and the regular expressions of a
// canceled query stop matching.
func (s *Scan) canRemember() bool {
	_, immutable := s.seg.(columnar.Recaller)
	return immutable && s.Context.Err() == nil && len(columnar.DamageFrom(s.Context).Missing()) == 0
}

// Share implements [Condition].
func (c *recalled) Share(s *Scan) (float64, error) {
	if known, ok := s.Recall(c.key).(*matchingRows); ok {
		return float64(known.count) / float64(s.Len), nil
	}
	return c.Condition.Share(s)
}

// Eval implements [Condition].
func (c *recalled) Eval(s *Scan, within, out columnar.Bitmap) error {
	known, ok := s.Recall(c.key).(*matchingRows)
	if !ok {
		// A few rows are missing where a segment shares traces with its neighbours.
		if !s.canRemember() || within.Count() < s.Len-s.Len/8 {
			return c.Condition.Eval(s, within, out)
		}
		defer s.Reset(s.Mark())
		all, rows := s.Bitmap(), columnar.NewBitmap(s.Len)
		all.Fill(s.Len)
		if err := c.Condition.Eval(s, all, rows); err != nil {
			return err
		}
		known = &matchingRows{rows, rows.Count()}
		s.Remember(c.key, known, 8*len(rows))
	}
	for i, word := range known.rows {
		out[i] |= word & within[i]
	}
	return nil
}
