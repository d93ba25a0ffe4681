package eval

import "github.com/ringctl/ringctl/engine/columnar"

// recalledComparison is a comparison whose matching rows immutable segments keep for later queries. Users repeat conditions: they
// refine a search, list the tags of its spans and draw their rate.
type recalledComparison struct {
	*comparison
	key string
}

// matchingRows holds all rows of a segment that match a comparison. It is immutable.
type matchingRows struct {
	rows  columnar.Bitmap
	count int
}

// withRecall lets segments keep the result of a comparison if it depends only on the span and its resource.
func withRecall(c *comparison) Condition {
	switch c.strategy() {
	case bySpan, byTable, bySpanOrResource, byIntrinsic:
		return &recalledComparison{c, "rows " + c.matcher.lit.Type.String() + " " + c.text}
	case byRow, byID, byTrace, byTraceID:
	}
	return c
}

func (c *recalledComparison) recall(s *Scan) *matchingRows {
	seg, ok := s.seg.(columnar.Recaller)
	if !ok {
		return nil
	}
	known, _ := seg.Recall(c.key).(*matchingRows)
	return known
}

// Share implements [Condition].
func (c *recalledComparison) Share(s *Scan) (float64, error) {
	if known := c.recall(s); known != nil {
		return float64(known.count) / float64(s.Len), nil
	}
	return c.comparison.Share(s)
}

// Eval implements [Condition].
func (c *recalledComparison) Eval(s *Scan, within, out columnar.Bitmap) error {
	known := c.recall(s)
	if known == nil {
		seg, ok := s.seg.(columnar.Recaller)
		if !ok || within.Count() < s.Len {
			return c.comparison.Eval(s, within, out)
		}
		rows := columnar.NewBitmap(s.Len)
		if err := c.comparison.Eval(s, within, rows); err != nil {
			return err
		}
		known = &matchingRows{rows, rows.Count()}
		// Damage hides values, and the regular expressions of a canceled query stop matching.
		if s.Context.Err() == nil && len(columnar.DamageFrom(s.Context).Missing()) == 0 {
			seg.Remember(c.key, known, 8*int64(len(rows))+sizeCached)
		}
	}
	for i, word := range known.rows {
		out[i] |= word & within[i]
	}
	return nil
}
