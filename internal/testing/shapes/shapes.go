// Package shapes generates spans in the shapes that installations send, and knows the results of some queries.
//
// All shapes are variations of one load: traces of about ten spans through twenty services, each span with a few short
// attributes. The same shape, size, seed and start always give the same bytes.
package shapes

import (
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Shape is a kind of load.
type Shape struct {
	Name string
	// Divisor divides the number of spans to send, for a shape whose spans or exports are expensive.
	Divisor int

	services, tenants int
	export            int // spans in an export
	vary              func(g *generator, s *span)
	continues         bool // half of the traces continue one of a few jobs
	late              bool // some spans arrive at the end of the load
}

// All lists the shapes.
var All = []Shape{
	{Name: "plain", Divisor: 1, services: 20, tenants: 1, export: 500},
	{Name: "wide", Divisor: 1, services: 300, tenants: 1, export: 500, vary: addOwnKeys},
	{Name: "prompts", Divisor: 10, services: 20, tenants: 1, export: 40, vary: addPrompt},
	{Name: "long", Divisor: 1, services: 20, tenants: 1, export: 500, continues: true},
	{Name: "serverless", Divisor: 1, services: 20, tenants: 1, export: 100, vary: runInNewProcess},
	{Name: "tenants", Divisor: 1, services: 20, tenants: 1000, export: 100},
	{Name: "teams", Divisor: 1, services: 300, tenants: 1000, export: 100, vary: addOwnKeys},
	{Name: "tiny", Divisor: 5, services: 20, tenants: 1, export: 1},
	{Name: "events", Divisor: 5, services: 20, tenants: 1, export: 200, vary: addEventsAndLinks},
	{Name: "arrays", Divisor: 10, services: 20, tenants: 1, export: 100, vary: addArrays},
	{Name: "late", Divisor: 1, services: 20, tenants: 1, export: 500, late: true},
	{Name: "functions", Divisor: 5, services: 20, tenants: 1, export: 100, vary: describeNewProcess},
	{Name: "chats", Divisor: 10, services: 20, tenants: 1, export: 40, vary: addChat},
	{Name: "ids", Divisor: 1, services: 20, tenants: 1, export: 500, vary: addIDs},
	{Name: "flags", Divisor: 20, services: 20, tenants: 1, export: 100, vary: addFlags},
	{Name: "tokens", Divisor: 10, services: 20, tenants: 1, export: 40, vary: addTokens},
	{Name: "agents", Divisor: 1, services: 300, tenants: 1, export: 500, vary: addRareMessages},
	{Name: "markup", Divisor: 10, services: 20, tenants: 1, export: 100, vary: addLongKeys},
	{Name: "mixed", Divisor: 1, services: 300, tenants: 1, export: 200, vary: varyByService, continues: true, late: true},
}

// Select returns the shapes of a list of names with commas, or all of them for "all".
func Select(names string) (out []Shape, err error) {
	if names == "all" {
		return All, nil
	}
	known, byName := []string{"all"}, map[string]Shape{}
	for _, s := range All {
		known, byName[s.Name] = append(known, s.Name), s
	}
	for name := range strings.SplitSeq(names, ",") {
		s, ok := byName[name]
		if !ok {
			return nil, fmt.Errorf("unknown shape %q: choose from %s", name, strings.Join(known, ", "))
		}
		out = append(out, s)
	}
	return out, nil
}

// varyByService gives each of the busiest services another shape, and the others their own keys. So the shapes meet in
// the same traces, blocks and columns, as they do in a company with one tenant.
func varyByService(g *generator, s *span) {
	habits := [...]func(*generator, *span){
		addIDs, runInNewProcess, addEventsAndLinks, describeNewProcess, addPrompt, addChat, addArrays, addOwnKeys,
	}
	habits[min(s.service, len(habits)-1)](g, s)
}

// addOwnKeys gives each service 30 keys that no other has. One span in 80 has a key that contains an ID.
func addOwnKeys(g *generator, s *span) {
	first := g.IntN(30)
	for k := range 8 {
		s.add(fmt.Sprintf("team%d.field%d", s.service, (first+k)%30), text(g.word(100)))
	}
	if g.IntN(80) == 0 {
		s.add("session."+s.SpanID.String(), trace.IntValue(1))
	}
}

// addPrompt replaces the message by the system prompt of the service and a conversation, 6 kB on average.
func addPrompt(g *generator, s *span) {
	s.message = strings.Join(g.words[s.service*250:][:350], " ") + g.prose(min(int(550*g.ExpFloat64()), 10_000))
}

// addRareMessages is addOwnKeys with one span in 400 that calls a language model. It has a key for each of up to 24
// messages, and each of these keys is rarer than hundreds of others.
func addRareMessages(g *generator, s *span) {
	addOwnKeys(g, s)
	if g.IntN(400) > 0 || s.ParentID.IsZero() {
		return
	}
	for i := range 1 + g.IntN(24) {
		s.add(fmt.Sprintf("prompt.%d.content", i), text(g.prose(min(int(1000*g.ExpFloat64()), 10_000))))
	}
}

// runInNewProcess gives each trace new resources, as functions do that start for a request.
func runInNewProcess(_ *generator, s *span) {
	s.instance = fmt.Sprintf("%x/%d", s.TraceID[:10], s.service)
}

// describeNewProcess is runInNewProcess with all that detectors of resources find, about 4 kB.
func describeNewProcess(g *generator, s *span) {
	runInNewProcess(g, s)
	s.resource = []trace.Attr{
		attr("process.pid", trace.IntValue(int64(s.TraceID[0]))),
		attr("process.command_line", text(strings.Join(g.words[s.service*100:][:450], ":"))),
	}
	for k := range 30 {
		s.resource = append(s.resource, attr("label."+g.words[k], text(g.words[k+s.service])))
	}
}

// addChat puts the text of addPrompt where it gets no column of text: into an event, a map, the status, or one of a
// thousand keys.
func addChat(g *generator, s *span) {
	short := s.message
	addPrompt(g, s)
	content := attr("content", text(s.message))
	s.message = short
	switch g.IntN(4) {
	case 0:
		s.Events = trace.AppendEvent(nil, &trace.Event{Time: s.Start, Name: []byte("chat"), Attrs: []trace.Attr{content}})
	case 1:
		s.add("messages", trace.Value{Kind: trace.KindMap, Bytes: trace.AppendAttr(nil, 1, &content)})
	case 2:
		s.StatusMessage = content.Value.Bytes
	default:
		s.add(fmt.Sprintf("prompt.%d.content", g.IntN(1000)), content.Value)
	}
}

// addIDs puts an ID into the name and into a key of every span.
func addIDs(_ *generator, s *span) {
	s.Name = fmt.Appendf(s.Name, "/%s", s.SpanID)
	s.add("item."+s.SpanID.String(), trace.IntValue(1))
}

// addLongKeys puts a document of about a kilobyte into a key of every span, and gives every fourth an event with
// such a key. Bridges from logging do that with a message that has no field name.
func addLongKeys(g *generator, s *span) {
	document := func() string { return "<" + strings.ReplaceAll(g.prose(1+g.IntN(300)), " ", "/><") + "/>" }
	s.add(document(), trace.BoolValue(true))
	if g.IntN(4) == 0 {
		attrs := []trace.Attr{attr(document(), trace.BoolValue(true))}
		s.Events = trace.AppendEvent(nil, &trace.Event{Time: s.Start, Name: []byte("log"), Attrs: attrs})
	}
}

// addFlags adds the state of 500 feature flags, which are more than a block has columns. Services disagree about the
// type of every tenth.
func addFlags(g *generator, s *span) {
	for k := range 500 {
		state := trace.BoolValue(g.IntN(9) == 0)
		if k%10 == 0 && s.service%2 == 0 {
			state = text(g.word(4))
		}
		s.add(fmt.Sprint("flag.", k), state)
	}
}

// addTokens lets one span in twenty stream a response, with an event for each of up to 2,000 tokens.
func addTokens(g *generator, s *span) {
	if g.IntN(20) > 0 {
		return
	}
	for i := range 1 + g.Uint64N(2000) {
		attrs := []trace.Attr{attr("token", text(g.word(3000)))}
		s.Events = trace.AppendEvent(s.Events, &trace.Event{Time: s.Start + 1000*i, Name: []byte("token"), Attrs: attrs})
	}
}

// addEventsAndLinks adds a dozen events, as bridges from logging do. One span in ten consumes a batch of messages, and
// links to each of them.
func addEventsAndLinks(g *generator, s *span) {
	for i := range g.IntN(25) {
		attrs := []trace.Attr{attr("log.line", text(g.prose(8))), attr("log.sequence", trace.IntValue(int64(i)))}
		event := trace.Event{Time: s.Start + uint64(i), Name: []byte(g.word(12)), Attrs: attrs}
		s.Events = trace.AppendEvent(s.Events, &event)
	}
	if g.IntN(10) > 0 {
		return
	}
	for i := range 1 + g.IntN(128) {
		attrs := []trace.Attr{attr("messaging.offset", trace.IntValue(int64(i)))}
		s.Links = trace.AppendLink(s.Links, &trace.Link{TraceID: g.traceID(), SpanID: g.spanID(), Attrs: attrs})
	}
}

// addArrays adds what a search for documents records: their IDs, and in every other span an embedding.
func addArrays(g *generator, s *span) {
	list := func(n int, element func() trace.Value) trace.Value {
		v := trace.Value{Kind: trace.KindArray}
		for range n {
			v.Bytes = trace.AppendElement(v.Bytes, new(element()))
		}
		return v
	}
	s.add("document.ids", list(1+g.IntN(60), func() trace.Value { return text(fmt.Sprint("doc-", g.zipf(50_000))) }))
	if g.IntN(2) == 0 {
		s.add("embedding", list(768, func() trace.Value { return trace.DoubleValue(float64(float32(g.NormFloat64()))) }))
	}
}

// Window is the period in which the spans of a load start.
const Window = 30 * time.Minute

// zipf returns a number below n. Each is about as likely as its reciprocal.
func (g *generator) zipf(n int) int {
	return min(int(math.Exp(g.Float64()*math.Log1p(float64(n))))-1, n-1)
}

func text(s string) trace.Value { return trace.StringValue([]byte(s)) }

func attr(key string, v trace.Value) trace.Attr { return trace.Attr{Key: []byte(key), Value: v} }
