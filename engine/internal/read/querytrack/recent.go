package querytrack

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// Finished queries are counted in periods of the clock, so that all query-frontends cover the same time: the last 10
// to 15 minutes. A form takes at most 5 KiB, or 20 KiB with the longest list of tenants, which makes 30 MiB in all.
const (
	periodLength = 5 * time.Minute
	periods      = 3
	maxForms     = 512 // of a period
)

// recent sums up the finished queries.
type recent [periods]period

type period struct {
	start     time.Time
	forms     map[formKey]*traceapi.QueryForm
	truncated bool
}

type formKey struct{ tenant, kind, form string }

func (r *recent) add(q *Query, progress *Progress, failed bool) {
	now := q.began.Add(progress.Age)
	start := now.Truncate(periodLength)
	p := &r[uint64(start.Unix())/uint64(periodLength/time.Second)%periods]
	if !p.start.Equal(start) {
		*p = period{start: start, forms: map[formKey]*traceapi.QueryForm{}}
	}
	f := p.forms[formKey{q.Tenant, q.Kind, q.Form}]
	if f == nil {
		if len(p.forms) == maxForms {
			p.dropCheaperHalf()
		}
		// A part of a request would keep all of it in memory.
		f = &traceapi.QueryForm{Tenant: strings.Clone(q.Tenant), Kind: q.Kind, Form: strings.Clone(q.Form)}
		p.forms[keyOf(f)] = f
	}
	f.Count = f.Count + 1
	f.Last = now.UTC()
	if q.isBlocked.Load() {
		f.Blocked++
	} else if failed {
		f.Failed++
	}
	f.Cost.Add(progress.Cost)
	if took := progress.Age.Seconds(); took > f.Longest || f.Count == 1 {
		f.Longest = took
		f.Range = q.Range().Seconds()
		f.Text = strings.Clone(Cut(q.Text))
		f.Caller = cutCaller(q.Caller)
	}
}

func keyOf(f *traceapi.QueryForm) formKey { return formKey{f.Tenant, f.Kind, f.Form} }

// dropCheaperHalf makes room. A new form then has the time of 256 further ones to prove that it is expensive.
func (p *period) dropCheaperHalf() {
	for _, f := range slices.SortedFunc(maps.Values(p.forms), byCost)[maxForms/2:] {
		delete(p.forms, keyOf(f))
	}
	p.truncated = true
}

func byCost(a, b *traceapi.QueryForm) int {
	return cmp.Or(cmp.Compare(b.Cost.JobTime, a.Cost.JobTime), strings.Compare(a.Tenant, b.Tenant),
		strings.Compare(a.Form, b.Form), strings.Compare(a.Kind, b.Kind))
}

// Recent lists the finished queries of a scope.
func (t *Tracker) Recent(s Scope) *traceapi.QueryFormList {
	list := &traceapi.QueryFormList{Since: time.Now().Truncate(periodLength).Add(-(periods - 1) * periodLength).UTC()}
	t.mu.Lock()
	for _, p := range t.recent {
		if p.start.Before(list.Since) {
			continue
		}
		list.Truncated = list.Truncated || p.truncated
		for _, f := range p.forms {
			if s.has(f.Tenant) {
				list.Forms = append(list.Forms, *f)
			}
		}
	}
	t.mu.Unlock()
	if t.Started.After(list.Since) {
		list.Since = t.Started.UTC()
	}
	return JoinRecent(list)
}

// JoinRecent makes one list of the lists of several query-frontends.
func JoinRecent(lists ...*traceapi.QueryFormList) *traceapi.QueryFormList {
	all := &traceapi.QueryFormList{Forms: []traceapi.QueryForm{}, Since: lists[0].Since}
	sums := map[formKey]*traceapi.QueryForm{}
	for _, l := range lists {
		all.Truncated = all.Truncated || l.Truncated
		if l.Since.Before(all.Since) {
			all.Since = l.Since
		}
		for _, f := range l.Forms {
			if sum := sums[keyOf(&f)]; sum != nil {
				addForm(sum, &f)
			} else {
				sums[keyOf(&f)] = &f
			}
		}
	}
	for _, f := range slices.SortedFunc(maps.Values(sums), byCost) {
		f.ID = traceapi.FormID(f.Tenant, f.Form)
		all.Forms = append(all.Forms, *f)
	}
	return all
}

func addForm(sum, f *traceapi.QueryForm) {
	sum.Count = sum.Count + f.Count
	sum.Failed = sum.Failed + f.Failed
	sum.Blocked += f.Blocked
	sum.Cost.Add(f.Cost)
	if f.Last.After(sum.Last) {
		sum.Last = f.Last
	}
	if f.Longest > sum.Longest {
		sum.Longest = f.Longest
		sum.Range = f.Range
		sum.Text = f.Text
		sum.Caller = f.Caller
	}
}
