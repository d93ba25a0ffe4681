package client

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/internal/source"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Action names a change that can be planned.
type Action string

// The actions. Forget applies to instance rings, the others to partition rings. Drain is a whole drain, see
// [Client.PlanDrain].
const (
	Forget          Action = "forget"
	Activate        Action = "activate"
	Deactivate      Action = "deactivate"
	Lock            Action = "lock"
	Unlock          Action = "unlock"
	RemovePartition Action = "remove-partition"
	RemoveOwner     Action = "remove-owner"
	Drain           Action = "drain"
)

// Danger is the degree of confirmation that a change needs.
type Danger string

const (
	// Harmless plans change nothing, because everything is as requested.
	Harmless Danger = "none"
	// Moderate plans need a yes.
	Moderate Danger = "yes"
	// Severe plans need the text in [Plan.Confirm].
	Severe Danger = "confirm"
)

// CheckLevel is the result of a check.
type CheckLevel string

const (
	// Pass needs no attention.
	Pass CheckLevel = "ok"
	// Warn should be read before proceeding.
	Warn CheckLevel = "warn"
	// Refuse stops the change unless it is forced.
	Refuse CheckLevel = "refuse"
	// Block always stops the change.
	Block CheckLevel = "block"
)

// Check is the result of one check before a change.
type Check struct {
	// Name is a stable word: "heartbeat", "clock", "quorum", "partition-owner", …
	Name  string     `json:"name"`
	Level CheckLevel `json:"level"`
	// Text describes the finding.
	Text string `json:"text"`
	// ID is the instance, partition or owner; empty for the whole plan.
	ID string `json:"id,omitempty"`
	// Code is set if the check reports a reason or a limit of [model.Snapshot.Judge].
	Code model.ReasonCode `json:"code,omitempty"`
	// Until is set for a refusal that ends by itself at that time.
	Until time.Time `json:"until,omitzero"`
}

func checkOf(name string, level CheckLevel, id string, reason model.Reason) Check {
	return Check{Name: name, Level: level, ID: id, Text: reason.String(), Code: reason.Code}
}

// Plan is a checked change that has not been made yet.
type Plan struct {
	Action Action `json:"action"`
	// Key is the ring's key, Ring its short name. If the steps name their rings, Key is the key of the most important
	// ring, and Ring is "everywhere".
	Key  string `json:"key"`
	Ring string `json:"ring"`
	// Steps are the entries to write.
	Steps []Step `json:"steps"`
	// Checks are the results of the checks on all Views.
	Checks []Check `json:"checks"`
	// Danger is the required kind of confirmation, and Confirm the required text when it is Severe.
	Danger  Danger `json:"danger"`
	Confirm string `json:"confirm,omitempty"`
	// Views are the nodes that were read.
	Views []string `json:"views"`
	// Unread are running nodes that could not be read. They receive the change by gossip.
	Unread []string `json:"unread,omitempty"`
	// ClusterNow is the time of the cluster, estimated from heartbeats, in whole seconds.
	ClusterNow time.Time `json:"clusterNow"`
	// Effect describes the quorum before and after; it may be empty.
	Effect string `json:"effect,omitempty"`

	// targets are the nodes to write to and read back from.
	targets []source.Target
	// disposable is true for removals from a ring with [model.Ring.HasDisposableEntries].
	disposable bool
	// A removal gives up these disks of tempod, and tells the processes at the gossip addresses in recorders.
	disks     ringapi.ForgetDisks
	recorders []string
	// journals has the gossip addresses of the processes that keep a journal.
	journals []string
	// again makes the same plan from later views.
	again func(context.Context, *planViews) (*Plan, error)
	// views are the views that the plan is based on. They show where the cluster keeps its leases.
	views []*model.Snapshot
	// reliesOn are the instances that only the change makes necessary, so no other caller may stop them meanwhile.
	reliesOn []string
	// partition is the request of a plan that changes a partition ring.
	partition *PartitionRequest
	// drain is the request of a drain plan.
	drain *DrainRequest
	// job runs the plan of a job.
	job *plannedJob
	// after is the plan that the checks assume to be applied, see [ForgetRequest.After].
	after *Plan
}

// changes returns the messages that carry out the steps.
func (p *Plan) changes() (out []wire.Pair) {
	steps := slices.DeleteFunc(slices.Clone(p.Steps), func(s Step) bool { return s.Skip || s.ofDisk })
	for len(steps) > 0 {
		pair, n := steps[0].pair, 0
		removed := &ring.Desc{Instances: map[string]ring.Instance{}}
		for ; n < min(len(steps), removalsPerMessage) && steps[n].removed != nil && steps[n].pair.Key == pair.Key; n++ {
			maps.Copy(removed.Instances, steps[n].removed.Instances)
		}
		if n > 1 {
			pair.Value = ring.EncodeValue(removed)
		}
		out, steps = append(out, pair), steps[max(n, 1):]
	}
	return out
}

// removalsPerMessage keeps a message below the 64 kB that nodes of dskit forward. Each message is also one
// compare-and-swap of the whole ring in Consul or etcd, so one for each instance would take minutes.
const removalsPerMessage = 250

// Step is one entry to write.
type Step struct {
	ID string `json:"id"`
	// Before and After describe the entry.
	Before string `json:"before"`
	After  string `json:"after"`
	// Fingerprint identifies the entry the step is based on. It ignores heartbeats.
	Fingerprint string `json:"fingerprint"`
	// Written is the timestamp of the new entry.
	Written time.Time `json:"written"`
	// Skip is true when the entry is already as requested.
	Skip bool `json:"skip,omitempty"`
	// Undo names the inverse action, if any.
	Undo Action `json:"undo,omitempty"`
	// Action, Key and Ring are set in a plan that changes several rings, and replace the plan's fields of these names.
	Action Action `json:"action,omitempty"`
	Key    string `json:"key,omitempty"`
	Ring   string `json:"ring,omitempty"`

	process string // the instance that the entry belongs to, in a plan that changes several rings

	ofDisk  bool // it forgets an absent disk, and writes no entry
	inHost  bool // it is written to a store of the [Host], so no node has it
	pair    wire.Pair
	removed *ring.Desc // the value of pair, if that is the tombstone of an instance
	done    func(*model.Snapshot) (string, bool)
}

// Worst returns the highest level of all checks.
func (p *Plan) Worst() CheckLevel {
	worst := Pass
	for _, c := range p.Checks {
		if levelRank(c.Level) > levelRank(worst) {
			worst = c.Level
		}
	}
	return worst
}

func levelRank(l CheckLevel) int { return slices.Index([]CheckLevel{Warn, Refuse, Block}, l) }

// Allowed returns nil when the plan may be applied, and otherwise an error with [model.CodeRefused] that names the failed
// check.
func (p *Plan) Allowed(force bool) error {
	for _, level := range []CheckLevel{Block, Refuse} {
		if level == Refuse && force {
			break
		}
		for _, c := range p.Checks {
			if c.Level == level {
				return model.Fail(model.CodeRefused, string(p.Action)+" "+c.subject(p), c.hint(), "%s: %s", c.Name, c.Text)
			}
		}
	}
	return nil
}

func (c Check) subject(p *Plan) string {
	if c.ID != "" {
		return c.ID
	}
	return p.Ring
}

func (c Check) hint() string {
	if c.Level == Refuse {
		return "add --force to override this check"
	}
	return ""
}

// GivesUpSpans reports whether the plan forgets a disk of tempod that may have the last copy of some spans.
func (p *Plan) GivesUpSpans() bool { return p.disks.AcceptLoss }

// Pending counts the steps that change something.
func (p *Plan) Pending() int {
	n := 0
	for _, s := range p.Steps {
		if !s.Skip {
			n++
		}
	}
	return n
}

// Progress describes how far a plan has been applied.
type Progress struct {
	// Phase is "sending" or "verifying". A drain or a job has "made" after each change and "waiting" between changes.
	Phase string
	// Done of Total nodes have all changes.
	Done, Total int
	// Laggards are the other nodes.
	Laggards []Laggard

	// Drain is the latest status of a drain; nil before the first poll and for other plans.
	Drain *DrainStatus
	// Job is the latest status of a job; nil before its first poll and for other plans.
	Job *JobStatus
	// Made is the change that a drain or a job has just made.
	Made *Result
	// Err is an error that does not end the drain: no node could be read, or nodes do not agree yet.
	Err error
}

// Laggard is a node that does not have a change yet.
type Laggard struct {
	// Member is the gossip name, or the address if the name is unknown.
	Member string `json:"member"`
	ID     string `json:"id"`
	// Has describes its entry, or why it could not be read.
	Has string `json:"has"`

	unanswered bool // it did not respond
}

// Result describes an applied plan.
type Result struct {
	// Plan has the checks and the timestamps of the moment at which the change was made.
	Plan *Plan `json:"plan"`
	// Sent are the nodes that accepted the messages.
	Sent []string `json:"sent"`
	// Converged of Total nodes have all changes.
	Converged int `json:"converged"`
	Total     int `json:"total"`
	// Laggards are the other nodes.
	Laggards []Laggard `json:"laggards,omitempty"`
	// Took is the time from the first message to the last poll.
	Took model.Duration `json:"tookSeconds"`
	// Unrecorded is the reason why the journal of a tempod cluster lacks the author and the reason of the change.
	Unrecorded string `json:"unrecorded,omitempty"`
	// Job is the final status of a job.
	Job *JobStatus `json:"job,omitempty"`
}
