package model

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ring"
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
func (i *Instance) Confirmed() bool {
	return i.serves && i.Readiness != ReadinessUnknown && i.Health != CatchingUp
}

// isUnconfirmed reports whether the instance looks healthy, but its readiness is unknown.
func (i *Instance) isUnconfirmed() bool { return i.serves && i.Readiness == ReadinessUnknown }

// Process returns the process of the instance; nil if it has not responded.
func (i *Instance) Process() *Process { return i.process }

// Unconfirmed returns the instances that look healthy, but whose readiness is unknown.
func (r *Ring) Unconfirmed() []string {
	return r.idsWhere((*Instance).isUnconfirmed)
}

// ReadinessHint names the ways to confirm that instances are ready.
const ReadinessHint = "make the HTTP ports reachable (--http-port, --kube), or pass --assume-ready with --seeds"

// instanceJudge combines all evidence about the instances of one ring.
type instanceJudge struct {
	options   *Options
	ring      *Ring
	nodes     *nodeIndex
	processes ProcessIndex
	calls     map[string][]call
	gossiped  bool // the ring is gossiped, so each of its processes is a node
	// timeout is the shown one. longest is the longest one that the cluster may have.
	timeout, longest time.Duration
}

// assessHeartbeat judges an instance by its heartbeat and its gossip node.
func (j *instanceJudge) assessHeartbeat(entry *ring.Instance, node nodeStatus) assessment {
	now := j.options.Now
	result := judgeInstance(entry, node, now, j.timeout)
	hasFailed := !result.serves && !result.unknown
	if hasFailed && j.longest > j.timeout && judgeInstance(entry, node, now, j.longest).serves {
		result = assessment{health: HealthUnknown, unknown: true,
			evidence: fmt.Sprintf("heartbeat older than %s, but the timeout could not be read", j.timeout)}
	}
	if node == nodeAbsent && result.unknown && now.Sub(UnixTime(entry.Timestamp)) > forgottenAfter {
		return assessment{health: Unhealthy, evidence: "it sends no heartbeats, and gossip has forgotten its node"}
	}
	return result
}

// judge weighs the evidence about an instance, the weakest first: its heartbeat, its gossip node, its readiness, and
// the outcome of real requests.
func (j *instanceJudge) judge(id string, entry *ring.Instance) Instance {
	node := j.nodes.Status(id, entry.Addr)
	now := j.options.Now
	if j.options.Probes == nil {
		return j.ring.instanceOf(id, entry, judgeInstance(entry, node, now, j.timeout), now)
	}
	p := j.processes.Find(Raw(id), entry.Addr)
	node = j.refine(node, p, entry.Addr)
	result := j.assessHeartbeat(entry, node)
	seenAsFailed := !result.serves && result.health != Future
	calls := slices.Concat(j.calls[Raw(id)], j.calls[Raw(entry.Addr)])
	readiness := ReadinessUnknown
	switch {
	case p != nil && (p.NotReady == "" || p.servesUnready(calls)):
		readiness = Ready
	case p != nil:
		readiness = NotReady
		if result.serves {
			result = p.assessUnready(j.ring)
		}
	case j.options.AssumeReady && node == nodeAlive:
		readiness = ReadinessGiven
	case result.serves:
		result.evidence += ", readiness unknown"
	}
	if why := refusal(j.ring, p, calls); why != "" && result.serves {
		result.health = Unhealthy
		result.refuses = true
		result.evidence = why
	}
	out := j.ring.instanceOf(id, entry, result, now)
	out.Readiness = readiness
	out.process = p
	out.Namesakes = j.processes.namesakes(Raw(id), j.ring.spec().Target())
	out.disputed = seenAsFailed && readiness == Ready
	return out
}

// assessUnready judges the entry in a ring of a process that responds, but is not ready.
func (p *Process) assessUnready(r *Ring) assessment {
	switch {
	case !p.isCatchingUp():
		return assessment{health: Unhealthy, evidence: "not ready: " + p.NotReady}
	case r.spec().Ingesters == nil: // only its ingester lacks something
		return assessment{health: Healthy, serves: true, evidence: "its ingester is catching up"}
	}
	return assessment{health: CatchingUp, serves: true, evidence: "it copies the spans that it has missed"}
}

func (p *Process) isCatchingUp() bool { return p.Report != nil && p.Report.CatchingUp }

// forgottenAfter is less than gossip needs to declare a node dead and to forget it, and three times the longest default
// heartbeat period. Without this rule, a dead instance would be of unknown health again from then until its heartbeat
// timeout, which can be ten minutes.
const forgottenAfter = 45 * time.Second

// servesUnready reports whether a process serves requests although it is not ready: the product gives that reason while
// it serves, or calls to it succeed. A process that is stopping may still serve, but not for long.
func (p *Process) servesUnready(calls []call) bool {
	stopping := strings.Contains(strings.ToLower(p.NotReady), "stopping")
	if stopping {
		return false
	}
	return product.Named(p.Product).ServesDespite(p.NotReady) || (p.Report == nil && succeed(calls))
}

// separateAddresses finds the healthy instances that share an address. Requests for all of them reach one process, so
// only the instance that runs at that host serves. If that does not decide, the health of all is unknown.
func (j *instanceJudge) separateAddresses() {
	r := j.ring
	if !r.Kind.hasReplicas() && !r.spec().TakesWrites { // nothing calls its instances
		return
	}
	first := make(map[string]*Instance, len(r.Instances))
	shared := map[string][]*Instance{}
	for n := range r.Instances {
		switch i := &r.Instances[n]; {
		case !i.serves || i.Addr == "" || strings.HasSuffix(i.Addr, ":0"):
		case first[i.Addr] == nil:
			first[i.Addr] = i
		default:
			shared[i.Addr] = append(including(shared[i.Addr], first[i.Addr]), i)
		}
	}
	for addr, all := range shared {
		there := slices.DeleteFunc(slices.Clone(all), func(i *Instance) bool {
			isHere := func(n matchedNode) bool { return n.Host == hostOf(addr) }
			return !slices.ContainsFunc(j.nodes.Named(i.ID, addr), isHere)
		})
		for _, i := range all {
			switch {
			case len(there) != 1:
				i.fail(HealthUnknown, fmt.Sprintf("%d instances have its address %s", len(all), addr))
			case i != there[0]:
				i.fail(Unhealthy, fmt.Sprintf("its address %s leads to %s", addr, there[0].ID))
			}
		}
	}
}

// fail records that an instance does not serve, or that this is unknown.
func (i *Instance) fail(health Health, evidence string) {
	i.Health = health
	i.Evidence = evidence
	i.uncertain = health == HealthUnknown
	i.serves = false
	i.refuses = false
	i.CountsForWrite = false
	i.CountsForRead = false
}

// refine corrects the status of an instance's node by the result of its probe.
func (j *instanceJudge) refine(node nodeStatus, p *Process, addr string) nodeStatus {
	isUndecided := node == nodeUnknown || node == nodeAbsent || node == nodeUnanswered
	switch failed := j.options.Probes.Failed[addr]; {
	case p != nil && (isUndecided || !j.gossiped):
		return nodeAlive
	case p != nil:
		return node
	case failed == Refused || failed == Unresponsive:
		return contactStatus[failed]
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
