package origin

import (
	"context"
	"slices"
	"time"
)

// memory is a source of traces in the order of time. Like a server at its worst, it returns the newest matches.
type memory struct {
	traces []*Trace
	window Window
	step   time.Duration     // 0 stands for a server without metrics
	byID   map[string]*Trace // optional, for speed
}

func (m memory) Loads(context.Context) (loads []Load, _ error) {
	index := map[Scope]int{}
	for _, t := range m.traces {
		for i := range t.spans {
			s := &t.spans[i]
			if m.step == 0 || !m.window.has(s.start) || (s.parent != nil && s.kind != "server" && s.kind != "consumer") {
				continue
			}
			scope := Scope{Service: s.service, Operation: s.name}
			if _, ok := index[scope]; !ok {
				l := Load{Scope: scope}
				for at := m.window.Start; at.Before(m.window.End); at = at.Add(m.step) {
					l.Steps = append(l.Steps, Step{Window: Window{at, at.Add(m.step)}})
				}
				index[scope], loads = len(loads), append(loads, l)
			}
			step := &loads[index[scope]].Steps[s.start.Sub(m.window.Start)/m.step]
			step.Requests++
			step.Failed += int(oneIf(s.failed))
			step.Seconds += (s.duration.Seconds() - step.Seconds) / float64(step.Requests)
		}
	}
	return loads, nil
}

func (m memory) Count(_ context.Context, scope Scope) ([]int, error) {
	counts := make([]int, m.window.length()/m.step+1)
	for _, t := range m.traces {
		for i := range t.spans {
			if s := &t.spans[i]; scope.selects(s) && m.window.has(s.start) {
				counts[s.start.Sub(m.window.Start)/m.step]++
			}
		}
	}
	return counts, nil
}

func (m memory) Search(_ context.Context, scope Scope, w Window) (found []Match, more bool, _ error) {
	for _, t := range slices.Backward(m.traces) {
		if len(found) == 100 {
			return found, true, nil
		}
		for i := 0; i < len(t.spans) && w.has(t.spans[0].start); i++ {
			if scope.selects(&t.spans[i]) {
				found = append(found, Match{ID: t.id, Spans: len(t.spans)})
				break
			}
		}
	}
	return found, false, nil
}

func (m memory) Trace(_ context.Context, id string) (*Trace, error) {
	if t := m.byID[id]; t != nil {
		return t, nil
	}
	return m.traces[slices.IndexFunc(m.traces, func(t *Trace) bool { return t.id == id })], nil
}

func (memory) Preload(context.Context, []string) {}

func (m memory) Linked(_ context.Context, id string) *Trace {
	if i := slices.IndexFunc(m.traces, func(t *Trace) bool { return t.id == id }); i >= 0 {
		return m.traces[i]
	}
	return nil
}

// partial is a source whose metrics may lack requests.
type partial struct{ memory }

func (p partial) Loads(ctx context.Context) ([]Load, error) {
	loads, err := p.memory.Loads(ctx)
	for i := range loads {
		loads[i].Partial = true
	}
	return loads, err
}
