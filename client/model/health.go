package model

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Health is the judgement whether an instance can serve requests now. It is based on all evidence: the heartbeat, the gossip
// state of the instance's node, and failed connections. Instance.Evidence names the deciding evidence.
type Health string

const (
	// Healthy instances have a fresh heartbeat, and nothing contradicts it.
	Healthy Health = "healthy"
	// CatchingUp instances serve requests, but still copy the spans that they have missed. No stop relies on them.
	CatchingUp Health = "catching-up"
	// Unhealthy instances cannot serve requests.
	Unhealthy Health = "unhealthy"
	// HealthUnknown means that the evidence is incomplete or contradictory. It never counts as healthy.
	HealthUnknown Health = "unknown"
	// Future means that the heartbeat is dated further ahead than clocks can differ. Every node considers the instance
	// healthy until then, and the entry overrides all later updates.
	Future Health = "future"
	// NoInstance is the health of a partition owner whose instance is in no ring.
	NoInstance Health = "missing"
)

// Contact is the result of connecting to a gossip node.
type Contact int8

const (
	// Refused means that no process listens at the address.
	Refused Contact = iota + 1
	// Unanswered means a timeout or another failure: the process may hang, or the network may drop its packets.
	Unanswered
	// NoRoute means that no node can be reached at its own address, as through a tunnel. It says nothing about the node.
	NoRoute
	// Unresponsive means Unanswered twice while other nodes respond, with a sign that the fault is not on this side:
	// another node gets no response either, or the host accepts connections that the process does not answer.
	Unresponsive
)

// contactStatus has the contacts that say something about a node.
var contactStatus = map[Contact]nodeStatus{
	Refused: nodeRefused, Unanswered: nodeUnanswered, Unresponsive: nodeUnresponsive,
}

// assessment is the health of an instance with the deciding evidence.
type assessment struct {
	health   Health
	serves   bool // requests reach it
	refuses  bool // it serves queries, but stores no writes
	unknown  bool // serves is false only because the evidence is incomplete
	ended    bool // its process is gone, so calls to it fail at once
	evidence string
}

// judgeNode judges the state of an instance's node.
func judgeNode(s nodeStatus) assessment {
	switch s {
	case nodeRefused:
		return assessment{health: Unhealthy, ended: true, evidence: "connection refused"}
	case nodeUnresponsive:
		return assessment{health: Unhealthy, evidence: "it hangs or is cut off"}
	case nodeDead:
		return assessment{health: Unhealthy, evidence: "gossip reports its node as dead"}
	case nodeLeft:
		return assessment{health: Unhealthy, ended: true, evidence: "its node has left the cluster"}
	case nodeAbsent:
		return assessment{health: HealthUnknown, unknown: true, evidence: "no gossip node has its name or address"}
	case nodeUnanswered:
		return assessment{health: HealthUnknown, unknown: true, evidence: "its node does not respond"}
	case nodeSuspect:
		return assessment{health: HealthUnknown, unknown: true, evidence: "gossip suspects its node"}
	case nodeAlive:
		return assessment{health: Healthy, serves: true, evidence: "fresh heartbeat, node alive"}
	default:
		return assessment{health: Healthy, serves: true, evidence: "fresh heartbeat"}
	}
}

// judgeInstance judges an instance on its heartbeat and its node.
func judgeInstance(i *ring.Instance, node nodeStatus, now time.Time, timeout time.Duration) assessment {
	switch i.HeartbeatState(now, timeout) {
	case ring.Fresh: // the node decides
	case ring.Stale:
		if i.Timestamp == 0 {
			return assessment{health: Unhealthy, evidence: "no heartbeat"}
		}
		return assessment{health: Unhealthy, evidence: fmt.Sprintf("heartbeat older than %s", timeout)}
	case ring.Future:
		j := judgeNode(node)
		if node == nodeUnknown { // the heartbeat proves nothing
			j = assessment{unknown: true, evidence: "heartbeat in the future"}
		}
		j.health = Future
		return j
	}
	return judgeNode(node)
}

// HeartbeatHealth judges the heartbeat of an entry alone.
func HeartbeatHealth(i *ring.Instance, now time.Time, timeout time.Duration) Health {
	return judgeInstance(i, nodeUnknown, now, timeout).health
}

// looksHealthy reports whether the entry of an instance has a fresh heartbeat and is ACTIVE, so that other processes
// call it.
func (r *Ring) looksHealthy(i *Instance) bool {
	return i.State == "ACTIVE" && !i.Heartbeat.IsZero() && i.HeartbeatAge <= r.HeartbeatTimeout
}

// idsWhere returns the ids of the instances for which f is true, sorted.
func (r *Ring) idsWhere(f func(*Instance) bool) []string {
	var out []string
	for i := range r.Instances {
		if f(&r.Instances[i]) {
			out = append(out, r.Instances[i].ID)
		}
	}
	return out
}

// down returns the instances that count as failed, uncertain those of them whose health is unknown.
func (r *Ring) down() []string      { return r.idsWhere(func(i *Instance) bool { return !i.serves }) }
func (r *Ring) uncertain() []string { return r.idsWhere(func(i *Instance) bool { return i.uncertain }) }

// withEvidence lists instances with the evidence against them. Instances with the same evidence share it, as in
// "ingester-0, ingester-1 (connection refused), ingester-2 (LEAVING)". Like [JoinSome], it names only the first few.
func (r *Ring) withEvidence(ids []string) string {
	named := ids[:min(len(ids), mostJoined)]
	var order []string
	alike := map[string][]string{}
	for _, id := range named {
		evidence := ""
		if i, ok := r.Instance(id); ok && i.Health != Healthy {
			evidence = " (" + i.Evidence + ")"
		} else if ok && i.State != "ACTIVE" {
			evidence = " (" + i.State + ")"
		}
		if alike[evidence] == nil {
			order = append(order, evidence)
		}
		alike[evidence] = append(alike[evidence], id)
	}
	if n := slices.Index(order, ""); n >= 0 { // last, so that the evidence against others does not seem to include them
		order = append(slices.Delete(order, n, n+1), "")
	}
	for n, evidence := range order {
		order[n] = strings.Join(alike[evidence], ", ") + evidence
	}
	if more := len(ids) - len(named); more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(order, ", "), more)
	}
	return strings.Join(order, ", ")
}
