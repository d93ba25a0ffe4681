package explore

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// otlpReader is an [API] that can read a trace as protobuf, which costs both sides less than JSON.
type otlpReader interface {
	ReadOTLP(ctx context.Context, id trace.ID, params url.Values) (otlp []byte, missing string, err error)
}

// trace reads a trace that has spans in the range. One that is not found is partial.
func (s *session) trace(ctx context.Context, text string) (*tracetree.Trace, error) {
	const margin = 30 * time.Minute // spares the server the blocks of other times
	id, err := trace.ParseID(text)
	if err != nil {
		return nil, err
	}
	read := s.readJSON
	if r, ok := s.server.(otlpReader); ok {
		read = r.ReadOTLP
	}
	otlp, missing, err := read(ctx, id, url.Values{"span_pruning": {"false"},
		"start": {fmt.Sprint(max(s.start.Add(-margin).Unix(), 1))}, "end": {seconds(s.end.Add(margin))}})
	if err != nil {
		return nil, err
	}
	tree, err := tracetree.New(id, otlp)
	if err != nil {
		return nil, fmt.Errorf("trace %s is invalid: %w", id, err)
	}
	if len(tree.Spans) == 0 {
		missing = cmp.Or(missing, "not found")
	}
	tree.Partial, tree.Missing = missing != "", tracetree.Line(missing)
	return tree, nil
}

func (s *session) readJSON(ctx context.Context, id trace.ID, params url.Values) (otlp []byte, missing string, _ error) {
	body, missing, err := s.api.Query(ctx, "/api/v2/traces/"+id.String(), params)
	if err != nil {
		return nil, "", err
	}
	var envelope struct{ Status, Message string }
	otlp, err = trace.FromJSON(nil, body)
	if err := cmp.Or(err, json.Unmarshal(body, &envelope)); err != nil {
		return nil, "", fmt.Errorf("trace %s is invalid: %s", id, tracetree.Line(err.Error()))
	}
	if envelope.Status == "PARTIAL" {
		missing = cmp.Or(envelope.Message, "spans that the server does not name")
	}
	return otlp, missing, nil
}
