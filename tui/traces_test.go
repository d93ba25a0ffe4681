package tui

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
	"github.com/ringctl/ringctl/internal/tracing/tracetree/treetest"
)

// fakeTraces has five traces, three on the first page. Words in a query select other responses.
type fakeTraces struct{}

func (*fakeTraces) Search(_ context.Context, tenant string, s traceclient.Search) (*traceclient.Results, error) {
	r := &traceclient.Results{End: s.End, More: s.Cursor == ""}
	ids := []uint64{4, 5}
	if r.More {
		ids, r.NextCursor = []uint64{1, 2, 3}, "next"
	}
	name := strings.TrimSpace("POST /checkout " + s.Order)
	switch {
	case tenant != "shop":
		return nil, &model.Error{Code: model.CodeUsage, Err: &traceclient.StatusError{Status: 401, Message: "no org id"}}
	case strings.Contains(s.Query, "wrong"):
		return nil, model.Fail(model.CodeUsage, "", "", "unknown identifier\n%s\n  ^", s.Query)
	case strings.Contains(s.Query, "partial") && r.More:
		r.Partial, r.Missing = true, "block 7"
	case strings.Contains(s.Query, "slow"): // ignores that it is canceled
		time.Sleep(5 * time.Second)
		name = "late"
	}
	for _, n := range ids {
		r.Traces = append(r.Traces, traceclient.Summary{ID: treetest.ID(n).String(), Service: "frontend", Name: name,
			Start: treetest.Start, Duration: traceclient.Millis(240 * n), Spans: 6, Errors: int(n % 2)})
	}
	return r, nil
}

// Get returns a small trace for 1, a partial one for 2, hostile text for 3, a chain of calls for 4, and a large trace for 5.
func (*fakeTraces) Get(_ context.Context, _ string, id trace.ID) (*tracetree.Trace, error) {
	spans, h := treetest.Checkout(), treetest.Hostile
	switch id[15] {
	case 1, 2:
	case 3:
		for i := range spans {
			spans[i].Service, spans[i].Name, spans[i].Error = h, strings.Repeat("注文😀", i*5)+h, h
			spans[i].Attributes = []string{h, strings.Repeat(h, 1000), strings.Repeat("長", 200), "\t"}
		}
	case 4:
		for n := range uint64(500) {
			spans = append(spans, treetest.Span{ID: n + 7, Parent: n + 6, Service: "payment", Name: fmt.Sprint("retry ", n),
				From: 100 * time.Millisecond, To: 220 * time.Millisecond})
		}
	case 5:
		spans = treetest.Random(rand.New(rand.NewPCG(1, 1)), 10_000)
	default:
		return nil, model.Fail(model.CodeNotFound, "trace "+id.String(), "check the tenant", "not found")
	}
	t, err := tracetree.New(id, treetest.OTLP(id, spans...))
	if id[15] == 2 {
		t.Partial, t.Missing = true, "recent spans of zone b"
	}
	return t, err
}

var errOnlySearches = errors.New("this source only searches")

func (*fakeTraces) Query(context.Context, string, string, url.Values) ([]byte, string, error) {
	return nil, "", errOnlySearches
}

func (*fakeTraces) ReadOTLP(context.Context, string, trace.ID, url.Values) ([]byte, string, error) {
	return nil, "", errOnlySearches
}

// TestTracesAnyKeys presses random keys on hostile and deep traces. Nothing may control the terminal or leave the window.
func TestTracesAnyKeys(t *testing.T) {
	keys := strings.Fields("j j k G g pgdown space h l - + e E c f a enter enter o esc / x 注")
	synctest.Test(t, func(t *testing.T) {
		d := drive(scriptSource("traces"), Options{})
		defer d.end()
		for seed := range uint64(20) {
			r := rand.New(rand.NewPCG(seed, 2))
			d.run(d.session.openTrace(treetest.ID(3 + seed%2)))
			d.settle()
			for range 25 {
				size := sizes[r.IntN(len(sizes))]
				d.Update(tea.WindowSizeMsg{Width: size.w, Height: size.h})
				d.press(keys[r.IntN(len(keys))])
				checkSize(t, d, size.w, size.h)
				if text := sgr.ReplaceAllString(d.View().Content, ""); strings.ContainsAny(text, "\x1b\a\r\t\x00\u009b\u202e") {
					t.Fatalf("seed %d: got %q, want no control characters", seed, text)
				}
			}
			d.press("esc")
		}
	})
}

// BenchmarkWaterfall presses a key and draws, in a trace of 10,000 spans and a window of 200 by 60.
func BenchmarkWaterfall(b *testing.B) {
	for _, c := range []struct{ name, keys string }{
		{"move", "j j k"}, {"page", "pgdown G g"}, {"fold", "space"}, {"fold-all", "- ="}, {"next-error", "e"},
		{"critical-path", "c"}, {"zoom", "j *"}, {"filter", "/ c a r d esc"},
	} {
		b.Run(c.name, func(b *testing.B) {
			m, keys := still(b), strings.Fields(c.keys)
			m.session.about.Traces = &fakeTraces{}
			m.Update(tea.WindowSizeMsg{Width: 200, Height: 60})
			m.Update(m.session.openTrace(treetest.ID(5))())
			if !strings.Contains(m.View().Content, "10,000 spans") {
				b.Fatal("the trace is not shown")
			}
			for i := 0; b.Loop(); i++ {
				m.Update(keyMsg(keys[i%len(keys)]))
				m.View()
			}
		})
	}
}
