package recent

import (
	"fmt"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/groupset"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// NewColumns decodes spans in OTLP encoding as columns, which block.Writer.Seal writes as a
// block.
func NewColumns(otlp []byte) (*block.Columns, error) {
	h, err := decodeSpans(otlp)
	if err != nil {
		return nil, err
	}
	c := h.snapshot()
	c.Resources, c.Scopes, c.Tables = c.Tables[0].Groups(), c.Tables[1].Groups(), [2]groupset.List{}
	return c, nil
}

// NewSource returns spans in OTLP encoding as a source for queries.
func NewSource(name string, otlp []byte) (columnar.Source, error) {
	h, err := decodeSpans(otlp)
	if err != nil {
		return nil, err
	}
	s := &headSource{name: name}
	if h.rows > 0 {
		cols := h.snapshot()
		s.list = []columnar.Segment{newSegment(cols, int64(h.bytes), h.summarize(cols))}
	}
	return s, nil
}

func decodeSpans(otlp []byte) (*head, error) {
	h := newHead()
	if _, rejected, err := h.add(otlp, 0); err != nil || rejected > 0 {
		return nil, fmt.Errorf("decode spans: %d are malformed: %w", rejected, err)
	}
	return h, nil
}
