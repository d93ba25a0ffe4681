package origin

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// owner identifies the source of a part of the time, the calls or the errors of a trace.
type owner struct {
	kind               Kind
	service, operation string
	// caller is set if the owner is the way from there to the service.
	caller, target string
}

// compare puts owners with an operation or a target before those without, so that they win a tie.
func (o owner) compare(p owner) int {
	return cmp.Or(cmp.Compare(o.service, p.service), cmp.Compare(o.kind, p.kind), cmp.Compare(p.operation, o.operation),
		cmp.Compare(o.caller, p.caller), cmp.Compare(p.target, o.target))
}

// observation sums the values of an owner in one trace. The spans of a trace are not independent, so they count once.
type observation struct {
	trace     *Trace
	span      *span // the one with the largest value
	sum, most float64
	spans     int
}

func (o observation) value() float64 { return o.sum / float64(o.spans) }

// measures lists the observations of each owner in the order of time.
type measures map[owner][]observation

func (m measures) add(o owner, t *Trace, s *span, value float64) {
	list := m[o]
	if len(list) == 0 || list[len(list)-1].trace != t {
		m[o] = append(list, observation{t, s, value, value, 1})
		return
	}
	last := &list[len(list)-1]
	last.sum += value
	last.spans++
	if value > last.most {
		last.span, last.most = s, value
	}
}

func (m measures) owners() []owner { return slices.SortedFunc(maps.Keys(m), owner.compare) }

// callSite identifies the calls that probably go to the same service.
type callSite struct{ service, parent, name, target string }

func siteOf(s *span) callSite {
	site := callSite{service: s.service, name: s.name, target: s.target}
	if s.parent != nil && s.target == "" {
		site.parent = s.parent.name
	}
	return site
}

// callees names the service that was seen to serve the calls of a site, or "" if there are several. It tells a call
// whose server span is missing from one to a database.
type callees map[callSite]string

func learnCallees(traces []*Trace) callees {
	known := callees{}
	for _, t := range traces {
		for i := range t.spans {
			if server := t.spans[i].server(); server != nil {
				site := siteOf(&t.spans[i])
				if other, ok := known[site]; ok && other != server.service {
					known[site] = ""
				} else {
					known[site] = server.service
				}
			}
		}
	}
	return known
}

// of returns the service that a span calls, and false if it calls none that sends spans.
func (c callees) of(s *span) (service string, traced bool) {
	if server := s.server(); server != nil {
		return server.service, true
	}
	if s.isCall() {
		service, traced = c[siteOf(s)]
	}
	return service, traced
}

func (c Scope) selects(s *span) bool {
	return (c.Service == "" || c.Service == s.service) && (c.Operation == "" || c.Operation == s.name) &&
		(s.failed || !c.Failed) && (s.duration > c.SlowerThan || c.SlowerThan == 0)
}

// measure divides the spans of a scope, the calls to them, and all spans below them among their owners.
func measure(traces []*Trace, scope Scope, known callees, w Window) measures {
	m, parents := measures{}, map[owner][]observation{}
	for _, t := range traces {
		inside := map[*span]bool{}
		for i := range t.spans {
			s := &t.spans[i]
			server := s.server()
			inside[s] = inside[s.parent] || scope.selects(s) || (server != nil && scope.selects(server))
			if !inside[s] || !w.has(s.start) {
				continue
			}
			m.addSpan(t, s, known)
			if !s.isCall() && !s.failed { // a failure explains the calls that are left out
				o := owner{service: s.service, operation: s.name}
				parents[o] = append(parents[o], observation{trace: t, span: s})
			}
		}
	}
	for o, spans := range parents {
		m.addCalls(o, spans, known)
	}
	for _, list := range m {
		slices.SortStableFunc(list, func(a, b observation) int { return a.span.start.Compare(b.span.start) })
	}
	return m
}

func (m measures) addSpan(t *Trace, s *span, known callees) {
	o := owner{kind: Work, service: s.service, operation: s.name}
	callee, traced := known.of(s)
	switch {
	case callee != "":
		m.add(owner{kind: Silent, service: callee}, t, s, oneIf(s.server() == nil))
		o = owner{kind: Way, service: callee, caller: s.service}
	case s.isCall():
		o.kind, o.target = Dependency, s.target
	}
	own := ownTime(s).Seconds()
	if !traced || s.server() != nil { // otherwise nothing tells whose time it is
		m.add(o, t, s, own)
	}
	if o.kind == Work { // a lack of CPU time hits another span in each trace, and names may contain IDs
		whole := owner{kind: Work, service: s.service}
		m.add(whole, t, s, own)
		longest := &m[whole][len(m[whole])-1]
		longest.sum, longest.spans = longest.most, 1
	}
	if s.isAsync() { // includes the difference of two clocks, which is the same before and after a change
		wait := s.start.Sub(s.parent.start)
		m.add(owner{kind: Queue, service: s.service, caller: s.parent.service}, t, s, wait.Seconds())
	}
	o.kind = Errors
	m.add(o, t, s, oneIf(s.failed && !inheritsFailure(s)))
}

// inheritsFailure reports whether a span has waited for one that failed. A service that has responded with success
// has handled the failures below it.
func inheritsFailure(s *span) bool {
	return s.failsBelow && slices.ContainsFunc(s.children, func(c *span) bool {
		return !c.isAsync() && (c.failed || (!c.isRemote() && inheritsFailure(c)))
	})
}

// ownTime returns the time in which a span has waited for no other.
//
// A child on another machine counts with its duration only: it is moved into its parent, wherever its clock puts it.
// Middleware often has no children, but lasts as long as the sibling that it wraps, so those count like children.
func ownTime(s *span) time.Duration {
	const mostSiblings = 64 // keeps the cost linear
	var waits [][2]time.Duration
	for _, c := range s.children {
		from := c.start.Sub(s.start)
		if c.isRemote() {
			from = max(min(from, s.duration-c.duration), 0)
		}
		if !c.isAsync() {
			waits = append(waits, [2]time.Duration{from, from + c.duration})
		}
	}
	if len(s.children) == 0 && s.parent != nil && !s.isCall() && !s.isRemote() {
		for _, c := range s.parent.children[:min(len(s.parent.children), mostSiblings)] {
			if from := c.start.Sub(s.start); from >= 0 && (c.isCall() || len(c.children) > 0) {
				waits = append(waits, [2]time.Duration{from, from + c.duration})
			}
		}
	}
	slices.SortFunc(waits, func(a, b [2]time.Duration) int { return cmp.Compare(a[0], b[0]) })
	own, covered := s.duration, time.Duration(0)
	for _, w := range waits {
		to := min(w[1], s.duration)
		own -= max(to-max(w[0], covered), 0)
		covered = max(covered, to)
	}
	return own
}

// label names a child for the count of its parent's calls: by the service that it calls, or else by its name.
func (c callees) label(s *span) string {
	if s.isRemote() {
		return s.service
	}
	service, _ := c.of(s)
	return cmp.Or(service, s.name)
}

// addCalls counts the children of the spans of one operation: all together, and those with each frequent label.
func (m measures) addCalls(o owner, spans []observation, known callees) {
	const mostLabels = 24 // names may contain IDs
	counts, frequency := make([]map[string]float64, len(spans)), map[string]float64{}
	for i, p := range spans {
		if len(p.span.children) > 0 {
			counts[i] = map[string]float64{"": float64(len(p.span.children))}
		}
		for _, c := range p.span.children {
			counts[i][known.label(c)]++
		}
		for label := range counts[i] {
			frequency[label]++
		}
	}
	labels := byCount(frequency)
	for _, label := range labels[:min(len(labels), mostLabels)] {
		more, fewer := o, o
		more.kind, more.target, fewer.kind, fewer.target = MoreCalls, label, FewerCalls, label
		for i, p := range spans {
			m.add(more, p.trace, p.span, counts[i][label])
			if label != "" {
				m.add(fewer, p.trace, p.span, oneIf(counts[i][label] == 0))
			}
		}
	}
}

// byCount returns the keys with the largest count first.
func byCount(counts map[string]float64) []string {
	return slices.SortedFunc(maps.Keys(counts), func(a, b string) int {
		return cmp.Or(cmp.Compare(counts[b], counts[a]), cmp.Compare(a, b))
	})
}

func oneIf(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
