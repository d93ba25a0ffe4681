package frontend

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/read/tracediff"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// diffRequest is the body of /api/v2/traces/diff.
type diffRequest struct {
	Base    diffSide `json:"base"`
	Compare diffSide `json:"compare"`
	Format  string   `json:"format"`
}

type diffSide struct {
	TraceID string      `json:"traceId"`
	Start   json.Number `json:"start"`
	End     json.Number `json:"end"`
}

const (
	maxDiffRequest = 64 << 10
	// diffPerByte estimates the memory of a comparison per byte of its traces.
	diffPerByte = 20
)

// serveDiff serves /api/v2/traces/diff.
func (s *session) serveDiff(w *response, r *http.Request) error {
	if r.Method != http.MethodPost {
		w.Header().Set("Allow", http.MethodPost)
		http.Error(w, "use POST", http.StatusMethodNotAllowed)
		return nil
	}
	var req diffRequest
	body := json.NewDecoder(io.LimitReader(r.Body, maxDiffRequest))
	body.DisallowUnknownFields()
	if err := body.Decode(&req); err != nil {
		return badRequest("invalid request: %w", err)
	}
	render := diffFormats[cmp.Or(req.Format, tracediff.FormatPatch)]
	if render == nil {
		return badRequest("format %q: want %s, %s or %s", req.Format, tracediff.FormatPatch, tracediff.FormatSummary, tracediff.FormatComposed)
	}
	d, err := s.compareTraces(req)
	if err != nil {
		return err
	}
	result, err := render(d)
	if err != nil {
		return err
	}
	text, err := json.Marshal(result)
	if err != nil {
		return err
	}
	return w.send(typeJSON, text)
}

var diffFormats = map[string]func(*tracediff.Diff) (any, error){
	tracediff.FormatPatch:    func(d *tracediff.Diff) (any, error) { return d.Patch(), nil },
	tracediff.FormatSummary:  func(d *tracediff.Diff) (any, error) { return d.Summary(d.Patch()), nil },
	tracediff.FormatComposed: func(d *tracediff.Diff) (any, error) { return d.Composed() },
}

func (s *session) compareTraces(req diffRequest) (*tracediff.Diff, error) {
	base, err := s.findDiffSide("base", req.Base)
	if err != nil {
		return nil, err
	}
	compare, err := s.findDiffSide("compare", req.Compare)
	if err != nil {
		return nil, err
	}
	if err := s.responseMemory().reserve(diffPerByte * (len(base) + len(compare))); err != nil {
		return nil, err
	}
	d, err := tracediff.Compare(base, compare)
	if errors.Is(err, tracediff.ErrTooDeep) {
		return nil, status.Error(codes.ResourceExhausted, err.Error())
	}
	return d, err
}

// findDiffSide returns a whole trace. A gap would appear as removed spans, so no client can allow one.
func (s *session) findDiffSide(name string, side diffSide) ([]byte, error) {
	id, err := trace.ParseID(side.TraceID)
	if err != nil {
		return nil, badRequest("%s.traceId: %w", name, err)
	}
	p := params{Values: url.Values{}}
	if cmp.Or(side.Start, "0") != "0" || cmp.Or(side.End, "0") != "0" {
		p.Values = url.Values{"start": {cmp.Or(string(side.Start), "0")}, "end": {cmp.Or(string(side.End), fmt.Sprint(lastSecond))}}
	}
	window := p.seconds()
	if p.err != nil {
		return nil, fmt.Errorf("%s: %w", name, p.err)
	}
	s.refusePartial = false // its message offers to allow the gap
	found, err := s.run(query.Request{TraceID: &id, MaxTraceBytes: s.limits.traceBytes}, window)
	switch {
	case errors.Is(err, errTraceTooLarge):
		return nil, fmt.Errorf("%s: %w", name, err)
	case err != nil:
		return nil, err
	case len(found.Missing) > 0:
		return nil, errUnreadable(found.missing())
	case len(found.Trace) == 0:
		return nil, fmt.Errorf("%s: %w", name, errNotFound)
	}
	return separateSharedIDs(found.Trace)
}
