package processor

import (
	"encoding/json"
	"errors"
	"slices"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// savedGraphs is the JSON of the spans that wait in a [ServiceGraphs]. docs/formats/other-files.md describes it.
type savedGraphs struct {
	Dimensions []string      `json:"dimensions"`
	Services   [][]byte      `json:"services"`
	Waiting    []savedWaiter `json:"waiting"`
}

type savedWaiter struct {
	Queue      queue    `json:"queue,omitempty"`
	Trace      []byte   `json:"trace"`
	Span       []byte   `json:"span"`
	Parent     []byte   `json:"parent"`
	Serial     uint32   `json:"serial,omitempty"`
	Service    int      `json:"service"`
	Side       side     `json:"side,omitempty"`
	Failed     bool     `json:"failed,omitempty"`
	Messaging  bool     `json:"messaging,omitempty"`
	Answered   bool     `json:"answered,omitempty"`
	Served     bool     `json:"served,omitempty"`
	Excluded   bool     `json:"excluded,omitempty"`
	Start      int64    `json:"start"`
	End        int64    `json:"end"`
	Waited     int64    `json:"waited"`
	Weight     float64  `json:"weight"`
	Peer       []byte   `json:"peer,omitempty"`
	Dimensions [][]byte `json:"dimensions,omitempty"`
}

// Save returns a JSON object with the spans that wait for their counterpart, or nil if there are none.
func (p *ServiceGraphs) Save() ([]byte, error) {
	list := &p.pairs.waiting
	if list.n == 0 {
		return nil, nil
	}
	saved, numbers := savedGraphs{Dimensions: p.cfg.Dimensions}, map[string]int{}
	number := func(service []byte) int {
		n, known := numbers[string(service)]
		if !known {
			n = len(saved.Services)
			numbers[string(service)], saved.Services = n, append(saved.Services, service)
		}
		return n
	}
	for _, s := range p.sources { // a client waits longer for a peer that is known to send spans
		number(s.name)
	}
	for q := range queues {
		for at := list.at(uint32(q)).next; at != uint32(q); at = list.at(at).next {
			w := list.at(at)
			e := list.endpoint(w)
			saved.Waiting = append(saved.Waiting, savedWaiter{
				Queue: q, Trace: w.key.trace[:], Span: w.key.span[:], Parent: w.traits.parent[:], Serial: w.key.serial,
				Service: number(e.service), Side: e.side, Failed: e.failed, Messaging: e.messaging, Answered: e.answered,
				Served: e.served, Excluded: e.excluded, Start: e.start, End: e.end, Waited: p.now - e.waits,
				Weight: e.weight, Peer: e.peer, Dimensions: e.dims,
			})
		}
	}
	return json.Marshal(saved)
}

// Restore lets the spans of [ServiceGraphs.Save] wait again. The time in between does not count as waiting, because no
// counterpart could arrive. Call it after a tick, and before the first span.
func (p *ServiceGraphs) Restore(data []byte) error {
	var saved savedGraphs
	if err := json.Unmarshal(data, &saved); err != nil {
		return err
	}
	for _, name := range saved.Services {
		p.sources[string(name)] = &source{name: name, last: p.now}
	}
	for _, w := range saved.Waiting {
		if w.Queue >= queues || w.Service < 0 || w.Service >= len(saved.Services) ||
			len(w.Trace) != len(trace.ID{}) || len(w.Span) != len(trace.SpanID{}) || len(w.Parent) != len(w.Span) {
			return errors.New("a waiting span is malformed")
		}
		key := requestKey{trace.ID(w.Trace), trace.SpanID(w.Span), w.Serial}
		e := endpoint{
			traits:  traits{w.Side, w.Failed, w.Messaging, w.Answered, w.Served, w.Excluded, trace.SpanID(w.Parent)},
			details: details{peer: w.Peer}, source: p.sources[string(saved.Services[w.Service])],
			start: w.Start, end: w.End, weight: w.Weight, waits: p.now - w.Waited,
		}
		for _, name := range p.cfg.Dimensions { // a restart may have changed them
			var value []byte
			if i := slices.Index(saved.Dimensions, name); i >= 0 && i < len(w.Dimensions) {
				value = w.Dimensions[i]
			}
			e.dims = append(e.dims, value)
		}
		if p.pairs.waiting.get(key) == nil {
			p.pairs.put(w.Queue, key, &e)
			p.pairs.serial = max(p.pairs.serial, w.Serial)
		}
	}
	return nil
}
