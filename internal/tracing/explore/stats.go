package explore

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// Operation identifies the spans of a service that have one name.
type Operation struct {
	Service string `json:"service"`
	Name    string `json:"name"`
}

// Usage adds up the spans of an operation in one trace.
type Usage struct {
	Spans  int `json:"spans"`
	Errors int `json:"errors"`
	// Critical is the time for which the trace waited for the spans themselves, and Total the sum of their durations.
	Critical time.Duration `json:"criticalNanos"`
	Total    time.Duration `json:"totalNanos"`
}

// TraceHead identifies a trace, and has its duration.
type TraceHead struct {
	ID       string        `json:"id"`
	Duration time.Duration `json:"durationNanos"`
	// Partial is true if the server did not return all spans. Missing then describes them.
	Partial bool   `json:"partial"`
	Missing string `json:"missing,omitempty"`
}

// TraceStats lists the operations of a trace, those with the most critical time first.
type TraceStats struct {
	TraceHead
	Operations []OperationStats `json:"operations"`
}

// OperationStats is a row of [TraceStats].
type OperationStats struct {
	Operation
	Usage
}

// TraceDiff lists the operations that differ between two traces, the largest change of critical time first.
type TraceDiff struct {
	A          TraceHead       `json:"a"`
	B          TraceHead       `json:"b"`
	Operations []OperationDiff `json:"operations"`
}

// OperationDiff is a row of [TraceDiff].
type OperationDiff struct {
	Operation
	A Usage `json:"a"`
	B Usage `json:"b"`
}

// Change returns how much longer trace B waited for the operation than trace A.
func (d OperationDiff) Change() time.Duration { return d.B.Critical - d.A.Critical }

// Stats adds up the spans of a trace by operation.
func Stats(t *tracetree.Trace) *TraceStats {
	stats := &TraceStats{TraceHead: head(t), Operations: []OperationStats{}}
	for operation, u := range usages(t) {
		stats.Operations = append(stats.Operations, OperationStats{operation, u})
	}
	slices.SortFunc(stats.Operations, func(a, b OperationStats) int {
		return cmp.Or(cmp.Compare(b.Critical, a.Critical), cmp.Compare(b.Total, a.Total), a.compare(b.Operation))
	})
	return stats
}

// Diff compares two traces by operation.
func Diff(a, b *tracetree.Trace) *TraceDiff {
	diff := &TraceDiff{A: head(a), B: head(b), Operations: []OperationDiff{}}
	inA, inB := usages(a), usages(b)
	inEither := maps.Clone(inA)
	maps.Copy(inEither, inB)
	for operation := range inEither {
		if inA[operation] != inB[operation] {
			diff.Operations = append(diff.Operations, OperationDiff{operation, inA[operation], inB[operation]})
		}
	}
	slices.SortFunc(diff.Operations, func(a, b OperationDiff) int {
		return cmp.Or(cmp.Compare(b.Change().Abs(), a.Change().Abs()), a.compare(b.Operation))
	})
	return diff
}

func (o Operation) compare(other Operation) int {
	return cmp.Or(cmp.Compare(o.Service, other.Service), cmp.Compare(o.Name, other.Name))
}

func head(t *tracetree.Trace) TraceHead { return TraceHead{t.ID, t.Duration, t.Partial, t.Missing} }

func usages(t *tracetree.Trace) map[Operation]Usage {
	all := map[Operation]Usage{}
	for i := range t.Spans {
		s := &t.Spans[i]
		operation := Operation{s.Service, s.Name}
		u := all[operation]
		u.Spans++
		u.Critical += s.Critical
		u.Total += s.Duration
		if s.Failed() {
			u.Errors++
		}
		all[operation] = u
	}
	return all
}
