package model

import (
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/ring"
)

// Readiness is the result of probing the process of an instance. It is "" in a snapshot without probes.
type Readiness string

const (
	// Ready means that the process has confirmed that it serves requests.
	Ready Readiness = "ready"
	// NotReady means that the process runs, but is starting or shutting down.
	NotReady Readiness = "not-ready"
	// ReadinessGiven means that the user vouches for the instance, and its gossip node is alive.
	ReadinessGiven Readiness = "given"
	// ReadinessUnknown means that the process was not found or did not respond.
	ReadinessUnknown Readiness = "unknown"
)

// Confirmed reports whether the instance serves requests on positive evidence. Only then does it count for a yes.
func (i *Instance) Confirmed() bool { return i.serves && i.Readiness != ReadinessUnknown }

// Process returns the process of the instance; nil if it has not responded.
func (i *Instance) Process() *Process { return i.process }

// Unconfirmed returns the instances that look healthy, but whose readiness is unknown.
func (r *Ring) Unconfirmed() []string {
	return r.idsWhere(func(i *Instance) bool { return i.serves && !i.Confirmed() })
}

// ReadinessHint names the ways to confirm that instances are ready.
const ReadinessHint = "make the HTTP ports reachable (--http-port, --kube), or pass --assume-ready with --seeds"

// instanceJudge combines all evidence about the instances of one ring.
type instanceJudge struct {
	options   *Options
	nodes     *nodeIndex
	processes ProcessIndex
	gossiped  bool // the ring is gossiped, so each of its processes is a node
	timeout   time.Duration
}

func (j *instanceJudge) judge(id string, entry *ring.Instance) Instance {
	node := j.nodes.status(id, entry.Addr)
	if j.options.Probes == nil {
		return instanceOf(id, entry, judgeInstance(entry, node, j.options.Now, j.timeout), j.options.Now)
	}
	p := j.processes.Find(Raw(id), entry.Addr)
	node = j.refine(node, p, entry.Addr)
	result := judgeInstance(entry, node, j.options.Now, j.timeout)
	readiness := ReadinessUnknown
	switch {
	case p != nil && p.NotReady != "":
		if readiness = NotReady; result.serves {
			result = judgement{health: Unhealthy, evidence: "not ready: " + p.NotReady}
		}
	case p != nil:
		readiness = Ready
	case j.options.AssumeReady && node == nodeAlive:
		readiness = ReadinessGiven
	case result.serves:
		result.evidence += ", readiness unknown"
	}
	out := instanceOf(id, entry, result, j.options.Now)
	out.Readiness, out.process = readiness, p
	return out
}

// refine corrects the status of an instance's node by the result of its probe.
func (j *instanceJudge) refine(node nodeStatus, p *Process, addr string) nodeStatus {
	switch failed := j.options.Probes.Failed[addr]; {
	case p != nil && (node == nodeUnknown || node == nodeAbsent || !j.gossiped):
		return nodeAlive
	case p != nil:
		return node
	case failed == Refused:
		return nodeRefused
	case failed == Unanswered && (node < nodeUnanswered || !j.gossiped):
		return nodeUnanswered
	case node == nodeAbsent && !j.gossiped:
		return nodeUnknown
	}
	return node
}

// lostZones returns the zones whose instances have all left. The ring remembers them as long as their tombstones.
func (r *Ring) lostZones() []string {
	var out []string
	for _, t := range r.Tombstones {
		if t.Zone != "" && !slices.ContainsFunc(r.Zones, func(z Zone) bool { return z.Name == t.Zone }) {
			out = append(out, t.Zone)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}
