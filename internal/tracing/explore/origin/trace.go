package origin

import (
	"cmp"
	"reflect"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/topology"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// Trace is the little of a trace that is needed here, so that a sample with large attributes stays small.
type Trace struct {
	id    string
	end   time.Time
	spans []span // parents before their children
	// isPartial is true if spans may be missing, so that the absence of a span says nothing.
	isPartial bool
}

type span struct {
	id, service, kind string
	// name is the operation, which is fullName with its IDs folded.
	name, fullName     string
	instance           *topology.Instance
	parent             *span
	children           []*span
	link               *link     // to the producer of a consumer's message
	start              time.Time // by the span's own clock
	duration           time.Duration
	weight             float64
	failed, failsBelow bool
	onPath             bool
	// isElsewhere is true if neither the span nor a caller runs in the place to which the search is limited.
	isElsewhere bool
	role        topology.Role
	peer        topology.Peer
	// target is the name of the peer, and request the statement or URL of a call.
	target, request string
	// label names the span in the counts of its parent's calls; "" if it does not count.
	label string
	// exception describes a failure, and cause is its kind: the same text without IDs.
	exception, cause string
}

// link names a span, which is nil unless it has been read.
type link struct {
	trace, span string
	to          *span
}

// Reduce keeps what [Find] needs of a trace. Only the spans in a place, and the spans that they call, are judged.
func Reduce(tree *tracetree.Trace, place topology.Place) *Trace {
	t := &Trace{id: tree.ID, end: tree.Start.Add(tree.Duration), spans: make([]span, 0, len(tree.Spans)),
		isPartial: tree.Partial}
	calls, kept := make([]topology.Call, len(tree.Spans)), make([]*span, len(tree.Spans))
	for i := range tree.Spans {
		calls[i] = topology.CallOf(tree.Spans[i].Kind, tree.Spans[i].Name, tree.Spans[i].Attributes)
	}
	instances := map[uintptr]*topology.Instance{} // the spans of a resource share its map
	for i := range tree.Spans {
		in, parent := &tree.Spans[i], (*span)(nil)
		if in.Parent >= 0 {
			parent = kept[in.Parent]
		}
		if parent != nil && parent.kind == "client" && isOnTheWay(tree, calls, i) {
			kept[i] = parent
			if parent.failed && in.Failed() { // it knows best why the call has failed
				parent.exception, parent.cause = failureOf(in)
			}
			continue
		}
		resource := reflect.ValueOf(in.Resource).Pointer()
		if instances[resource] == nil {
			instances[resource] = new(topology.InstanceOf(in.Resource))
		}
		t.spans = append(t.spans, reduced(in, calls[i], tree.Start))
		s := &t.spans[len(t.spans)-1]
		s.instance, s.parent, kept[i] = instances[resource], parent, s
		s.isElsewhere = (parent == nil || parent.isElsewhere) && !place.Has(in.Resource)
		if parent != nil {
			parent.children = append(parent.children, s)
		}
	}
	return t
}

func reduced(in *tracetree.Span, call topology.Call, zero time.Time) span {
	call.Peer = call.Peer.CalledBy(in.Service)
	s := span{id: in.ID, service: cmp.Or(in.Service, "nil"), name: topology.Fold(in.Name), fullName: in.Name,
		kind: in.Kind, weight: max(in.Weight, 1), start: zero.Add(in.Offset - in.Skew), duration: in.Duration,
		failed: in.Failed(), failsBelow: in.ErrorsBelow > 0, onPath: in.OnPath,
		role: call.Role, peer: call.Peer, target: call.Peer.String(), request: call.Request}
	if s.failed {
		s.exception, s.cause = failureOf(in)
	}
	if s.consumes() && len(in.Links) > 0 { // the first message of a batch has waited longest
		s.link = &link{trace: in.Links[0].TraceID, span: in.Links[0].SpanID}
	}
	return s
}

// isOnTheWay reports whether a span below a call is only a step of that call: a connection or a sidecar. A proxy
// stays if it is all that is known of the service behind it. A connection for a pool stays too, because its time is
// the peer's and not the pool's.
func isOnTheWay(tree *tracetree.Trace, calls []topology.Call, i int) bool {
	s := &tree.Spans[i]
	if !calls[i].IsProxy {
		return calls[i].Role == topology.Connect && calls[s.Parent].Role != topology.Pool
	}
	return s.Kind == "client" || (s.End > i+1 && tree.Spans[i+1].Kind == "server")
}

// span returns the span with an ID; nil if there is none.
func (t *Trace) span(id string) *span {
	for i := range t.spans {
		if t.spans[i].id == id {
			return &t.spans[i]
		}
	}
	return nil
}

// consumes reports whether the span receives or processes messages.
func (s *span) consumes() bool { return s.role == topology.Receive || s.role == topology.Process }

// producer returns the span that has sent a consumer's message, as its parent or by a link; nil if it is unknown.
func (s *span) producer() *span {
	switch {
	case s.link != nil && s.link.to != nil && (s.link.to.service != s.service || !s.link.to.consumes()):
		return s.link.to
	case s.isAsync() && (s.parent.isCall() || s.parent.service != s.service) && s.parent.role != topology.Receive:
		return s.parent
	}
	return nil
}

func (s *span) end() time.Time { return s.start.Add(s.duration) }

// isCall reports whether the span waits for another process.
func (s *span) isCall() bool {
	return s.kind == "client" || s.kind == "producer" || (s.target != "" && len(s.children) == 0 && !s.consumes())
}

// isAsync reports whether the parent does not wait for the span.
func (s *span) isAsync() bool {
	return s.parent != nil && (s.kind == "consumer" || (s.parent.kind == "producer" && s.isRemote()))
}

// isRemote reports whether the span is the other end of its parent's call, so that it may have another clock.
func (s *span) isRemote() bool {
	if s.parent == nil {
		return false
	}
	return s.kind == "server" || s.kind == "consumer" || (s.service != s.parent.service && !s.isCall())
}

// server returns the span that has served a call; nil if there is none.
func (s *span) server() *span {
	for _, c := range s.children {
		if s.isCall() && c.isRemote() && !c.isAsync() {
			return c
		}
	}
	return nil
}

// entry returns the outermost span that waits for this one.
func (s *span) entry() *span {
	for s.parent != nil && !s.isAsync() {
		s = s.parent
	}
	return s
}

// failureOf describes the failure of a span, and names its kind. Status codes are kinds of their own, and no IDs.
func failureOf(s *tracetree.Span) (exception, cause string) {
	for _, e := range s.Events {
		kind, message := topology.Text(e.Attributes, "exception.type"), topology.Text(e.Attributes, "exception.message")
		exception = cmp.Or(strings.Trim(kind+": "+strings.TrimPrefix(message, kind+": "), ": "), exception)
	}
	exception = cmp.Or(exception, topology.OneLine(s.StatusMessage))
	status := topology.Text(s.Attributes, "http.response.status_code", "http.status_code", "rpc.grpc.status_code")
	if status != "" {
		status = "status " + status
	}
	status = cmp.Or(status, topology.Text(s.Attributes, "error.type"))
	return cmp.Or(exception, status), cmp.Or(topology.Fold(exception), status)
}
