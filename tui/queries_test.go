package tui

import (
	"context"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/tui/screen"
)

// fakeQueries has running queries until they are cancelled.
type fakeQueries struct {
	fakeTraces
	mu      sync.Mutex
	running []traceapi.Query
	reasons []string
	// requests are the overrides that were asked for, and overrides those in force.
	requests  []traceapi.OverrideRequest
	overrides []traceapi.Override
}

func (f *fakeQueries) Overrides(context.Context) (*traceapi.OverrideList, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	hasExpired := func(o traceapi.Override) bool { return !o.Until.After(time.Now()) }
	return &traceapi.OverrideList{Overrides: slices.DeleteFunc(slices.Clone(f.overrides), hasExpired)}, nil
}

func (f *fakeQueries) Override(_ context.Context, req traceapi.OverrideRequest) (*traceapi.OverrideList, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	o := traceapi.Override{ID: req.Query, Tenant: req.Tenant, Reason: req.Reason,
		Until: time.Now().Add(time.Duration(req.Seconds) * time.Second)}
	for key, value := range req.Limits {
		o.ID = traceapi.LimitID(req.Tenant, key)
		o.Key = key
		o.Value = value
	}
	f.requests = append(f.requests, req)
	f.overrides = append(f.overrides, o)
	return &traceapi.OverrideList{Overrides: []traceapi.Override{o}}, nil
}

func (f *fakeQueries) Lift(_ context.Context, id, _ string) (*traceapi.OverrideList, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.overrides = slices.DeleteFunc(f.overrides, func(o traceapi.Override) bool { return o.ID == id })
	return new(traceapi.OverrideList), nil
}

func TestBlocksTheSelectedForm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source := scriptSource("traces")
		cluster := new(fakeQueries)
		source.about.Traces = cluster
		d := drive(source, Options{})
		defer d.end()
		d.press("Q", "O", "enter") // without a reason, the prompt stays
		d.expect(t, "Block this form of batch for 1h")
		d.press("tab", "x", "enter")
		d.wait(2 * time.Second)
		d.expect(t, "[blocked ")
		want := []traceapi.OverrideRequest{{Query: "old", Tenant: "batch", Reason: "x", Seconds: 60}}
		if !reflect.DeepEqual(cluster.requests, want) {
			t.Errorf("got the requests %+v, want %+v", cluster.requests, want)
		}
		d.press("O")
		d.expect(t, "Enter lifts this block of batch")
		d.press("enter")
		d.wait(2 * time.Second)
		if screen := d.plain(); strings.Contains(screen, "[blocked ") || len(cluster.overrides) > 0 {
			t.Errorf("the block is still there:\n%s", screen)
		}
	})
}

func TestLimitsATenant(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source := scriptSource("traces")
		cluster := new(fakeQueries)
		source.about.Traces = cluster
		d := drive(source, Options{})
		defer d.end()
		d.act(screen.LimitTenant{Tenant: "batch"})
		d.press("b", "tab", "5", "enter", "x", "enter")
		want := []traceapi.OverrideRequest{{Tenant: "batch", Reason: "x", Seconds: 3600,
			Limits: map[string]string{"ingestion.burst_size_bytes": "5"}}}
		if !reflect.DeepEqual(cluster.requests, want) {
			t.Fatalf("got the requests %+v, want %+v", cluster.requests, want)
		}
		d.act(screen.LimitTenant{Tenant: "batch", InForce: []string{cluster.overrides[0].ID}})
		d.press("enter", "enter")
		if len(cluster.overrides) > 0 {
			t.Errorf("an empty line has not lifted %+v", cluster.overrides)
		}
	})
}

func (f *fakeQueries) RunningQueries(_ context.Context, tenant string) (*traceapi.QueryList, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	isOther := func(q traceapi.Query) bool { return tenant != "" && q.Tenant != tenant }
	return &traceapi.QueryList{Queries: slices.DeleteFunc(slices.Clone(f.running), isOther)}, nil
}

func (*fakeQueries) RecentQueries(context.Context, string) (*traceapi.QueryFormList, error) {
	return &traceapi.QueryFormList{Since: time.Now().Add(-10 * time.Minute), Missing: []string{"frontend-1 is silent"},
		Forms: []traceapi.QueryForm{{ID: "old", Tenant: "batch", Form: "{ .old = ? }", Count: 120}}}, nil
}

func (f *fakeQueries) CancelQuery(_ context.Context, _, id, reason string) (*traceapi.Query, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.running = slices.DeleteFunc(f.running, func(q traceapi.Query) bool { return q.ID == id })
	f.reasons = append(f.reasons, reason)
	return &traceapi.Query{ID: id}, nil
}

func TestCancelsQueries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source := scriptSource("traces")
		cluster := &fakeQueries{running: []traceapi.Query{
			{ID: "q1", Tenant: "batch", Text: "{ .first }"},
			{ID: "q2", Tenant: "batch", Text: "{ .second }", Form: "{ .second }"},
			{ID: "q3", Tenant: "shop", Text: "{ .innocent }"}, {ID: "q4", Tenant: "batch", Text: "{ .fourth }"},
		}}
		source.about.Traces = cluster
		source.about.Tenant = "shop" // its tenant hides no query of another
		d := drive(source, Options{})
		defer d.end()
		d.press("Q")
		for _, size := range sizes {
			d.Update(tea.WindowSizeMsg{Width: size.w, Height: size.h})
			checkSize(t, d, size.w, size.h)
			for _, text := range []string{"{ .second }", "{ .old = ? }", "partial: frontend-1 is silent"} {
				d.expect(t, text)
			}
		}
		d.press("C", "esc", "j", "C")
		d.expect(t, "Enter cancels q2 of batch")
		d.press("x", "enter")
		d.expect(t, "cancelled 1 of 1")
		d.wait(2 * time.Second) // the list no longer has it
		d.expect(t, "the cancelled query from")
		action, _ := d.session.screens.queries.HandleKey("b")
		if rule, _ := action.(screen.Copy); !strings.Contains(rule.Text, "form: '{ .second }'") {
			t.Errorf("got %+v, want a rule for the cancelled query", action)
		}
		d.press("v", "T", "y", "enter")
		d.expect(t, "cancelled 2 of 2")
		d.wait(2 * time.Second)
		if screen := d.plain(); !strings.Contains(screen, ".innocent") || strings.Contains(screen, ".first") ||
			!slices.Equal(cluster.reasons, []string{"x", "y", "y"}) {
			t.Errorf("got the reasons %q and\n%s", cluster.reasons, screen)
		}
	})
}
