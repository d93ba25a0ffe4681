package tui

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/internal/testing/testsize"
	"github.com/ringctl/ringctl/internal/tracing/explore/exploretest"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
	"github.com/ringctl/ringctl/internal/tracing/tracetree/treetest"
)

// exploring returns a dashboard on tempod, without clocks or rings. In the tenant shop, one version of a service has
// been slow for half an hour, and another service has more errors. The tenant odd has hostile text.
func exploring(t *testing.T, theme, tenant string) *driver {
	server, end := exploretest.Start(t), treetest.Start.Truncate(time.Hour).Add(time.Hour)
	otlp, _, _ := exploretest.Traffic{Start: end.Add(-time.Hour), Length: time.Hour, Requests: 1500,
		Hit: func(_ *rand.Rand, r exploretest.Request, late bool) bool {
			if tenant == "odd" && r["resource.service.version"] == "1.2" {
				text := strings.ToValidUTF8(treetest.Hostile, "") // JSON cannot name other services
				r["resource.service.name"], r["span."+text] = text, text
				return late
			}
			return late && r["resource.service.version"] == "1.2"
		}}.Generate(1)
	server.Push(t, tenant, append(otlp, treetest.OTLP(treetest.ID(1), treetest.Checkout()...)...))
	api := server.Client(t, "")
	traces := &traceclient.Lazy{Open: func(context.Context) (*traceclient.Client, error) { return api, nil }}
	source := &fake{hold: true, about: About{Name: "prod", Traces: traces, Tenant: tenant}}
	ctx, cancel := context.WithCancel(context.Background())
	now := func() time.Time { return end.Add(-time.Second) }
	d := &driver{Model: New(ctx, Options{Source: source, Theme: theme, Now: now})}
	t.Cleanup(func() { cancel(); d.Close() })
	d.Update(tea.WindowSizeMsg{Width: 60, Height: 20})
	return d
}

// step presses keys, and waits for the requests of each.
func (d *driver) step(keys ...string) {
	for _, key := range keys {
		_, cmd := d.Update(keyMsg(key))
		d.finish(cmd)
	}
}

func (d *driver) finish(cmd tea.Cmd) {
	if cmd == nil {
		return
	}
	msg := cmd()
	if batch, ok := msg.(tea.BatchMsg); ok {
		for _, part := range batch {
			d.finish(part)
		}
		return
	}
	_, next := d.Update(msg)
	d.finish(next)
}

func (d *driver) expect(t *testing.T, want string) {
	t.Helper()
	if got := strings.Join(strings.Fields(d.plain()), " "); !strings.Contains(got, want) {
		t.Fatalf("got\n%s\nwant %s", d.plain(), want)
	}
}

// TestStepsToTheCause presses the first key that each screen offers, in the smallest window.
func TestStepsToTheCause(t *testing.T) {
	d, steps := exploring(t, "mono", "shop"), 1
	d.step("8")
	until := func(want string) {
		for !strings.Contains(d.plain(), want) {
			if steps++; steps > 5 {
				t.Fatalf("got after five steps\n%s\nwant %s", d.plain(), want)
			}
			key := d.session.screens.pane().Hints()[0].Key
			d.step(strings.Replace(key, "/", "enter", 1)) // someone who knows no TraceQL types no query
		}
	}
	until(`resource.service.version = "1.2"`)
	if steps != 2 {
		t.Errorf("got the cause after %d steps, want 2", steps)
	}
	until("critical path")
	d.step("enter")
	d.expect(t, "1.22s from 0")
}

func TestGoldenWayToTheCause(t *testing.T) {
	testsize.OnlyLong(t)
	for _, theme := range []string{"dark", "mono"} {
		d := exploring(t, theme, "shop")
		for _, screen := range []struct{ name, keys string }{
			{"services", "8"}, {"origins", "m"}, {"operations", "enter"},
			{"differences", "x"}, {"no-differences", "x"},
			{"completion", "/ { r e g i tab = tab"},
		} {
			d.step(strings.Fields(screen.keys)...)
			for _, size := range sizes {
				d.Update(tea.WindowSizeMsg{Width: size.w, Height: size.h})
				name := fmt.Sprintf("%s-%s-%d.txt", screen.name, theme, size.w)
				compare(t, filepath.Join("testdata", "golden", name), legend(d.View().Content))
			}
		}
	}
}

func TestCompletionInsideAQuery(t *testing.T) {
	testsize.OnlyLong(t)
	d := exploring(t, "mono", "shop")
	d.step(strings.Fields(`8 / { } left n a m e = " c a r tab`)...)
	if got, want := d.prompt.query.Value(), `{name="GET /cart"}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	d.step("enter", "x")
	d.expect(t, "1,500 matching spans, 6 others")
	d.step("d", "d", "d", "d")
	d.expect(t, "125 matching spans, 0 others")
	d.step("esc")
	d.expect(t, "last 5m")
}

func TestFollowing(t *testing.T) {
	d := exploring(t, "mono", "shop")
	d.step("8", "8")
	_, first := d.Update(keyMsg("f"))
	_, second := d.Update(first())
	d.expect(t, "following, the last 1,000 traces")
	d.step("f")
	if _, third := d.Update(second()); third != nil {
		t.Error("got a further search after following has ended, want none")
	}
	d.expect(t, "100 traces until")
}

// TestExploringAnyKeys presses random keys on hostile text. Nothing may control the terminal or leave the window.
func TestExploringAnyKeys(t *testing.T) {
	testsize.OnlyLong(t)
	d, r := exploring(t, "mono", "odd"), rand.New(rand.NewPCG(1, 1))
	d.step("8", "enter")
	d.expect(t, `Operations of \x1b[2J`)
	d.expect(t, "GET /cart")
	keys := strings.Fields("8 8 m > < n . j G x x enter enter v esc esc d / { tab")
	for range 150 {
		size := sizes[r.IntN(len(sizes))]
		d.Update(tea.WindowSizeMsg{Width: size.w, Height: size.h})
		d.step(keys[r.IntN(len(keys))])
		checkSize(t, d, size.w, size.h)
		if text := sgr.ReplaceAllString(d.View().Content, ""); strings.ContainsAny(text, "\x1b\a\r\t\x00\u009b\u202e") {
			t.Fatalf("got %q, want no control characters", text)
		}
	}
}

// silentTraces never responds to a query.
type silentTraces struct{ fakeTraces }

func (*silentTraces) Query(ctx context.Context, _, _ string, _ url.Values) ([]byte, string, error) {
	<-ctx.Done()
	return nil, "", ctx.Err()
}

func TestExploringDoesNotWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source := scriptSource("traces")
		source.about.Traces = &silentTraces{}
		d := drive(source, Options{})
		defer d.end()
		d.press("8", "x", "enter", "d")
		d.expect(t, "querying")
		d.press("/", "{", "s", "tab", "ctrl+u", "enter")
		d.expect(t, "3 traces until")
	})
}
