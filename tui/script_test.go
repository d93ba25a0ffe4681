package tui

import (
	"context"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/testing/script"
	"github.com/ringctl/ringctl/tui/screen"
)

// TestScripts runs the scripts in testdata. These are their commands:
//
//	source NAME              start a dashboard, see scriptSource
//	keys j enter D           press keys
//	type yes                 type a text
//	paste yes                paste a text
//	wait 30s                 let time pass
//	size 80 24               resize the window
//	line TEXT                print the lines that contain TEXT
//	screen                   print the screen
//	changes                  print the planned and applied changes
//	state                    print the screen, the filter, and whether it has quit
func TestScripts(t *testing.T) {
	script.RunInside(t, "testdata/*.txt", func(t *testing.T, play func(func([]string) string)) {
		synctest.Test(t, func(t *testing.T) {
			var d *driver
			play(func(args []string) string {
				if args[0] == "source" {
					if d != nil {
						d.end()
					}
					d = drive(scriptSource(args[1]), Options{Theme: "mono", Contexts: func() []string { return []string{"dev", "prod"} }, Connect: scriptContext})
					d.wait(2 * time.Second)
					return ""
				}
				return strings.Join(d.command(args[0], args[1:]), "\n")
			})
			d.end()
		})
	})
}

// scriptContext connects to the context prod; others cannot be reached.
func scriptContext(_ context.Context, name string) (Source, error) {
	if name != "prod" {
		return nil, errOutOfReach
	}
	f := scriptSource("calm")
	f.about = About{Name: name}
	return f, nil
}

func scriptSource(name string) *fake {
	f := eventful(time.Now())
	switch name {
	case "calm":
		s := calm().at(time.Now())
		return &fake{shots: []*model.Snapshot{s.snapshot()}, all: s.views(), hold: true}
	case "traces":
		f.about = About{Name: "demo", Traces: &fakeTraces{}, Tenant: "shop"}
	case "demo":
		f.about = About{Name: "demo", Nodes: fakeNodes{}, Flags: []string{"--seeds", "127.0.0.1:1"}}
	case "readonly":
		f.about = About{Name: "prod", ReadOnly: "the context says so"}
	case "unreachable":
		f.fail = errOutOfReach
	case "refused":
		f.plan = func(c screen.Change) (*client.Plan, error) {
			p := samplePlan(c)
			p.Checks = append(p.Checks, client.Check{Name: "alive", Level: client.Refuse, Text: "it sent a heartbeat 3s ago"})
			return p, nil
		}
	case "unplanned":
		f.plan = func(screen.Change) (*client.Plan, error) { return nil, errOutOfReach }
	case "many":
		f.plan = func(c screen.Change) (*client.Plan, error) {
			p := samplePlan(c)
			for i := range 30 {
				p.Checks = append(p.Checks, client.Check{Name: "owner", Level: client.Pass, Text: fmt.Sprintf("partition %d keeps an owner", i)})
			}
			return p, nil
		}
	case "recorded":
		f.about, f.hold = About{Name: "friday.jsonl", Recorded: true, ReadOnly: "it is a recording"}, false
	}
	return f
}

// command runs a command of a script and returns its output.
func (d *driver) command(name string, args []string) []string {
	rest := strings.Join(args, " ")
	switch name {
	case "keys":
		d.press(args...)
	case "type":
		d.text(rest)
	case "paste":
		_, cmd := d.Update(tea.PasteMsg{Content: rest})
		d.run(cmd)
		d.settle()
	case "wait":
		t, _ := time.ParseDuration(rest)
		d.wait(t)
	case "size":
		w, _ := strconv.Atoi(args[0])
		h, _ := strconv.Atoi(args[1])
		d.Update(tea.WindowSizeMsg{Width: w, Height: h})
	case "line":
		var found []string
		for _, l := range strings.Split(d.plain(), "\n") {
			if strings.Contains(l, rest) {
				found = append(found, l)
			}
		}
		if found == nil {
			found = []string{"(no such line)"}
		}
		return found
	case "screen":
		return strings.Split(d.plain(), "\n")
	case "changes":
		return d.changesMade()
	case "state":
		return []string{fmt.Sprintf("screen %s, filter %q, dialog %v, quit %v, copied %q", d.session.screens.current, d.session.screens.pane().Filter(), d.session.changes.dialog != nil, d.quit, d.copied)}
	default:
		return []string{"unknown command"}
	}
	return nil
}

func (d *driver) changesMade() []string {
	d.src.mu.Lock()
	defer d.src.mu.Unlock()
	var out []string
	for _, c := range d.src.planned {
		text := fmt.Sprintf("planned %s %s %v", c.Action, c.Ring, c.IDs)
		if c.Action == client.Drain {
			text += fmt.Sprintf(", window %s, asking %v", c.Window, c.Ask)
		}
		out = append(out, text)
	}
	for _, p := range d.src.applied {
		out = append(out, fmt.Sprintf("applied %s, %d steps", p.Action, len(p.Steps)))
	}
	if out == nil {
		return []string{"none"}
	}
	return out
}

func typeName(msg tea.Msg) string { return reflect.TypeOf(msg).Name() }

func clip(msg tea.Msg) string {
	text := fmt.Sprint(msg)
	if i := strings.IndexByte(text, '\n'); i >= 0 {
		text = text[:i] + " ..."
	}
	return text
}

// checkSize fails when a screen is larger than its window.
func checkSize(t *testing.T, d *driver, w, h int) {
	t.Helper()
	lines := strings.Split(d.View().Content, "\n")
	if len(lines) > max(h, 1) {
		t.Fatalf("%s at %d by %d draws %d lines", d.session.screens.current, w, h, len(lines))
	}
	for i, l := range lines {
		if got := ansi.StringWidth(l); got > w {
			t.Fatalf("%s at %d by %d: line %d is %d wide: %q", d.session.screens.current, w, h, i, got, ansi.Strip(l))
		}
	}
}
