package processor

import (
	"bytes"
	"math"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/generator/registry"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// ServiceGraphs measures the requests between services.
//
// A request has two spans, one of the client and one of the server, which may arrive minutes apart. The first one waits
// for the other. Some requests have only one: a call to a database, a call that comes from outside, and a call to a
// peer that sends no spans. The missing end of such a request is named by the attributes of the span.
type ServiceGraphs struct {
	cfg        tenant.ServiceGraphs
	group      *registry.Group
	unpaired   *registry.Group
	dropped    *registry.Group
	metrics    struct{ total, failed, server, client, messaging, info int }
	peers      attributes
	peersDue   bool // peers lacks the values of the resource
	dimensions attributes
	values     [][]byte
	slots      []int // the label of each value: of several with one name, the last one counts
	labelCount int
	filter     filter
	multiplier multiplier
	pairs      pairs
	resource   *Resource
	source     *source // of the resource
	now        int64
	sources    map[string]*source // by name
	decoded    trace.Span         // reused for the links of consumers
	stats      ServiceGraphStats

	mostWaiting int // see LimitWaiting
}

// ServiceGraphStats counts the outcomes of the spans that [ServiceGraphs] processed.
type ServiceGraphStats struct {
	Edges   int // requests recorded
	Dropped int // spans that were given up early, because too many waited
	Waiting int // spans that wait now

	Expired [len(EndKinds)]int // spans whose counterpart did not come, by their index in EndKinds
}

// EndKinds has the kinds of the spans at the ends of a request.
var EndKinds = [...]string{"SPAN_KIND_CLIENT", "SPAN_KIND_SERVER", "SPAN_KIND_PRODUCER", "SPAN_KIND_CONSUMER"}

// kind returns the index of the span's kind in [EndKinds].
func (e *endpoint) kind() (index int) {
	if e.side == serverSide {
		index++
	}
	if e.messaging {
		index += 2
	}
	return index
}

// Names of the series of [ServiceGraphs] in the registry.
const (
	ServiceGraphsGroup = "service-graphs"
	UnpairedGroup      = "service-graphs-unpaired"
	DroppedGroup       = "service-graphs-dropped"
)

// Values of the label connection_type.
var (
	direct      []byte
	messaging   = []byte("messaging_system")
	database    = []byte("database")
	virtualNode = []byte("virtual_node")
)

// Values of the label virtual_node.
var (
	virtualClient = []byte("client")
	virtualServer = []byte("server")
)

// outside names the client of a request that comes from outside.
var outside = []byte("user")

// databaseNames lists the attributes that name a database node before the configured ones, the best one first.
var databaseNames = []string{"peer.service", "server.address", "network.peer.address"}

// NewServiceGraphs declares the selected metrics in r. Spans that wait in old, which may be nil, are taken over.
func NewServiceGraphs(r *registry.Registry, c tenant.ServiceGraphs, sub Subprocessors, old *ServiceGraphs) *ServiceGraphs {
	p := &ServiceGraphs{cfg: c, filter: newFilter(c.FilterPolicies), multiplier: newMultiplier(c.TraceStateMultiplier == tenant.On, c.SpanMultiplierKey),
		pairs: pairs{servers: map[requestKey][]requestKey{}}, sources: map[string]*source{}}
	if old != nil && slices.Equal(old.cfg.Dimensions, c.Dimensions) {
		p.pairs, p.sources, p.stats = old.pairs, old.sources, old.stats
	}
	var metrics []registry.Metric
	add := func(on bool, name, help string, buckets []float64) int {
		if !on {
			return -1
		}
		m := registry.Metric{Name: "traces_service_graph_" + name, Help: help, Buckets: buckets}
		if buckets != nil {
			m.Kind = registry.Histogram
		}
		metrics = append(metrics, m)
		return len(metrics) - 1
	}
	p.metrics.total = add(sub.Count, "request_total", "Requests between two services.", nil)
	p.metrics.failed = add(sub.Count, "request_failed_total", "Requests between two services that failed.", nil)
	p.metrics.server = add(sub.Latency, "request_server_seconds", "Duration of requests as the server saw it.", c.HistogramBuckets)
	p.metrics.client = add(sub.Latency, "request_client_seconds", "Duration of requests as the client saw it.", c.HistogramBuckets)
	p.metrics.messaging = add(c.MessagingLatency == tenant.On, "request_messaging_system_seconds", "Time that messages spent between two services.", c.HistogramBuckets)
	if p.metrics.info = add(sub.Info, "connection_info", "Connections between services.", nil); p.metrics.info >= 0 {
		metrics[p.metrics.info].Kind = registry.Gauge
	}
	var labels []string
	for _, name := range p.labels(r) {
		if !slices.Contains(labels, name) {
			labels = append(labels, name)
		}
		p.slots = append(p.slots, slices.Index(labels, name))
	}
	p.values, p.labelCount = make([][]byte, len(p.slots)), len(labels)
	p.group = r.Group(ServiceGraphsGroup, labels, metrics...)
	ends := []string{"client", "server", "connection_type"}
	p.unpaired = r.Group(UnpairedGroup, ends, registry.Metric{Name: "traces_service_graph_unpaired_spans_total", Help: "Spans of a request whose counterpart did not come."})
	p.dropped = r.Group(DroppedGroup, ends, registry.Metric{Name: "traces_service_graph_dropped_spans_total", Help: "Spans of a request that were given up because too many waited."})
	peers := slices.Clone(c.PeerAttributes)
	for _, key := range slices.Concat(c.DatabaseNameAttributes, databaseNames, []string{"network.peer.port"}) {
		if !slices.Contains(peers, key) {
			peers = append(peers, key)
		}
	}
	p.peers, p.dimensions = newAttributes(peers), newAttributes(c.Dimensions)
	return p
}

func (p *ServiceGraphs) labels(r *registry.Registry) []string {
	names := []string{"client", "server", "connection_type"}
	if p.cfg.VirtualNodeLabel == tenant.On {
		names = append(names, "virtual_node")
	}
	for _, d := range p.cfg.Dimensions {
		if p.cfg.ClientServerPrefix == tenant.On {
			names = append(names, r.CutName(LabelName("client_"+d)), r.CutName(LabelName("server_"+d)))
		} else {
			names = append(names, r.CutName(LabelName(d)))
		}
	}
	return names
}

// Resource implements [Processor].
func (p *ServiceGraphs) Resource(r *Resource) {
	p.resource = r
	p.dimensions.readResource(r)
	p.peersDue = true
	p.source = p.sources[string(r.Service)]
	if p.source == nil {
		p.source = &source{name: bytes.Clone(r.Service)}
		p.sources[string(r.Service)] = p.source
	}
	p.source.last = p.now
}

// Span implements [Processor].
func (p *ServiceGraphs) Span(s *Span) {
	e := endpoint{source: p.source, service: p.source.name}
	key := requestKey{trace: s.TraceID, span: s.SpanID}
	switch s.Kind {
	case trace.SpanKindClient:
	case trace.SpanKindProducer:
		e.messaging = true
	case trace.SpanKindServer:
		e.side, key.span = serverSide, s.ParentID
	case trace.SpanKindConsumer:
		e.side, key.span, e.messaging = serverSide, s.ParentID, true
	default:
		return
	}
	if len(e.service) == 0 {
		return
	}
	// A span that the filter excludes still meets its counterpart, which would otherwise count as a virtual node.
	e.excluded = !p.filter.accepts(p.resource, s)
	e.failed, e.trace = s.StatusCode == trace.StatusError, s.TraceID
	e.start, e.end, e.waits = int64(s.Start), int64(s.End), p.now
	e.weight = p.multiplier.of(p.resource, s)
	if len(p.cfg.Dimensions) > 0 {
		p.dimensions.readSpan(s)
		e.dims = make([][]byte, len(p.cfg.Dimensions))
		for i := range e.dims {
			e.dims[i] = bytes.Clone(p.dimensions.get(i))
		}
	}
	if s.Kind == trace.SpanKindConsumer && p.matchConsumer(s, e) {
		return
	}
	if mayShareID(s) && p.matchShared(s, e) {
		return
	}
	if e.side == serverSide && !s.ParentID.IsZero() {
		p.match(key, e)
		return
	}
	e.peer = p.readPeer(s)
	switch {
	case e.side == serverSide: // the root of a trace: the client sends no spans
		if len(e.peer) == 0 {
			e.peer = outside
		}
		p.recordAlone(&e, virtualNode)
	case p.isDatabase():
		e.peer = p.databaseName()
		p.recordAlone(&e, database)
	default:
		p.match(key, e)
	}
}

// readPeer reads the attributes that describe the other end, and returns the first of the configured ones.
func (p *ServiceGraphs) readPeer(s *Span) []byte {
	p.peers.values = p.peers.values[:len(p.peers.keys)]
	clear(p.peers.values)
	p.peers.text = p.peers.text[:0]
	if trace.FindSpanAttrs(s.Raw, p.peers.keys, p.peers.values) == 0 {
		return nil
	}
	for i := range p.cfg.PeerAttributes {
		if v := p.peers.get(i); len(v) > 0 {
			return bytes.Clone(v)
		}
	}
	return nil
}

// peerAttribute returns an attribute that describes a database, of the resource or else of the span.
func (p *ServiceGraphs) peerAttribute(key string) []byte {
	if p.peersDue { // many resources have no client spans
		p.peers.readResource(p.resource)
		p.peersDue = false
	}
	i := slices.Index(p.peers.keys, key)
	if v := text(&p.peers.resource[i]); len(v) > 0 {
		return v
	}
	return p.peers.get(i)
}

func (p *ServiceGraphs) isDatabase() bool {
	for _, key := range p.cfg.DatabaseNameAttributes {
		if len(p.peerAttribute(key)) > 0 {
			return true
		}
	}
	return false
}

func (p *ServiceGraphs) databaseName() []byte {
	for _, key := range databaseNames {
		v := p.peerAttribute(key)
		if len(v) == 0 {
			continue
		}
		if port := p.peerAttribute("network.peer.port"); key == "network.peer.address" && len(port) > 0 {
			return slices.Concat(v, []byte(":"), port)
		}
		return v
	}
	for _, key := range p.cfg.DatabaseNameAttributes {
		if v := p.peerAttribute(key); len(v) > 0 {
			return v
		}
	}
	return nil
}

func (p *ServiceGraphs) match(key requestKey, e endpoint) {
	defer p.limitWaiting()
	if e.side == clientSide && len(p.pairs.servers) > 0 && p.matchServers(key, e) {
		if w := p.pairs.waiting.get(key); w == nil || w.traits.side == clientSide { // no further server waits
			p.pairs.keepClient(key, e, p.now)
			return
		}
	}
	other, ok := p.pairs.match(key, &e)
	if !ok {
		return
	}
	client, server := &e, &other
	if e.side == serverSide {
		client, server = server, client
	}
	p.recordPair(client, server)
	p.pairs.keepClient(key, *client, p.now)
}

func (p *ServiceGraphs) recordPair(client, server *endpoint) {
	connection := direct
	if client.messaging || server.messaging {
		connection = messaging
	}
	p.record(client, server, connection, nil)
}

// LimitWaiting sets a second limit, beside max_items, for the spans that wait; 0 is none.
func (p *ServiceGraphs) LimitWaiting(n int) {
	p.mostWaiting = n
	p.limitWaiting()
	p.pairs.waiting.shrink()
}

// limitWaiting gives up the oldest spans while too many wait.
func (p *ServiceGraphs) limitWaiting() {
	exceeds := func(most int) bool { return most > 0 && p.pairs.waiting.n > most }
	for _, q := range [...]queue{served, consumed, secondPeriod, firstPeriod} {
		for exceeds(p.cfg.MaxItems) || exceeds(p.mostWaiting) {
			_, e, ok := p.pairs.next(q, math.MaxInt64)
			if !ok {
				break
			}
			if !e.answered && !e.served && !e.excluded {
				p.stats.Dropped++
				p.countAlone(p.dropped, &e)
			}
		}
	}
}

// countAlone counts a span that has no counterpart.
func (p *ServiceGraphs) countAlone(g *registry.Group, e *endpoint) {
	ends := [][]byte{e.service, nil, nil}
	if e.side == serverSide {
		ends[0], ends[1] = ends[1], ends[0]
	}
	if e.messaging {
		ends[2] = messaging
	}
	g.Series(ends).Add(0, e.weight)
}

// recordAlone records a request of which only one end sent a span. The other end gets the same duration.
func (p *ServiceGraphs) recordAlone(e *endpoint, connection []byte) {
	other := *e
	other.service, other.dims = e.peer, nil
	switch {
	case e.side == serverSide:
		p.record(&other, e, connection, virtualClient)
	case len(connection) == len(virtualNode):
		p.record(e, &other, connection, virtualServer)
	default:
		p.record(e, &other, connection, nil)
	}
}

func (p *ServiceGraphs) record(client, server *endpoint, connection, virtual []byte) {
	if client.excluded || server.excluded {
		return
	}
	v := append(p.values[:0], client.service, server.service, connection)
	if p.cfg.VirtualNodeLabel == tenant.On {
		v = append(v, virtual)
	}
	for i := range p.cfg.Dimensions {
		c, s := dimension(client, i), dimension(server, i)
		switch {
		case p.cfg.ClientServerPrefix == tenant.On:
			v = append(v, c, s)
		case len(s) > 0:
			v = append(v, s)
		default:
			v = append(v, c)
		}
	}
	for i, slot := range p.slots {
		v[slot] = v[i]
	}
	v = v[:p.labelCount]
	p.stats.Edges++
	series, m, weight := p.group.Series(v), &p.metrics, max(client.weight, server.weight)
	if m.total >= 0 {
		series.Add(m.total, weight)
		if client.failed || server.failed {
			series.Add(m.failed, weight)
		}
	}
	if m.server >= 0 {
		series.Observe(m.server, server.seconds(), weight, &server.trace)
		series.Observe(m.client, client.seconds(), weight, &client.trace)
	}
	if m.messaging >= 0 && bytes.Equal(connection, messaging) && server.start > client.end {
		series.Observe(m.messaging, float64(server.start-client.end)/1e9, weight, &client.trace)
	}
	if m.info >= 0 {
		series.Set(m.info, 1)
	}
}

func dimension(e *endpoint, i int) []byte {
	if e.dims == nil {
		return nil
	}
	return e.dims[i]
}

// Tick implements [Processor]. A client whose peer is known by name and sends no spans waits for the short period, all
// others for the long one.
func (p *ServiceGraphs) Tick(now time.Time) {
	p.now = now.UnixNano()
	short, long := p.now-int64(p.cfg.Wait), p.now-int64(p.cfg.MaxWait)
	for {
		key, e, ok := p.pairs.next(firstPeriod, short)
		if !ok {
			break
		}
		if _, sends := p.sources[string(e.peer)]; len(e.peer) > 0 && !sends && !e.answered {
			p.recordAlone(&e, virtualNode)
			continue
		}
		p.pairs.put(secondPeriod, key, &e)
	}
	for {
		_, e, ok := p.pairs.next(secondPeriod, long)
		if !ok {
			break
		}
		if e.answered || e.excluded {
			continue
		}
		if len(e.peer) > 0 {
			p.recordAlone(&e, virtualNode)
			continue
		}
		p.stats.Expired[e.kind()]++
		p.countAlone(p.unpaired, &e)
	}
	for isDue := true; isDue; {
		_, _, isDue = p.pairs.next(consumed, long)
	}
	for isDue := true; isDue; {
		_, _, isDue = p.pairs.next(served, short)
	}
	for name, s := range p.sources {
		if p.now-s.last > int64(time.Hour) {
			delete(p.sources, name)
		}
	}
}

// Stats returns counts since the start.
func (p *ServiceGraphs) Stats() ServiceGraphStats {
	s := p.stats
	s.Waiting = p.pairs.waiting.n
	return s
}
