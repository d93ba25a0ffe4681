package eval

import (
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/traceql"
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
	return &recalled{c, operand.String() + " " + c.text}
}

// Segment returns the segment of the scan.
func (s *Scan) Segment() columnar.Segment { return s.seg }

const matches columnar.ResultKind[*matchingRows] = "rows"

// Share implements [Condition].
func (c *recalled) Share(s *Scan) (float64, error) {
	if known, ok := matches.In(s.seg, c.key).Get(); ok {
		return float64(known.count) / float64(s.Len), nil
	}
	return c.Condition.Share(s)
}

// Eval implements [Condition].
func (c *recalled) Eval(s *Scan, within, out columnar.Bitmap) error {
	slot := matches.In(s.seg, c.key)
	known, ok := slot.Get()
	if !ok {
		// A few rows are missing where a segment shares traces with its neighbours.
		if !slot.Accepts(s.Context) || within.Count() < s.Len-s.Len/8 {
			return c.Condition.Eval(s, within, out)
		}
		defer s.Reset(s.Mark())
		all, rows := s.Bitmap(), columnar.NewBitmap(s.Len)
		all.Fill(s.Len)
		if err := c.Condition.Eval(s, all, rows); err != nil {
			return err
		}
		known = &matchingRows{rows, rows.Count()}
		slot.Put(s.Context, known, 8*len(rows))
	}
	for i, word := range known.rows {
		out[i] |= word & within[i]
	}
	return nil
}
