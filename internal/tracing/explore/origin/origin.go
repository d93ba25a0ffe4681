// Package origin finds where added time and errors arise, from samples of whole traces.
//
// When one service is slow, all its callers are slow too, so durations name victims. In a whole trace, however, each
// microsecond and each error has one owner. [Find] reads samples (sample.go), guided by metrics (load.go,
// suspect.go), and learns who calls whom (model.go). It divides each trace among its owners (measure.go), searches each
// owner's values for a change (change.go, judge.go), and dismisses what is usual (usual.go). It then names the smallest
// part that explains a change (part.go, shared.go), and separates origins from their effects (rank.go). The thresholds
// are in thresholds.go. The package does no I/O except through a [Source].
package origin

import (
	"context"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/topology"
)

// Source reads the spans of one tenant. It must be safe for concurrent use.
type Source interface {
	// Loads returns the requests of each operation, or of each service. It may return none.
	Loads(ctx context.Context) ([]Load, error)
	// Count returns the number of spans in a scope, for each step of the loads.
	// Without an operation, it only counts requests.
	Count(ctx context.Context, scope Scope) ([]int, error)
	// Search returns any traces that have a span of the scope in the window, and whether there may be more.
	Search(ctx context.Context, scope Scope, w Window) (found []Match, more bool, err error)
	// Preload announces the next calls of Trace or Linked, so that the source can read these traces together.
	Preload(ctx context.Context, ids []string)
	// Trace returns nil if the trace cannot be read whole.
	Trace(ctx context.Context, id string) (*Trace, error)
	// Linked is Trace for the target of a link. That trace may never have been stored, so its absence is no gap.
	Linked(ctx context.Context, id string) *Trace
}

// Scope selects spans. An empty field selects all.
type Scope struct {
	Service   string `json:"service"`
	Operation string `json:"operation,omitempty"`
	Failed    bool   `json:"failed,omitempty"`
	// ByStatusCode is true if Failed includes servers that have left their 5xx unmarked.
	ByStatusCode bool          `json:"-"`
	SlowerThan   time.Duration `json:"slowerThanNanos,omitempty"`
}

// Window is the time from Start until before End.
type Window struct{ Start, End time.Time }

func (w Window) has(t time.Time) bool   { return !t.Before(w.Start) && t.Before(w.End) }
func (w Window) overlaps(o Window) bool { return w.Start.Before(o.End) && o.Start.Before(w.End) }
func (w Window) length() time.Duration  { return w.End.Sub(w.Start) }

// isNearEnd reports whether a moment is in the last part of a range, which is sampled densely.
func (w Window) isNearEnd(t time.Time) bool {
	return w.End.Sub(t) <= max(w.length()/recentPart, denseLength)
}

// within cuts the window to another one. Its length is negative if they are apart.
func (w Window) within(o Window) Window {
	return Window{later(w.Start, o.Start), earlier(w.End, o.End)}
}

// Match is a trace that a search has found. Spans is 0 if their number is unknown.
type Match struct {
	ID    string
	Spans int
	// IsProbe is true for a health check, which is only read if the sample has room for it.
	IsProbe bool
}

// Request limits the search for an origin.
type Request struct {
	Window
	// At, unless it is zero, is a moment before which all was well.
	At time.Time
	// Service, unless it is "", limits the result to that service and to what it calls.
	Service string
	// Now is the present. Traces that have only just ended are left out, because their spans are still arriving.
	Now time.Time
}

// Kind classifies a change.
type Kind string

// The kinds of findings, with the unit of their values.
const (
	Work       Kind = "work"          // seconds of an operation, without those of its children
	Way        Kind = "way"           // seconds of a call beyond those of its server span
	Queue      Kind = "queue"         // seconds from a producer to its consumer
	Dependency Kind = "dependency"    // seconds of a call to something that sends no spans
	Pool       Kind = "pool"          // seconds of waiting for a free connection
	MoreCalls  Kind = "more-calls"    // children of one span
	FewerCalls Kind = "stopped-calls" // share of the spans that make a call
	Errors     Kind = "errors"        // share of the traces in which a span fails without a failed child
	Silent     Kind = "silent"        // share of the calls without a server span, or requests per second
)

// Finding is an origin with its evidence.
type Finding struct {
	Service   string `json:"service"`
	Operation string `json:"operation,omitempty"`
	Kind      Kind   `json:"kind"`
	// Outside is true if Service names a database, a queue or an address, because most of its Clients are affected.
	// Callers then lists the affected clients.
	Outside bool `json:"outside,omitempty"`
	Clients int  `json:"clients,omitempty"`
	// Part is nil unless the change is confined to some instances of the service, or has come with a version.
	Part *Part `json:"part,omitempty"`
	// Summary describes the finding in one sentence, without its time.
	Summary string `json:"summary"`
	// Target is the database, the address, the operation or the service that is called.
	Target string `json:"target,omitempty"`
	// Detail is the statement, the URL or the exception.
	Detail string `json:"detail,omitempty"`
	// Callers and Callees are the other ends of the affected calls to and from the service.
	Callers []string `json:"callers,omitempty"`
	Callees []string `json:"callees,omitempty"`
	// Since is nil if nothing has changed; Before and After then describe fast and slow requests. Until is nil unless
	// the change is over.
	Since *time.Time `json:"since,omitempty"`
	Until *time.Time `json:"until,omitempty"`
	// Unit is that of the values: "seconds", "calls", "share" or "requests/s".
	Unit   string `json:"unit"`
	Before Side   `json:"before"`
	After  Side   `json:"after"`
	// Counted, unless it is "", is the service whose requests the sides count. Otherwise they count sampled traces.
	Counted string `json:"counted,omitempty"`
	// Victims are the services that only suffer, the nearest first.
	Victims []string `json:"victims"`
	// Spans selects the affected spans, as far as their status or duration tells them from the others.
	Spans Scope `json:"spans"`
	// Score grows with the evidence and with the effect.
	Score float64 `json:"score"`

	owner  owner
	window Window
	change *change
	// delay is the seconds that the change adds to an average trace of the owner; 0 if it is no delay.
	delay float64
	// callTime is the seconds that additional calls take.
	callTime float64
	// blamesCaller is true if the caller of a slow way is more likely at fault than the callee.
	blamesCaller bool
	excuse       excuse
	witness      *witness
}

// Side is the time before a change, or the time of the change.
type Side struct {
	// Value is a share, a rate, or a median: before, of all traces, and after, of the affected ones.
	Value    float64 `json:"value"`
	Total    int     `json:"total"`
	Affected int     `json:"affected"`
	// TraceID and SpanID are a typical example.
	TraceID string `json:"traceId,omitempty"`
	SpanID  string `json:"spanId,omitempty"`
}

// Result holds the findings of the samples.
type Result struct {
	// Items are the origins, the best first. There are none without evidence.
	Items []Finding `json:"items"`
	// Slowest locates the extra time of slow requests. It is only set without items, and is no incident.
	Slowest *Finding `json:"slowest,omitempty"`
	// Traces counts those that were read.
	Traces int `json:"traces"`
	// Skipped counts those that were chosen, but for which the server was too slow.
	Skipped int `json:"-"`
	// LastSpans is set if all requests end clearly before the range does.
	LastSpans *time.Time `json:"lastSpans,omitempty"`
	Map       Map        `json:"map"`
	// Notes name the changes that are no origins, each with the reason.
	Notes []string `json:"notes,omitempty"`
	// Deployments are the services of the sample, in each of their places.
	Deployments map[topology.Deployment]bool `json:"-"`

	dismissed []Finding
	idle      map[string]bool // the services that have requests which only wait for messages
}

// Find names the origins of what has changed in a range. The number of traces that it reads has a fixed bound.
func Find(ctx context.Context, source Source, r Request) (*Result, error) {
	loads, err := source.Loads(ctx)
	if err != nil {
		return nil, err
	}
	// A gap in the data would look like silence.
	exact := func() []Load { return slices.DeleteFunc(slices.Clone(loads), func(l Load) bool { return l.Partial }) }
	result, active := &Result{}, activeWindow(exact(), r.Window)
	if earlier(r.End, r.Now).Sub(active.End) > leastSilence {
		result.LastSpans = &active.End
	}
	r.Window = active
	s := &sampler{source: source, Request: r, traces: map[string]*Trace{}, linked: map[string]linkedTrace{}}
	general, complete, err := s.general(ctx)
	if err != nil {
		return nil, err
	}
	known := s.learn()
	sketch, measured := newMap(general, known), measure(general, Scope{Service: r.Service}, known, r.Window)
	found, hint := measured.changes(r)
	if r.Service != "" {
		loads = loadsOf(loads, sketch.below(r.Service))
	}
	suspects := append(suspectsOf(loads, r.At), rareServices(loads, general, sketch, r)...)
	suspects = slices.DeleteFunc(suspects, func(x *suspect) bool { return slices.ContainsFunc(found, x.isExplainedBy) })
	if hint != nil && !slices.ContainsFunc(found, hint.isContemporary) {
		suspects = append(suspects, hint)
	}
	if err := s.investigate(ctx, suspects, complete); err != nil {
		return nil, err
	}
	known = s.learn()
	for _, suspect := range suspects {
		// Each run of a job meets another state of the services that it shares with others. They have their own samples.
		found = append(found, slices.DeleteFunc(suspect.findings(general, known, r), func(f Finding) bool {
			return isJob(loads, suspect.scope.Service) && !isJob(loads, f.Service)
		})...)
	}
	if len(found) > 0 {
		if fair := fairTraces(general, suspects); len(fair) > len(general) || r.Service != "" {
			measure(fair, Scope{}, known, r.Window).attribute(found, r.Window)
		} else {
			measured.attribute(found, r.Window)
		}
	}
	if !complete {
		found, err = s.checkWithCounts(ctx, found, loads, suspects, general)
		if err != nil {
			return nil, err
		}
	}
	all := s.all()
	result.Traces, result.Skipped, result.Map = len(all), int(s.skipped.Load()), newMap(all, known)
	result.survey(all)
	result.Items = rank(append(result.dismiss(found), silences(exact(), all, r)...), result.Map, r)
	if len(result.Items) == 0 {
		slowest, queues := measured.slowest()
		if queues {
			result.Items = append(result.Items, *slowest)
		} else {
			result.Slowest = slowest
		}
	}
	result.Map.mark(result.Items)
	return result, nil
}

// checkWithCounts dismisses what a sample has mistaken for a change, and adds what is too rare for a sample.
func (s *sampler) checkWithCounts(
	ctx context.Context, found []Finding, loads []Load, suspects []*suspect, general []*Trace,
) ([]Finding, error) {
	err := s.dismissRecurring(ctx, found, loads)
	if err != nil || slices.ContainsFunc(found, isIncident) {
		return found, err
	}
	tail, err := s.slowTail(ctx, suspects, general)
	return append(found, tail...), err
}

func isIncident(f Finding) bool { return f.excuse == noExcuse }

// fairTraces returns the traces that were not chosen for their status or their duration.
func fairTraces(general []*Trace, suspects []*suspect) []*Trace {
	all := slices.Clone(general)
	for _, x := range suspects {
		all = append(all, x.control...)
		if !x.scope.Failed {
			all = append(all, x.sample...)
		}
	}
	return distinct(all)
}

func earlier(a, b time.Time) time.Time {
	if a.Before(b) {
		return a
	}
	return b
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
