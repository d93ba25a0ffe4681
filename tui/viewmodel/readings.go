package viewmodel

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
)

// VitalsSpan is the time for which the vital signs are kept.
const VitalsSpan = 5 * time.Minute

// Readings are the figures from the metrics of all processes. They are immutable, and nil stands for none.
type Readings struct {
	// Unit names the things that the vital signs count as accepted and refused, such as "spans".
	Unit string
	// Vitals cover the [VitalsSpan] before At, oldest first. They lack the times in which no process was read.
	Vitals []Vitals
	At     time.Time
	// Unread are the running processes whose metrics cannot be read. IsPartial is true if the last vital signs lack
	// the requests of a distributor or a query-frontend.
	Unread    []string
	IsPartial bool

	figures map[string]*Figures // by process
}

// Figures hold the measurements of one process.
type Figures struct {
	client.ProcessStatus
	// CPU is the number of cores that it has used since the reading before, if HasCPU is true.
	CPU    float64
	HasCPU bool
}

// Vitals are the vital signs of a cluster between two readings.
type Vitals struct {
	From, To time.Time
	// These are per second.
	Accepted, Refused, Queries, FailedQueries float64
	// Latency is the 99th percentile of the durations of the queries, in seconds. It is zero without a query.
	Latency float64
}

// Of returns the figures of a process. They are zero if it has not been read, has ended, or has restarted since.
func (r *Readings) Of(p *model.ProcessSummary) Figures {
	var figures Figures
	if r != nil && r.figures[p.ID] != nil {
		figures = *r.figures[p.ID]
	}
	hasRestarted := p.Node != "" && figures.Node != "" && p.Node != figures.Node
	switch {
	case hasRestarted, p.State == model.ProcessLeft:
		figures = Figures{}
	case !p.Since.IsZero(), p.State == model.ProcessState(model.Down): // its release tells how far an upgrade is
		figures = Figures{ProcessStatus: client.ProcessStatus{Release: figures.Release, Started: figures.Started}}
	}
	figures.ProcessSummary = *p
	return figures
}

// With returns the readings after a further one.
//
// Rates are taken process by process, and then added up. A difference of two sums would show a drop whenever one
// process restarts or does not respond.
func (r *Readings) With(all []client.ProcessStatus, now time.Time) *Readings {
	if r == nil {
		r = &Readings{}
	}
	next := &Readings{Unit: r.Unit, At: now, figures: map[string]*Figures{}}
	vitals := Vitals{From: now, To: now}
	durations := map[float64]float64{}
	for i := range all {
		figures := &Figures{ProcessStatus: all[i]}
		before := r.figures[figures.ID]
		next.figures[figures.ID] = figures
		if !figures.HasMetrics {
			next.addUnread(figures, before)
			continue
		}
		next.Unit = figures.Requests.Unit
		start, isKnown := figures.startOfInterval(before, r.At)
		if !isKnown {
			next.IsPartial = next.IsPartial || takesRequests(&figures.ProcessSummary)
			continue
		}
		seconds := figures.ReadAt.Sub(start.ReadAt).Seconds()
		figures.CPU = max(figures.CPUSeconds-start.CPUSeconds, 0) / seconds
		figures.HasCPU = true
		if start.ReadAt.Before(vitals.From) {
			vitals.From = start.ReadAt
		}
		requests := figures.Requests.Since(start.Requests)
		vitals.Accepted += requests.Accepted / seconds
		vitals.Refused += requests.Refused / seconds
		vitals.Queries += requests.Queries / seconds
		vitals.FailedQueries += requests.FailedQueries / seconds
		for bound, n := range requests.QueriesWithin {
			durations[bound] += n
		}
	}
	isOld := func(v Vitals) bool { return now.Sub(v.To) > VitalsSpan }
	next.Vitals = slices.DeleteFunc(slices.Clone(r.Vitals), isOld)
	if vitals.From.Before(now) {
		vitals.Latency = percentile(durations, 0.99)
		next.Vitals = append(next.Vitals, vitals)
	}
	return next
}

// Current returns the vital signs of the latest reading, if it has given any.
func (r *Readings) Current() (_ Vitals, isKnown bool) {
	if len(r.Vitals) == 0 {
		return Vitals{}, false
	}
	last := r.Vitals[len(r.Vitals)-1]
	return last, last.To.Equal(r.At)
}

// addUnread notes a process without metrics, which keeps the release that it had.
func (r *Readings) addUnread(figures, before *Figures) {
	if before != nil && (figures.Node == "" || figures.Node == before.Node) {
		figures.Release = before.Release
		figures.Started = before.Started
	}
	if figures.State == model.ProcessUp {
		r.Unread = append(r.Unread, figures.ID)
		r.IsPartial = r.IsPartial || takesRequests(&figures.ProcessSummary)
	}
}

// takesRequests reports whether clients may send requests to a process.
func takesRequests(p *model.ProcessSummary) bool {
	return p.Process == nil || p.Process.Runs("distributor", "query-frontend")
}

// startOfInterval returns the counters from which the rates of a process follow. These are its last ones, or zeros if
// it has started since the last reading of the cluster.
func (f *Figures) startOfInterval(before *Figures, lastReading time.Time) (_ client.ProcessStatus, isKnown bool) {
	const jitter = 2 * time.Second // the time of the start is derived from the wall clock
	if before != nil && before.HasMetrics && f.Started.Sub(before.Started).Abs() < jitter {
		return before.ProcessStatus, f.ReadAt.After(before.ReadAt)
	}
	isNew := !lastReading.IsZero() && f.Started.After(lastReading)
	return client.ProcessStatus{ReadAt: lastReading}, isNew && f.ReadAt.After(lastReading)
}

// percentile estimates a percentile from the counts up to each bound, as Prometheus does. It is zero without counts.
func percentile(within map[float64]float64, share float64) float64 {
	wanted := share * within[math.Inf(1)]
	if wanted == 0 {
		return 0
	}
	lower := 0.0
	below := 0.0
	for _, bound := range slices.Sorted(maps.Keys(within)) {
		if math.IsInf(bound, 1) {
			break
		}
		if within[bound] >= wanted {
			return lower + (bound-lower)*(wanted-below)/(within[bound]-below)
		}
		lower = bound
		below = within[bound]
	}
	return lower
}
