package eval

import "github.com/ringctl/ringctl/internal/spans/traceql"

// otherNames maps the span attributes that the endpoints of a Zipkin span become to their second names. Tempo 3.1 has
// followed OpenTelemetry in renaming them. Stored spans and saved queries have either name, so a condition tests both.
var otherNames = map[string]string{
	"peer.service": "service.peer.name", "service.peer.name": "peer.service",
	"net.peer.ip": "network.peer.address", "network.peer.address": "net.peer.ip",
	"net.host.ip": "network.local.address", "network.local.address": "net.host.ip",
}

// withOtherName compiles a comparison, and extends it to the other name of its attribute if there is one.
func withOtherName(c *comparison, compile func(*traceql.Attr) Condition) Condition {
	name, isRenamed := otherNames[c.attr.Name]
	if how := c.strategy(); !isRenamed || (how != bySpan && how != bySpanOrResource) {
		return compile(c.attr)
	}
	both := []Condition{compile(c.attr), compile(&traceql.Attr{Scope: traceql.ScopeSpan, Name: name})}
	if c.absent {
		return &allOf{list: both}
	}
	return &anyOf{both}
}
