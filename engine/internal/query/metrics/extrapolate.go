package metrics

import (
	"bytes"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// weights returns the number of spans that a sampled span represents, or nil if no span was sampled.
func weights(s *eval.Scan, rows columnar.Bitmap) (func(row uint32) float64, error) {
	states, err := s.Optional(columnar.KeyTraceState, rows)
	if err != nil || states == nil {
		return nil, err
	}
	var last []byte
	weight := 1.0
	return func(row uint32) float64 {
		if text := states.Text(row); !bytes.Equal(text, last) {
			last, weight = append(last[:0], text...), trace.SamplingWeight(text)
		}
		return weight
	}, nil
}
