package probe

import (
	"cmp"
	"context"
	"maps"
	"regexp"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/clock"
)

const (
	// maxWorkers bounds the processes of each target whose progress one round reads. A bucket usually fails for all of
	// them at once. A caller that keeps running gets to the others in later rounds.
	maxWorkers = 8
	// progressPeriod is the least time between two readings of one process.
	progressPeriod = 5 * time.Second
)

// workSample is one reading of the signs of a process.
type workSample struct {
	at       time.Time
	counters map[task]workCount
	progress []ringapi.Progress
	// undecided is true if a second reading after progressPeriod would tell more.
	undecided bool
}

// task is a sign with one value of its label Per.
type task struct {
	*product.Sign
	value string
}

// tasksOf returns the tasks that the metrics of a process show.
func tasksOf(m transport.Metrics, p *model.Process) (out []task) {
	for _, sign := range signsOf(p) {
		if sign.Per == "" {
			out = append(out, task{Sign: sign})
			continue
		}
		for _, s := range slices.Concat(matching(m, sign.Done), matching(m, sign.Failed), matching(m, sign.Since)) {
			if t := (task{sign, s.Labels[sign.Per]}); !slices.Contains(out, t) {
				out = append(out, t)
			}
		}
	}
	return out
}

// narrow returns the part of some series of its sign that belongs to a task.
func (t task) narrow(all product.Series) product.Series {
	if t.Per == "" {
		return all
	}
	labels := map[string]string{t.Per: regexp.QuoteMeta(t.value)}
	maps.Copy(labels, all.Labels)
	all.Labels = labels
	return all
}

// workCount has the counters of a task.
type workCount struct {
	done, failed float64
	// forgiven is the number of failures that may have come before the last success. certain is true if they all have.
	forgiven float64
	certain  bool
}

func signsOf(p *model.Process) (out []*product.Sign) {
	all := product.Named(p.Product).Signs
	for i := range all {
		if p.URL != "" && p.Runs(all[i].Roles...) {
			out = append(out, &all[i])
		}
	}
	return out
}

// readProgress reads from the metrics of ingesters and compactors whether their work on the bucket advances. tempod has
// reported that already.
func (r *round) readProgress(ctx context.Context) {
	earlier := r.prober.Last().work
	workers := slices.DeleteFunc(slices.Clone(r.Processes), func(p *model.Process) bool { return signsOf(p) == nil })
	slices.SortStableFunc(workers, func(a, b *model.Process) int { return earlier[a.URL].at.Compare(earlier[b.URL].at) })
	var due []*model.Process
	chosen := map[string]int{}
	r.work = map[string]workSample{}
	for _, p := range workers {
		r.work[p.URL] = earlier[p.URL]
		if chosen[p.Roles[0]] < maxWorkers && time.Since(earlier[p.URL].at) >= progressPeriod {
			chosen[p.Roles[0]]++
			due = append(due, p)
		}
	}
	for i, s := range transport.Map(due, func(p *model.Process) workSample {
		before := earlier[p.URL]
		now := r.readWork(ctx, p, before)
		if now.undecided && before.at.IsZero() && r.prober.AwaitRefusals && clock.Sleep(ctx, progressPeriod) == nil {
			return r.readWork(ctx, p, now)
		}
		return now
	}) {
		r.work[due[i].URL] = s
	}
	for _, p := range workers {
		p.Progress = r.work[p.URL].progress
	}
}

func (r *round) readWork(ctx context.Context, p *model.Process, before workSample) workSample {
	m, ok := r.metrics(ctx, p)
	if !ok {
		return workSample{at: time.Now(), counters: before.counters}
	}
	return workOf(m, p, before, time.Now())
}

// signState ranks what one sign shows. Among the signs of one kind of work, the greatest state counts.
type signState int

const (
	notExported signState = iota
	advancing
	inDoubt
	stalled
)

// workOf judges each kind of work of a process. The result omits the work that the metrics leave open.
func workOf(m transport.Metrics, p *model.Process, before workSample, now time.Time) workSample {
	out := workSample{at: now, counters: map[task]workCount{}}
	states, evidence := map[ringapi.Work]signState{}, map[ringapi.Work]string{}
	for _, sign := range tasksOf(m, p) {
		state, text := excessState(m, sign.If), sign.Text
		switch {
		case sign.Done.Metric != "":
			state = out.countedState(m, sign, before)
			text += " (" + sign.Failed.Metric + ")"
		case sign.Since.Metric != "" && state == stalled:
			var age time.Duration
			state, age = agedState(m, sign, p, now)
			text += " for " + model.FormatAge(age)
		}
		states[sign.Work] = max(states[sign.Work], state)
		if state == stalled {
			evidence[sign.Work] = cmp.Or(evidence[sign.Work], text)
		}
	}
	for _, work := range ringapi.AllWork() {
		if states[work] == advancing || states[work] == stalled {
			out.progress = append(out.progress, ringapi.Progress{Work: work, Stalled: evidence[work]})
		}
	}
	return out
}

func sumOf(m transport.Metrics, wanted product.Series) (sum float64, exported bool) {
	for _, s := range matching(m, wanted) {
		sum, exported = sum+s.Value+s.Count, true
	}
	return sum, exported
}

// excessState returns stalled if all conditions hold.
func excessState(m transport.Metrics, conditions []product.Excess) signState {
	for _, c := range conditions {
		of, exported := sumOf(m, c.Of)
		if !exported {
			return notExported
		}
		if over, _ := sumOf(m, c.Over); of-over < c.By {
			return advancing
		}
	}
	return stalled
}

// agedState judges a gauge with a time. A process that has just started gets the whole wait to catch up.
func agedState(m transport.Metrics, sign task, p *model.Process, now time.Time) (signState, time.Duration) {
	series := matching(m, sign.narrow(sign.Since))
	limit, _ := sign.After.In(p.Config)
	if len(series) == 0 || limit == 0 {
		return notExported, 0
	}
	since := slices.MaxFunc(series, func(a, b transport.Series) int { return cmp.Compare(a.Value, b.Value) }).Value
	ageOf := func(unix float64) time.Duration { return now.Sub(time.Unix(int64(unix), 0)) }
	if since > 0 && min(ageOf(since), ageOf(m.Sum("process_start_time_seconds"))) > limit {
		return stalled, ageOf(since)
	}
	return advancing, 0
}

// countedState judges counters of successes and failures, and keeps them for the next reading.
//
// Counters do not say when they have grown. So the failures in a first reading are evidence only if nothing has ever
// succeeded. Otherwise the work is in doubt until one of the counters moves.
func (s *workSample) countedState(m transport.Metrics, sign task, earlier workSample) signState {
	const fewestFailures = 2 // a single failure is normal, and is retried
	done, hasDone := sumOf(m, sign.narrow(sign.Done))
	failed, hasFailed := sumOf(m, sign.narrow(sign.Failed))
	queue, _ := sumOf(m, sign.Queue)
	before, follows := earlier.counters[sign]
	follows = follows && done >= before.done && failed >= before.failed // otherwise the process has restarted
	if !follows {
		before = workCount{}
	}
	successes := done - before.done
	if sign.DoneCountsFailures {
		successes -= failed - before.failed
	}
	now := workCount{done: done, failed: failed, forgiven: before.forgiven, certain: before.certain}
	if (follows && successes > 0) || (!follows && done > sign.DoneAtStart) {
		now.forgiven, now.certain = failed, follows
	}
	s.counters[sign] = now
	switch {
	case !hasDone && !hasFailed:
		return notExported
	case failed < fewestFailures:
		return advancing
	case failed-now.forgiven >= fewestFailures:
		return stalled
	case now.certain:
		return advancing
	}
	s.undecided = s.undecided || queue > 0
	return inDoubt
}
