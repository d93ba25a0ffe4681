package query

import (
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Split tells a live-store its part in evaluating traces whose spans are in several partitions. That happens when
// tokens move between partitions, or when the shard of a tenant changes.
//
// A stray is a trace of which a live-store has recent spans although its token belongs to another partition. Each
// trace must be evaluated in one place. For a stray, that place is a live-store that has it, its host, because most
// strays have ended and need not travel at all. For any other trace, it is the owner of the token. A querier gets
// there in three steps, and stops after the first if no live-store has a stray.
type Split struct {
	Step  SplitStep
	Share []ring.TokenRange // the tokens of the partition, ascending
	// Hosted lists the strays that this live-store evaluates, and Ceded the traces of which it may have spans but
	// that another one hosts. Both are ascending.
	Hosted, Ceded []trace.ID
	Parts         []byte // the spans of hosted traces that other live-stores have, as OTLP TracesData
}

// SplitStep selects what a live-store does with a request. Nodes exchange the numbers.
type SplitStep uint8

const (
	// FindStrays evaluates the request if there are no strays. Otherwise it only lists them.
	FindStrays SplitStep = iota
	// SendParts returns the recent spans of the ceded traces.
	SendParts
	// EvaluateHosted evaluates the hosted traces with their parts, and the traces of the share that are not ceded.
	EvaluateHosted
)

// SplitReport is the response to a [Split].
type SplitReport struct {
	Strays []trace.ID // ascending
	Parts  []TracePart
}

// TracePart holds some spans of a trace.
type TracePart struct {
	ID   trace.ID
	OTLP []byte
}

func (r *SplitReport) size() int64 {
	if r == nil {
		return 0
	}
	n := len(r.Strays) * len(trace.ID{})
	for _, p := range r.Parts {
		n += len(p.ID) + len(p.OTLP)
	}
	return int64(n)
}
