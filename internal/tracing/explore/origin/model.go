package origin

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/topology"
)

// model holds the facts that only several traces together show: who serves a call, who consumes a message, and
// which spellings mean the same dependency.
type model struct {
	// servers names the service that was seen to serve the calls of a site, or "" if there are several. It tells a
	// call whose server span is missing from one to a database. hosts does the same for a target.
	servers map[callSite]string
	hosts   map[string]string
	// consumers has the services that continue the traces of a site's messages, each with the time in which it has
	// finished nearly all of them.
	consumers map[callSite]map[string]time.Duration
	// queues has the producers' name of the queue that a consumer reads, which may be an exchange or a topic.
	queues map[callSite]string
}

// callSite identifies the calls that probably go to the same service.
type callSite struct{ service, parent, name, target string }

func siteOf(s *span) callSite {
	site := callSite{service: s.service, name: s.name, target: s.target}
	if s.parent != nil && s.target == "" {
		site.parent = s.parent.name
	}
	return site
}

// spansOf iterates over the spans of some traces.
func spansOf(traces []*Trace) iter.Seq[*span] {
	return func(yield func(*span) bool) {
		for _, t := range traces {
			for i := range t.spans {
				if !yield(&t.spans[i]) {
					return
				}
			}
		}
	}
}

// learn returns the model of some traces, and gives their spans their labels and the final names of their targets.
func learn(traces []*Trace) *model {
	nameTargets(traces)
	m := &model{map[callSite]string{}, map[string]string{}, map[callSite]map[string]time.Duration{}, map[callSite]string{}}
	type subscription struct {
		site    callSite
		service string
	}
	consumed := map[subscription][]*span{}
	for s := range spansOf(traces) {
		if server := s.server(); server != nil {
			agree(m.servers, siteOf(s), server.service)
			agree(m.hosts, s.target, server.service)
		}
		p := s.producer()
		if p != nil && p.peer.IsQueue {
			agree(m.queues, siteOf(s), p.target)
		}
		if p != nil && p == s.parent {
			key := subscription{siteOf(p), s.service}
			consumed[key] = append(consumed[key], s)
		}
	}
	delete(m.hosts, "")
	for key, spans := range consumed {
		if m.consumers[key.site] == nil {
			m.consumers[key.site] = map[string]time.Duration{}
		}
		m.consumers[key.site][key.service] = fromSeconds(quantile(spans, nearlyAll, func(s *span) float64 {
			return s.end().Sub(s.parent.start).Seconds()
		}))
	}
	for s := range spansOf(traces) {
		s.label = m.label(s)
	}
	return m
}

// agree stores a value, or "" if the key has had another one.
func agree[K comparable](m map[K]string, key K, value string) {
	if other, ok := m[key]; ok && other != value {
		value = ""
	}
	m[key] = value
}

func nameTargets(traces []*Trace) {
	callers := map[topology.Peer][]*span{}
	for s := range spansOf(traces) {
		if s.peer != (topology.Peer{}) {
			callers[s.peer] = append(callers[s.peer], s)
		}
	}
	directory := topology.NewDirectory(slices.Collect(maps.Keys(callers)))
	for peer, spans := range callers {
		name := directory.Resolve(peer).String()
		for _, s := range spans {
			s.target = name
		}
	}
}

// callee returns the service that a span calls and waits for, and false if it calls none that sends spans.
func (m *model) callee(s *span) (service string, traced bool) {
	switch server := s.server(); {
	case server != nil:
		return server.service, true
	case s.role == topology.Connect:
		service, traced = m.hosts[s.target]
	case s.isCall():
		service, traced = m.servers[siteOf(s)]
	}
	return service, traced
}

// queue returns the name of the queue from which a span has its message; "" if there is none.
func (m *model) queue(s *span) string {
	p := s.producer()
	switch {
	case p != nil && p.peer.IsQueue:
		return p.target
	case p != nil || !s.consumes():
		return ""
	case s.peer.IsQueue:
		return cmp.Or(m.queues[siteOf(s)], s.target)
	}
	return m.queues[siteOf(s)]
}

// label names a child for the count of its parent's calls: by the service that it calls, or else by its name.
func (m *model) label(s *span) string {
	if s.role == topology.Connect || s.role == topology.Pool { // these belong to another call
		return ""
	}
	if s.isRemote() {
		return s.service
	}
	service, _ := m.callee(s)
	return cmp.Or(service, s.name, "nil")
}
