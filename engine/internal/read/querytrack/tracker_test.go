package querytrack

import (
	"context"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

var everyone = Scope{All: true}

func start(ctx context.Context, t *Tracker, tenant, form string) (context.Context, *Query) {
	ctx, q := Begin(ctx)
	t.Start(q, Description{Tenant: tenant, Kind: "search", Text: form + " with values", Form: form})
	return ctx, q
}

// finish runs a query with one job. Time is virtual.
func finish(ctx context.Context, t *Tracker, tenant, form string, took time.Duration) {
	_, q := start(ctx, t, tenant, form)
	q.StartJob()
	time.Sleep(took)
	q.EndJob(10, 100)
	t.End(q, false)
}

func TestCostIncludesRunningJobs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var tracker Tracker
		start(t.Context(), &tracker, "a", "cheap")
		_, q := start(t.Context(), &tracker, "a", "costly")
		time.Sleep(time.Second)
		q.StartJob()
		q.StartJob()
		time.Sleep(2 * time.Second)
		q.EndJob(7, 70)
		time.Sleep(3 * time.Second)
		got, want := tracker.Running(everyone).Queries[0], traceapi.QueryCost{JobTime: 2 + 5, Spans: 7, Bytes: 70}
		if got.Form != "costly" || got.Cost != want || got.Age != 6 || got.JobsDone != 1 || got.Jobs != 2 {
			t.Errorf("got %+v first, want the costly query after 6 s with 1 of 2 jobs and %+v", got, want)
		}
	})
}

func TestScopeHidesOtherTenants(t *testing.T) {
	var tracker Tracker
	for _, tenant := range []string{"b", "a|b"} {
		finish(t.Context(), &tracker, tenant, "secret", 0)
		ctx, q := start(t.Context(), &tracker, tenant, "secret")
		for _, s := range []Scope{{}, {Tenants: []string{"a"}}} {
			if len(tracker.Running(s).Queries)+len(tracker.Recent(s).Forms) > 0 ||
				tracker.Cancel(s, q.ID(), "") != nil || ctx.Err() != nil {
				t.Errorf("the scope %v reaches a query of %s", s, tenant)
			}
		}
		if tracker.Cancel(Scope{Tenants: []string{"a", "b"}}, q.ID(), "") == nil || ctx.Err() == nil {
			t.Errorf("a scope with both tenants cannot cancel a query of %s", tenant)
		}
	}
}

func TestFrequentQueryOutranksSlowOneUntilBothExpire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var one, other Tracker
		finish(t.Context(), &one, "a", "slow", 90*time.Second)
		for range 50 {
			finish(t.Context(), &one, "a", "frequent", time.Second)
			finish(t.Context(), &other, "a", "frequent", time.Second)
			time.Sleep(8 * time.Second)
		}
		forms := JoinRecent(one.Recent(everyone), other.Recent(everyone)).Forms
		if len(forms) != 2 || forms[0].Form != "frequent" || forms[0].Count != 100 || forms[0].Cost.JobTime != 100 {
			t.Errorf("got %+v, want 100 frequent queries before the slow one", forms)
		}
		time.Sleep(periods * periodLength)
		if forms := one.Recent(everyone).Forms; len(forms) > 0 {
			t.Errorf("got %+v after 15 minutes, want nothing", forms)
		}
	})
}

func TestManyFormsStayBoundedAndKeepTheExpensiveOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var tracker Tracker
		for i := range 10 * maxForms {
			finish(t.Context(), &tracker, "a", strconv.Itoa(i), time.Millisecond)
			if i == 3*maxForms {
				finish(t.Context(), &tracker, "b", Cut(strings.Repeat("é", 1<<16)), time.Second)
			}
		}
		list := tracker.Recent(everyone)
		first := list.Forms[0]
		if len(list.Forms) > maxForms || !list.Truncated || first.Tenant != "b" || len(first.Text) > maxText+3 {
			t.Errorf("got %d forms, truncated %t, and first tenant %s with %d bytes", len(list.Forms), list.Truncated,
				first.Tenant, len(first.Text))
		}
		if len(tracker.running) > 0 {
			t.Errorf("%d finished queries are still kept", len(tracker.running))
		}
	})
}

func TestFindsAListedQueryAfterItsEnd(t *testing.T) {
	var tracker Tracker
	_, q := start(t.Context(), &tracker, "a", "slow")
	listed := tracker.Running(everyone).Queries[0]
	for _, end := range []func(){func() {}, func() { tracker.End(q, true) }} {
		end()
		for _, id := range []string{listed.ID, listed.FormID} {
			if got := tracker.Find(id); got == nil || got.ID != listed.FormID || got.Form != "slow" {
				t.Errorf("%s: got %+v, want the form of the query", id, got)
			}
		}
	}
	if got := tracker.Find(traceapi.FormID("b", "slow")); got != nil {
		t.Errorf("got %+v for the form of another tenant", got)
	}
}

func TestBlockedAttemptsSinceTheStartAreNoFailures(t *testing.T) {
	tracker := Tracker{Started: time.Now()}
	_, q := start(t.Context(), &tracker, "a", "slow")
	q.MarkBlocked()
	tracker.End(q, true)
	list := JoinRecent(tracker.Recent(everyone), tracker.Recent(everyone))
	if f := list.Forms[0]; f.Count != 2 || f.Blocked != 2 || f.Failed != 0 || !list.Since.Equal(tracker.Started) {
		t.Errorf("got %+v, want two blocked attempts since %s", list, tracker.Started)
	}
}
