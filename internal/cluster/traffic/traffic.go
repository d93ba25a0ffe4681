// Package traffic counts the bytes that a process exchanges with other nodes, by purpose and by zone.
//
// The process that opens a connection counts both of its directions, so the sum over all processes has each byte once.
package traffic

import (
	"net"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/support/metric"
)

// Purpose says why bytes were sent.
type Purpose int

// The purposes.
const (
	Other      Purpose = iota
	Push               // spans for replicas
	Generator          // spans for metrics-generators
	Query              // jobs, queries of replicas, and their results
	Comparison         // digests and surveys
	Repair             // the keys and the spans that a replica lacks
	Gossip
	purposes
)

var purposeNames = [purposes]string{"other", "push", "generator", "query", "comparison", "repair", "gossip"}

// The values of the label peer_zone.
const (
	sameZone = iota
	otherZone
	unknownZone
	relations
)

var relationNames = [relations]string{"same", "other", "unknown"}

// Meter holds the metrics of one process. A nil Meter counts nothing.
type Meter struct {
	zone          string
	bytes         [purposes][relations]prometheus.Counter
	before, after prometheus.Counter
}

// NewMeter registers the metrics of a process in a zone, which may be empty.
func NewMeter(zone string, reg prometheus.Registerer) *Meter {
	bytes := metric.NewCounterVec(prometheus.CounterOpts{
		Name: "tempod_network_bytes_total",
		Help: "Bytes in both directions of the connections that this process has opened to other nodes, with an " +
			"estimate for the headers of TCP and IP. peer_zone is same, other or unknown.",
	}, []string{"purpose", "peer_zone"})
	compressed := metric.NewCounterVec(prometheus.CounterOpts{
		Name: "tempod_network_compression_bytes_total",
		Help: "Bytes of the requests and responses of this process's compressed calls, before and after compression.",
	}, []string{"stage"})
	reg.MustRegister(bytes, compressed)
	m := &Meter{zone: zone, before: compressed.WithLabelValues("before"), after: compressed.WithLabelValues("after")}
	for p, purpose := range purposeNames {
		for r, relation := range relationNames {
			m.bytes[p][r] = bytes.WithLabelValues(purpose, relation)
		}
	}
	return m
}

// Zone returns the zone of this process.
func (m *Meter) Zone() string {
	if m == nil {
		return ""
	}
	return m.zone
}

// Count adds bytes that were exchanged with a node in a zone, which is empty if it is unknown.
func (m *Meter) Count(p Purpose, zone string, bytes int64) {
	if m == nil {
		return
	}
	relation := otherZone
	if zone == "" || m.zone == "" {
		relation = unknownZone
	} else if zone == m.zone {
		relation = sameZone
	}
	m.bytes[p][relation].Add(float64(bytes))
}

// CountCompression adds the sizes of a message and of its envelope.
func (m *Meter) CountCompression(before, after int) {
	if m != nil {
		m.before.Add(float64(before))
		m.after.Add(float64(after))
	}
}

// Clouds charge for whole packets, and the headers are much of a small call or of a gossip message. A process does not
// see packets, so each read and each write counts as one. That leaves out up to 4 % of a large message.
const (
	headerBytes = 52 // IPv4 and TCP with timestamps
	// connectionBytes covers the packets that open and close a connection.
	connectionBytes = 6 * headerBytes
	// Linux waits up to ackDelay for data that can carry an acknowledgement, and then sends a separate packet. So a
	// write after a longer pause counts a second packet, and the writes of a busy connection do not.
	ackDelay = 40 * time.Millisecond
)

// Watch returns a connection that reports its bytes to count, which must be safe for concurrent use. conn must have
// just been opened, and lie below TLS.
func Watch(conn net.Conn, count func(bytes int64)) net.Conn {
	count(connectionBytes)
	return &watched{Conn: conn, count: count, opened: time.Now()}
}

type watched struct {
	net.Conn
	count   func(bytes int64)
	opened  time.Time
	ackFrom atomic.Int64 // nanoseconds after opened from which the next write counts a second packet
}

// Read implements net.Conn.
func (w *watched) Read(p []byte) (int, error) {
	n, err := w.Conn.Read(p)
	w.add(n, 1)
	return n, err
}

// Write implements net.Conn. It counts first, because the response can end the call before the write has returned.
func (w *watched) Write(p []byte) (int, error) {
	packets, now := 1, time.Since(w.opened)
	if int64(now) >= w.ackFrom.Swap(int64(now+ackDelay)) {
		packets++
	}
	w.add(len(p), packets)
	return w.Conn.Write(p)
}

func (w *watched) add(bytes, packets int) {
	if bytes > 0 {
		w.count(int64(bytes + packets*headerBytes))
	}
}
