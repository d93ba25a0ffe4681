package topology

import (
	"cmp"
	"net"
	"net/netip"
	"net/url"
	"regexp"
	"strings"
)

// Role classifies a span by the thing that it waits for.
type Role uint8

// The roles of spans.
const (
	Ordinary Role = iota // work, or a request and its response
	Connect              // a DNS lookup or a handshake, which is a part of the way to the peer
	Pool                 // a free connection of the service's own pool, however fast the peer is
	Send                 // the broker's acknowledgement of a message, and never its consumer
	Receive              // the next message, so that the span is longest when there is nothing to do
	Process              // the handling of a message
)

// Peer is the other end of a call, as one span spells it.
type Peer struct {
	// System is the product of a database or a broker. Alias is the client's name for the peer.
	System, Alias  string
	Host, Port, IP string
	// Name is the database, or the topic of a queue.
	Name    string
	IsQueue bool
	// Beside is the service on whose own machine the peer runs; "" for a peer elsewhere. See [Peer.CalledBy].
	Beside string
}

// CalledBy returns the peer as a dependency of a service. Each service has a localhost of its own, so a peer on that
// host belongs to the service.
func (p Peer) CalledBy(service string) Peer {
	if ip, err := netip.ParseAddr(p.Host); p.Host == "localhost" || (err == nil && ip.IsLoopback()) {
		p.Beside = service
	}
	return p
}

// String names the peer, as in "postgresql db:5432", "kafka orders" or "api.example.com"; "" if nothing is known.
func (p Peer) String() string {
	system, where := cmp.Or(p.System, p.Alias), p.Host
	switch {
	case p.Host == "" && !p.IsQueue:
		system, where = cmp.Or(p.Alias, p.System), p.Name
	case p.Name != "" && p.IsQueue:
		where = p.Name
	case p.Host != "" && p.Port != "":
		where = net.JoinHostPort(p.Host, p.Port)
	}
	if p.Beside != "" && !p.IsQueue {
		where += " of " + p.Beside
	}
	if system == where {
		return where
	}
	return strings.TrimSpace(system + " " + where)
}

// Call describes what a span does with other processes.
type Call struct {
	Role Role
	Peer Peer
	// Request is the statement, or the URL without its user and its query, which may be secrets.
	Request string
	// IsProxy is true for the spans of Envoy, as in the sidecars of a service mesh.
	IsProxy bool
}

// CallOf reads a span. kind is "client", "server", "producer", "consumer" or any other.
func CallOf(kind, name string, attrs map[string]any) Call {
	c := Call{IsProxy: attrs["component"] == "proxy"}
	if kind == "server" {
		return c
	}
	c.Peer.Alias = Text(attrs, "peer.service", "service.peer.name")
	c.readAddress(attrs)
	c.Role = messagingRole(kind, attrs)
	if c.Role != Ordinary || attrs["messaging.system"] != nil {
		c.Peer.System, c.Peer.Name = queueOf(attrs)
		c.Peer.IsQueue = c.Peer.System != "" || c.Peer.Name != ""
		return c
	}
	system := strings.ToLower(Text(attrs, "db.system.name", "db.system"))
	c.Peer.System, c.Peer.Name = cmp.Or(currentSystems[system], system), Text(attrs, "db.namespace", "db.name")
	if c.Peer == (Peer{}) && kind == "client" {
		c.Peer.Alias = Text(attrs, "rpc.service")
	}
	c.Request = cmp.Or(Text(attrs, "db.query.text", "db.statement", "sql.query"), c.Request)
	if c.Request == "" && attrs["rpc.method"] == nil {
		c.Role = connectionRole(name)
	}
	return c
}

// currentSystems maps other spellings of databases to the values of the current conventions.
var currentSystems = map[string]string{
	"adabas": "softwareag.adabas", "cache": "intersystems.cache", "intersystems_cache": "intersystems.cache",
	"cosmosdb": "azure.cosmosdb", "db2": "ibm.db2", "dynamodb": "aws.dynamodb", "firebird": "firebirdsql",
	"h2": "h2database", "hanadb": "sap.hana", "informix": "ibm.informix", "ingres": "actian.ingres",
	"maxdb": "sap.maxdb", "mssql": "microsoft.sql_server", "netezza": "ibm.netezza", "oracle": "oracle.db",
	"postgres": "postgresql", "redshift": "aws.redshift", "spanner": "gcp.spanner",
}

func (c *Call) readAddress(attrs map[string]any) {
	p := &c.Peer
	p.Host = Text(attrs, "server.address", "net.peer.name", "peer.hostname")
	p.Port = Text(attrs, "server.port", "net.peer.port", "network.peer.port", "peer.port")
	p.IP = Text(attrs, "network.peer.address", "net.sock.peer.addr", "net.peer.ip")
	if full := Text(attrs, "url.full", "http.url"); full != "" {
		if u, err := url.Parse(full); err == nil && u.Host != "" && strings.Contains(full, u.Host) { // nothing unescaped
			p.Host, c.Request = cmp.Or(p.Host, u.Host), u.Scheme+"://"+u.Host+u.EscapedPath()
		}
	}
	if c.IsProxy { // Envoy's peer.address is the downstream side, which is the caller itself
		cluster := Text(attrs, "upstream_cluster.name", "upstream_cluster") // Istio: direction|port|subset|host
		p.Host = cmp.Or(p.Host, cluster[strings.LastIndex(cluster, "|")+1:], Text(attrs, "upstream_address"))
	} else {
		p.Host = cmp.Or(p.Host, Text(attrs, "http.host"), p.IP, Text(attrs, "peer.address"))
	}
	if strings.Contains(p.Host, ":") {
		if host, port, err := net.SplitHostPort(p.Host); err == nil {
			p.Host, p.Port = host, port
		}
	}
	for _, suffix := range []string{".", ".cluster.local", ".svc"} {
		p.Host = strings.TrimSuffix(strings.ToLower(p.Host), suffix)
	}
}

func messagingRole(kind string, attrs map[string]any) Role {
	switch operation := Text(attrs, "messaging.operation.type", "messaging.operation", "messaging.operation.name"); {
	case operation == "receive" || operation == "poll":
		return Receive
	case kind == "producer" || operation == "send" || operation == "publish":
		return Send
	case kind == "consumer":
		return Process
	}
	return Ordinary
}

func queueOf(attrs map[string]any) (system, name string) {
	system = Text(attrs, "messaging.system")
	if attrs["messaging.destination.temporary"] == true || attrs["messaging.destination.anonymous"] == true {
		return system, "(temporary)"
	}
	name = Text(attrs, "messaging.destination.template", "messaging.destination.name", "messaging.destination",
		"messaging.source.name", "message_bus.destination")
	if system != "" || name != "" {
		return system, name
	}
	for key := range attrs { // job libraries have attributes of their own
		if library, ok := strings.CutSuffix(key, ".queue.name"); ok && library > system {
			system, name = library, Text(attrs, key)
		}
	}
	return system, name
}

// The conventions have no attributes for pools and connections, so these are the names that instrumentations use.
var (
	poolName = regexp.MustCompile(
		`pool[._ :-]*(connect|acquire|get|checkout|borrow|wait)|(get|acquire|wait.for)[._ ]?conn(ection)?$`)
	connectName = regexp.MustCompile(`(^|[. -])(connect|dial|dns|tls|handshake)$|^dns[. ]`)
)

func connectionRole(name string) Role {
	name = strings.ToLower(name)
	for _, word := range []string{"conn", "pool", "dns", "dial", "tls", "handshake"} { // faster than the expressions
		switch {
		case !strings.Contains(name, word):
		case poolName.MatchString(name):
			return Pool
		case connectName.MatchString(name):
			return Connect
		}
	}
	return Ordinary
}

// Label returns what the name of a span does not say: its statement, its URL or its peer; "" if there is nothing.
func (c Call) Label(name string) string {
	label := c.Request
	if strings.HasPrefix(label, "http") {
		label = strings.TrimPrefix(strings.TrimPrefix(label, "http://"), "https://")
	}
	if strings.Contains(name, label) {
		label = c.Peer.String()
	}
	if c.Peer.IsQueue && c.Peer.Name != "" && strings.Contains(name, c.Peer.Name) {
		label = c.Peer.System
	}
	if strings.Contains(name, label) {
		return ""
	}
	return strings.TrimPrefix(label, name+" ")
}
