package origin

import (
	"cmp"
	"fmt"
	"net"
	"net/url"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/tracetree"
)

// Trace is the little of a trace that is needed here, so that a sample with large attributes stays small.
type Trace struct {
	id    string
	end   time.Time
	spans []span // parents before their children
}

type span struct {
	id, service, name, kind string
	parent                  *span
	children                []*span
	start                   time.Time
	duration                time.Duration
	weight                  float64
	failed, failsBelow      bool
	onPath                  bool
	// target names the other end of a call, and request its statement or URL.
	target, request, exception string
}

// Reduce keeps what [Find] needs of a trace.
func Reduce(tree *tracetree.Trace) *Trace {
	t := &Trace{id: tree.ID, end: tree.Start.Add(tree.Duration), spans: make([]span, len(tree.Spans))}
	for i := range tree.Spans {
		in, s := &tree.Spans[i], &t.spans[i]
		*s = span{id: in.ID, service: cmp.Or(in.Service, "nil"), name: in.Name, kind: in.Kind, weight: max(in.Weight, 1),
			start: tree.Start.Add(in.Offset), duration: in.Duration, failed: in.Failed(), failsBelow: in.ErrorsBelow > 0,
			onPath: in.OnPath}
		if in.Parent >= 0 {
			s.parent = &t.spans[in.Parent]
			s.parent.children = append(s.parent.children, s)
		}
		if s.kind != "server" && s.kind != "consumer" {
			s.target, s.request = destination(in.Attributes)
		}
		if s.failed {
			s.exception = exceptionOf(in)
		}
	}
	return t
}

func (s *span) end() time.Time { return s.start.Add(s.duration) }

// isCall reports whether the span waits for another process.
func (s *span) isCall() bool {
	return s.kind == "client" || s.kind == "producer" || (s.target != "" && len(s.children) == 0)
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
		if s.isCall() && c.isRemote() {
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

// destination reads the attributes of a call, in the current and the earlier semantic conventions of OpenTelemetry.
func destination(attrs map[string]any) (target, request string) {
	address := text(attrs, "server.address", "net.peer.name", "network.peer.address", "net.peer.ip", "peer.address")
	if port := text(attrs, "server.port", "net.peer.port", "network.peer.port"); address != "" && port != "" {
		address = net.JoinHostPort(address, port)
	}
	request = text(attrs, "db.query.text", "db.statement", "sql.query")
	if u, err := url.Parse(text(attrs, "url.full", "http.url")); err == nil && u.Host != "" {
		// The user and the query of a URL may be secrets.
		host := tracetree.Line(u.Host)
		address, request = cmp.Or(address, host), cmp.Or(request, u.Scheme+"://"+host+u.EscapedPath())
	}
	system := text(attrs, "peer.service", "db.system.name", "db.system", "messaging.system")
	if system == address {
		system = ""
	}
	return strings.TrimSpace(system + " " + cmp.Or(address, text(attrs, "db.namespace", "db.name"))), request
}

func exceptionOf(s *tracetree.Span) string {
	var last string
	for _, e := range s.Events {
		both := text(e.Attributes, "exception.type") + ": " + text(e.Attributes, "exception.message")
		last = cmp.Or(strings.Trim(both, ": "), last)
	}
	status := text(s.Attributes, "http.response.status_code", "http.status_code", "rpc.grpc.status_code")
	if status != "" {
		status = "status " + status
	}
	return cmp.Or(last, oneLine(s.StatusMessage), status, text(s.Attributes, "error.type"))
}

// text returns the first of some attributes that is present.
func text(attrs map[string]any, keys ...string) string {
	for _, key := range keys {
		if value := attrs[key]; value != nil {
			return oneLine(fmt.Sprint(value))
		}
	}
	return ""
}

func oneLine(s string) string {
	const longest = 240
	if len(s) > longest {
		s = strings.ToValidUTF8(s[:longest], "") + "..."
	}
	return strings.Join(strings.Fields(s), " ")
}
