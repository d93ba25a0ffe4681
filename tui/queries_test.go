package tui

import (
	"context"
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
}

func (f *fakeQueries) RunningQueries(_ context.Context, tenant string) (*traceapi.QueryList, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	isOther := func(q traceapi.Query) bool { return tenant != "" && q.Tenant != tenant }
	return &traceapi.QueryList{Queries: slices.DeleteFunc(slices.Clone(f.running), isOther)}, nil
}

func (*fakeQueries) RecentQueries(context.Context, string) (*traceapi.QueryFormList, error) {
	return &traceapi.QueryFormList{Since: time.Now().Add(-10 * time.Minute), Missing: []string{"frontend-1 is silent"},
		Forms: []traceapi.QueryForm{{Tenant: "batch", Form: "{ .old = ? }", Count: 120}}}, nil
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
