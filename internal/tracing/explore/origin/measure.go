package origin

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/topology"
)

// owner identifies the source of a part of the time, the calls or the errors of a trace.
type owner struct {
	kind               Kind
	service, operation string
	// caller is set if the owner is the way from there to the service.
	caller, target string
}

// isPooled reports whether the owner stands for all operations of a service, or for all calls to a target.
func (o owner) isPooled() bool { return o.operation == "" && o.caller == "" && o.kind != Silent }

// isAtServer reports whether the owner's spans are calls to its service, and no spans of that service.
func (o owner) isAtServer() bool { return o.caller != "" && o.kind != Queue }

// compare puts owners with an operation or a target before those without, so that they win a tie.
func (o owner) compare(p owner) int {
	return cmp.Or(cmp.Compare(oneIf(o.isPooled()), oneIf(p.isPooled())), cmp.Compare(o.service, p.service),
		cmp.Compare(o.kind, p.kind), cmp.Compare(p.operation, o.operation), cmp.Compare(o.caller, p.caller),
		cmp.Compare(p.target, o.target))
}

// observation sums the values of an owner in one trace. The spans of a trace are not independent, so they count once.
type observation struct {
	trace     *Trace
	span      *span // the one with the largest value
	sum, most float64
	spans     int
}

func (o observation) value() float64 { return o.sum / float64(o.spans) }

func (o observation) compare(p observation) int { return o.span.start.Compare(p.span.start) }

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

// addPooled keeps only the largest value of a trace, because the spans of a pooled owner are not alike.
func (m measures) addPooled(o owner, t *Trace, s *span, value float64) {
	list := m[o]
	if len(list) == 0 || list[len(list)-1].trace != t {
		m.add(o, t, s, value)
	} else if last := &list[len(list)-1]; value > last.most {
		*last = observation{t, s, value, value, 1}
	}
}

func (m measures) owners() []owner { return slices.SortedFunc(maps.Keys(m), owner.compare) }

// whole returns the scope without its symptom.
func (c Scope) whole() Scope { return Scope{Service: c.Service, Operation: c.Operation} }

func (c Scope) selects(s *span) bool {
	return (c.Service == "" || c.Service == s.service) &&
		(c.Operation == "" || c.Operation == s.name || c.Operation == s.fullName) &&
		(s.failed || !c.Failed) && (s.duration > c.SlowerThan || c.SlowerThan == 0)
}

// measure divides the spans of a scope, the calls to them, and all spans below them among their owners.
func measure(traces []*Trace, scope Scope, known *model, w Window) measures {
	m, parents := measures{}, map[owner][]observation{}
	for _, t := range traces {
		inside := map[*span]bool{}
		for i := range t.spans {
			s := &t.spans[i]
			server := s.server()
			inside[s] = inside[s.parent] || scope.selects(s) || (server != nil && scope.selects(server))
			if !inside[s] || (s.isElsewhere && (server == nil || server.isElsewhere)) || !w.has(s.start) {
				continue
			}
			m.addSpan(t, s, known)
			m.addMessage(t, s, known, w)
			// A failure explains the calls that are left out, and the size of a batch follows the traffic.
			if !s.isCall() && !s.failed && s.role != topology.Receive {
				o := owner{service: s.service, operation: s.name}
				parents[o] = append(parents[o], observation{trace: t, span: s})
			}
		}
	}
	for o, spans := range parents {
		m.addCalls(o, spans)
	}
	for _, list := range m {
		slices.SortStableFunc(list, observation.compare)
	}
	return m
}

// addSpan gives the time and the failure of a span to their owners.
func (m measures) addSpan(t *Trace, s *span, known *model) {
	o := owner{kind: Work, service: s.service, operation: s.name}
	callee, traced := known.callee(s)
	switch {
	case traced && s.role == topology.Connect: // it runs beside the call that waits for it
		return
	case callee != "":
		if !t.isPartial || s.server() != nil {
			m.add(owner{kind: Silent, service: callee}, t, s, oneIf(s.server() == nil))
		}
		o = owner{kind: Way, service: callee, caller: s.service}
	case s.role == topology.Pool:
		o.kind, o.target = Pool, s.target
	case s.isCall():
		o.kind, o.target = Dependency, s.target
	}
	// A lack of CPU time or a stalled database hits another operation in each trace, so these are also pooled.
	pooled, isPooled := owner{kind: o.kind, service: o.service}, o.kind == Work && s.name != ""
	if o.kind == Dependency && o.target != "" {
		pooled, isPooled = owner{kind: Dependency, target: o.target}, true
	}
	add := func(value float64) {
		m.add(o, t, s, value)
		if isPooled {
			m.addPooled(pooled, t, s, value)
		}
	}
	// Without its server span nothing tells whose time a call takes, and waiting for a message is idleness.
	if (!traced || s.server() != nil) && s.role != topology.Receive {
		add(ownTime(s).Seconds())
	}
	if o.kind == Pool { // a timeout of the pool is no failure of the peer
		o.target = ""
	}
	o.kind, pooled.kind = Errors, Errors
	add(oneIf(s.failed && !inheritsFailure(s)))
}

// addMessage records how long a consumer's message has waited, and which consumers a producer's message lacks.
func (m measures) addMessage(t *Trace, s *span, known *model, w Window) {
	if p := s.producer(); p != nil {
		taken, sent := s.start, p.start
		if s.role == topology.Receive && len(s.children) == 0 {
			taken = s.end()
		}
		if p.isCall() { // the time of the send belongs to the broker
			sent = p.end()
		}
		// The wait includes the difference of two clocks, which is the same before and after a change.
		o := owner{kind: Queue, service: s.service, caller: p.service, target: known.queue(s)}
		m.add(o, t, s, taken.Sub(sent).Seconds())
	}
	if !s.isCall() || s.failed || t.isPartial {
		return
	}
	for service, needed := range known.consumers[siteOf(s)] {
		if s.start.Add(needed).Before(w.End) { // otherwise the consumer may still be at work
			isConsumed := slices.ContainsFunc(s.children, func(c *span) bool { return c.service == service })
			m.add(owner{kind: Silent, service: service, target: s.target}, t, s, oneIf(!isConsumed))
		}
	}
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
		if !c.isAsync() || c.role == topology.Receive {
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

// addCalls counts the children of the spans of one operation: all together, and those with each frequent label.
func (m measures) addCalls(o owner, spans []observation) {
	const mostLabels = 24 // names may contain IDs
	counts, frequency := make([]map[string]float64, len(spans)), map[string]float64{}
	for i, p := range spans {
		if len(p.span.children) > 0 {
			counts[i] = map[string]float64{}
		}
		for _, c := range p.span.children {
			if c.label != "" {
				counts[i][""]++
				counts[i][c.label]++
			}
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
			if label != "" && !p.trace.isPartial {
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
