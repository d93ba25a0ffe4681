package main

import (
	"context"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/internal/testing/terminal"
)

// programs returns both binaries for tests that use a real terminal.
func programs(t testing.TB) (ringctl, tempod string) {
	t.Helper()
	if os.Getenv("RINGCTL_TEST_TMUX") == "" {
		t.Skip("set RINGCTL_TEST_TMUX=1; requires tmux and some minutes")
	}
	return program(t, "ringctl"), program(t, "tempod")
}

// user operates a terminal. Its methods fail the test if the screen is not as expected.
type user struct {
	t testing.TB
	*terminal.Terminal
}

func openTerminal(t testing.TB, c terminal.Config) *user {
	t.Helper()
	term, err := terminal.Open(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	u := &user{t, term}
	t.Cleanup(func() { u.Close() })
	return u
}

// press presses keys and waits until the screen contains all texts.
func (u *user) press(keys []string, texts ...string) string {
	u.t.Helper()
	if err := u.Keys(u.t.Context(), keys...); err != nil {
		u.t.Fatal(err)
	}
	return u.see(texts...)
}

// see waits until the screen contains all texts.
func (u *user) see(texts ...string) string {
	u.t.Helper()
	screen, err := u.Wait(u.t.Context(), func(screen string) bool {
		for _, want := range texts {
			if !strings.Contains(singleSpaced(screen), want) {
				return false
			}
		}
		return true
	})
	if err != nil {
		u.t.Fatalf("waiting for %q: %v", texts, err)
	}
	return screen
}

// singleSpaced returns a screen with single spaces between words.
func singleSpaced(screen string) string { return strings.Join(strings.Fields(screen), " ") }

// confirm opens the dialog of a change, and confirms it with phrase, or only with Enter. It tries again while the checks
// refuse the change.
func (u *user) confirm(key, phrase string) {
	u.t.Helper()
	prompt := "Enter to confirm"
	if phrase != "" {
		prompt = "Type " + phrase + " to continue"
	}
	u.openDialog(key, prompt, "")
	if phrase != "" {
		u.press([]string{"n", "o", "Enter"}, "> no", prompt) // a wrong phrase does nothing
		u.press([]string{"C-u"})
		if err := u.Type(u.t.Context(), phrase); err != nil {
			u.t.Fatal(err)
		}
		u.see("> " + phrase)
	}
	u.press([]string{"Enter"}, "✓ done", "agree", "esc close")
	u.closeDialog()
}

// openDialog presses a key, and waits for the prompt of its dialog. While the checks refuse the change for a reason
// that will pass, it opens the dialog again. Any other refusal fails the test; the empty reason stands for all.
func (u *user) openDialog(key, prompt, passingReason string) {
	u.t.Helper()
	for {
		if err := u.Keys(u.t.Context(), key); err != nil {
			u.t.Fatal(err)
		}
		screen, err := u.Wait(u.t.Context(), func(s string) bool {
			return strings.Contains(s, prompt) || strings.Contains(s, "esc close") && !strings.Contains(s, "Running the checks")
		})
		if err != nil {
			u.t.Fatal(err)
		}
		if strings.Contains(screen, prompt) {
			return
		}
		if !strings.Contains(singleSpaced(strings.ReplaceAll(screen, "│", " ")), passingReason) {
			u.t.Fatalf("got a refusal, want %q or the reason %q:\n%s", prompt, passingReason, screen)
		}
		u.t.Logf("the checks refuse the change for now:\n%s", screen)
		u.closeDialog()
	}
}

// closeDialog presses Escape and waits until the dialog is gone. A key that arrives before would be read as part of the escape.
func (u *user) closeDialog() {
	u.t.Helper()
	u.press([]string{"Escape"})
	if _, err := u.Wait(u.t.Context(), func(s string) bool { return !strings.Contains(s, "esc close") }); err != nil {
		u.t.Fatal(err)
	}
}

// waitRemoved waits until tmp is empty and no process of the programs is running.
func waitRemoved(t testing.TB, tmp string, programs ...string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for {
		left, err := os.ReadDir(tmp)
		if err != nil {
			t.Fatal(err)
		}
		var running []terminal.Process
		for _, p := range programs {
			found, err := terminal.Processes(context.WithoutCancel(ctx), p)
			if err != nil {
				t.Fatal(err)
			}
			running = append(running, found...)
		}
		if len(left) == 0 && len(running) == 0 {
			return
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			t.Fatalf("left behind: %v, processes %v", left, running)
		}
	}
}

// TestDemoInTerminal kills an ingester of the demo, forgets it and deactivates a partition in the dashboard.
func TestDemoInTerminal(t *testing.T) {
	ringctl, tempod := programs(t)
	tmp := t.TempDir()
	u := openTerminal(t, terminal.Config{Env: []string{"TMPDIR=" + tmp}, Args: []string{ringctl, "demo"}})
	u.see(demoWorks, "ingester 9/9", "livestore-partitions 6/6 owners", "all 19 views agree")
	members, err := terminal.Processes(t.Context(), tempod)
	if err != nil {
		t.Fatal(err)
	}
	i := slices.IndexFunc(members, func(p terminal.Process) bool { return p.After("--instance.id") == "ingester-b-1" })
	if i < 0 {
		t.Fatalf("no process for ingester-b-1 in %v", members)
	}
	if victim, err := os.FindProcess(members[i].PID); err != nil || victim.Kill() != nil {
		t.Fatalf("kill %v: %v", members[i], err)
	}
	u.see("▲ WARNING ingester", "ingester-b-1 is down; writes and queries work")
	u.press([]string{"2", "j", "j", "j", "j"}, "▸✗ ingester-b-1 b ACTIVE ✗ unhealthy")
	u.confirm("X", "yes")
	u.see("8 instances, timeout")
	isGone := func(screen string) bool { return !strings.Contains(screen, "ingester-b-1") }
	if _, err := u.Wait(t.Context(), isGone); err != nil { // the terminal may have drawn only the top of the frame
		t.Fatal(err)
	}
	u.press([]string{"4"}, "✓ AGREED", "ingester ✓ all 18 members")
	u.press([]string{"3", "j"}, "▸ 1 ACTIVE")
	u.confirm("I", "")
	u.press(nil, "▸ 1 INACTIVE", "0 ACTIVE", "queries need its owners until", "✓ deactivate")
	u.press([]string{"4"}, "✓ AGREED", "livestore-partitions ✓ all 18 members")
	u.press([]string{"6"}, "forget ingester-b-1: done, all 18 members agree", "ACTIVE → INACTIVE")
	u.press([]string{"q"})
	if code, err := u.WaitEnd(t.Context()); err != nil || code != 0 {
		t.Errorf("exit code %d, %v", code, err)
	}
	waitRemoved(t, tmp, ringctl, tempod)
}

// TestClosedTerminalEndsDemo checks that a closed terminal ends the demo.
func TestClosedTerminalEndsDemo(t *testing.T) {
	ringctl, tempod := programs(t)
	tmp := t.TempDir()
	u := openTerminal(t, terminal.Config{Env: []string{"TMPDIR=" + tmp}, Args: []string{ringctl, "demo"}})
	u.see(demoWorks)
	if err := u.Close(); err != nil {
		t.Fatal(err)
	}
	waitRemoved(t, tmp, ringctl, tempod)
}

// TestClosedTerminalLeavesCluster checks that a dashboard that has joined a cluster leaves it if its terminal is closed.
func TestClosedTerminalLeavesCluster(t *testing.T) {
	ringctl, _ := programs(t)
	cluster, err := clienttest.Start(t.Context(), clienttest.Config{Live: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { cluster.Close() })
	if err := cluster.Put("collectors/ring", clienttest.Ring("ingester", 3, 16, time.Now(), "a", "b", "c")); err != nil {
		t.Fatal(err)
	}
	u := openTerminal(t, terminal.Config{Args: []string{ringctl, "--seeds", strings.Join(cluster.Seeds(), ","), "top", "--join", "--advertise", "127.0.0.1:0"}})
	u.see("joined as", "live", "3 gossip nodes")
	if err := u.Close(); err != nil {
		t.Fatal(err)
	}
	waitRemoved(t, t.TempDir(), ringctl)
	c, err := client.New(client.Config{Seeds: cluster.Seeds()})
	if err != nil {
		t.Fatal(err)
	}
	eventually(t, "the dashboard has left for all members", func() string {
		views, err := c.Views(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		state := "left"
		for _, v := range views {
			for _, m := range v.Nodes {
				switch {
				case !strings.HasPrefix(m.Name, "ringctl-") || m.State == "left":
				case m.State == "alive":
					state = v.From + " still sees the dashboard"
				default:
					t.Fatalf("%s sees the dashboard as %s", v.From, m.State)
				}
			}
		}
		return state
	}, equals("left"))
}

// TestDemoKeysInTerminal causes failures with the keys of the demo and repairs them, adds nodes, and opens a trace.
func TestDemoKeysInTerminal(t *testing.T) {
	ringctl, tempod := programs(t)
	tmp := t.TempDir()
	u := openTerminal(t, terminal.Config{Env: []string{"TMPDIR=" + tmp}, Args: []string{ringctl, "demo"}, Width: 80, Height: 24})
	u.see(demoWorks, "Try: 2")
	// This comes first, because results are partial while new ingesters copy spans.
	u.press([]string{"8"}, "in payment takes")
	u.press([]string{"x"}, `resource.service.version = "2.4.0"`)
	u.press([]string{"2", "K"}, "▸✗ ingester-a-0 a ACTIVE ✗ unhealthy", "R restarts it", "✗ 1 instance not healthy",
		"67 % of keys have three healthy copies, 33 % have two")
	u.press([]string{"R"}, "▸ ingester-a-0 a ACTIVE ✓ healthy", "✓ OK")
	u.press([]string{"j", "P"}, "ingester-a-1", "▲ WARNING")
	u.press([]string{"P"}, "▸ ingester-a-1 a ACTIVE ✓ healthy", "✓ OK")
	u.press([]string{"+"}, "ingester-a-3 a ACTIVE ✓ healthy")
	// The dashboard shows the new ingester as healthy until it has probed it, but a drain needs it to have caught up.
	u.openDialog("D", "Enter to confirm", "ingester-a-3 (")
	u.see("drain ingester-a-1")
	u.press([]string{"Enter"}, "✓ read-only")
	u.see("✓ done", "esc close")
	u.press([]string{"Escape"}, "enter details", "drained")
	u.press([]string{"G", "Z"}, "13 instances")
	u.press([]string{"G"}, "ingester-d-0 d ACTIVE")
	u.press([]string{"8"}, "m map, origin")
	u.press([]string{"8"}, "gateway HTTP GET /")
	u.press([]string{"Enter"}, "critical path", "gateway HTTP GET /")
	u.press([]string{"o"}, "ingester ring", "tenant replicated")
	u.press([]string{"q"})
	if code, err := u.WaitEnd(t.Context()); err != nil || code != 0 {
		t.Errorf("exit code %d, %v", code, err)
	}
	waitRemoved(t, tmp, ringctl, tempod)
}

// demoWorks starts the headline of a healthy demo.
const demoWorks = "✓ OK writes and queries work"
