//go:build unix

package main

import (
	"context"
	"errors"
	"fmt"
	"syscall"

	"github.com/ringctl/ringctl/internal/testing/terminal"
)

// all creates all pictures.
func (s *studio) all(ctx context.Context) error {
	for _, part := range []func(context.Context) error{s.trouble, s.forget, s.traces, s.sizes, s.partitions, s.themes} {
		if err := part(ctx); err != nil {
			return err
		}
	}
	return nil
}

// trouble shows an unhealthy instance on every screen.
func (s *studio) trouble(ctx context.Context) error {
	kill := func(ctx context.Context) error { return s.signal(ctx, "ingester-b-1", syscall.SIGKILL) }
	return s.record(ctx, []step{
		{await: []string{"writes and queries work", "ingester 9/9", "all 19 views agree"}, story: true},
		{do: kill, await: []string{"▸ ▲ WARNING ingester", "18 gossip nodes"}, name: "overview",
			title: "Overview: one ingester does not answer", story: true},
		{keys: []string{"2", "j", "j", "j", "j"}, await: []string{"▸✗ ingester-b-1", "─ ingester-b-1 ─"},
			name: "ring", title: "Ring: one track for each copy", story: true},
		{keys: []string{"o"}, await: []string{"0 at the top"}, name: "ring-tokens", title: "Ring in token order"},
		{keys: []string{"o", "Enter"}, await: []string{"UNHEALTHY ingester-b-1", "unhealthy 18 members"}, name: "instance", title: "Details of an instance, as seen by all members"},
		{keys: []string{"i"}, await: []string{"[✗] ingester-b-1"}},
		{keys: []string{"g", "Space"}, await: []string{"2 of 9 stopped"}, name: "whatif", title: "What-if: stop two ingesters in different zones", story: true},
		{keys: []string{"4"}, await: []string{"AGREED"}, name: "views", title: "Views: differences between members"},
		{keys: []string{"5"}, await: []string{"in 18 views", "ingester-b-1"}, name: "doctor", title: "Doctor: problems and how to fix them", story: true},
		{keys: []string{"?"}, await: []string{"All screens"}, name: "help", title: "Help"},
		{keys: []string{"Escape", ":"}, await: []string{"1 Overview"}},
		{typed: "forget ing", keys: []string{"Tab", "Tab"}, await: []string{":forget ingester-"}, name: "command", title: "Command line with completion"},
		{keys: []string{"Escape"}, await: []string{"? help"}}, // keys that follow an escape at once are part of it
	})
}

// forget removes the instance while another one is slow.
func (s *studio) forget(ctx context.Context) error {
	freeze := func(ctx context.Context) error { return s.signal(ctx, "querier", syscall.SIGSTOP) }
	thaw := func(ctx context.Context) error { return s.signal(ctx, "querier", syscall.SIGCONT) }
	return s.record(ctx, []step{
		{keys: []string{"2", "X"}, await: []string{"Type yes to continue"}, name: "forget",
			title: "Forget an instance: checks and confirmation", story: true},
		{do: freeze, typed: "yes", keys: []string{"Enter"}, await: []string{"of 18"}, name: "progress", title: "Forget: one member has not confirmed yet"},
		{do: thaw, await: []string{"done", "agree"}, name: "forgotten", title: "Forget: all members agree", story: true},
		{keys: []string{"Escape"}, await: []string{"8 instances, timeout"}},
		{keys: []string{"1"}, await: []string{"ingester 8/8"}, story: true},
	})
}

// traces finds the cause of the slow service, then searches for a failed checkout and opens it.
func (s *studio) traces(ctx context.Context) error {
	const query = `{ status = error } && { name = "charge card" }`
	return s.record(ctx, []step{
		{keys: []string{"8"}, await: []string{"in payment takes"}},
		{keys: []string{"x"}, await: []string{"of the slow spans"}},
		{keys: []string{"/"}, await: []string{"TraceQL or ID"}},
		{typed: query, keys: []string{"Enter", "s"}, await: []string{query, "slowest first", "traces until"}, name: "traces", title: "Traces: a query and its results"},
		{keys: []string{"Enter"}, await: []string{"critical path", "charge card"}},
		{keys: []string{"e"}, await: []string{"✗ error upstream"}, name: "trace", title: "A trace: errors, critical path and attributes"},
	})
}

// sizes writes the animated picture, and shows a screen in three sizes.
func (s *studio) sizes(ctx context.Context) error {
	if err := s.write("story", animation(s.paper, s.story, "An ingester fails and is removed safely")); err != nil {
		return err
	}
	for _, size := range []struct{ w, h int }{{60, 20}, {80, 24}, {160, 50}} {
		name := fmt.Sprintf("ring-%dx%d", size.w, size.h)
		if err := s.second(ctx, terminal.Config{Width: size.w, Height: size.h}, name, fmt.Sprintf("Ring in a window of %d by %d", size.w, size.h)); err != nil {
			return err
		}
	}
	return nil
}

// partitions deactivates a partition and starts to drain it.
func (s *studio) partitions(ctx context.Context) error {
	return s.record(ctx, []step{
		{keys: []string{"3", "j", "I"}, await: []string{"Enter to confirm"}},
		{keys: []string{"Enter"}, await: []string{"done", "agree"}},
		{keys: []string{"Escape"}, await: []string{"1 INACTIVE", "100%", "✓ deactivate"}, name: "partitions",
			title: "Partitions: states, owners and next steps"},
		{keys: []string{"D"}, await: []string{"Type drain 1 to continue"}},
		{typed: "drain 1", keys: []string{"Enter"}, await: []string{"✓ deactivate", "may need its owners for another"},
			name: "drain", title: "Drain: progress of a scale-down"},
		{keys: []string{"C"}, await: []string{"stopped"}},
		{keys: []string{"Escape"}, await: []string{"1 INACTIVE"}},
		{keys: []string{"6"}, await: []string{"→ INACTIVE"}, name: "events", title: "Events"},
	})
}

// themes shows two screens in other themes.
func (s *studio) themes(ctx context.Context) error {
	if err := s.record(ctx, []step{{keys: []string{"1", "t"}, await: []string{"theme light"}}}); err != nil {
		return err
	}
	s.paper = &light
	if err := s.record(ctx, []step{
		{await: []string{"Processes"}, name: "overview-light", title: "Overview on a light terminal"},
		{keys: []string{"2"}, await: []string{"Instances of ingester"}, name: "ring-light", title: "Ring on a light terminal"},
		{keys: []string{"t"}, await: []string{"theme 16"}},
	}); err != nil {
		return err
	}
	s.paper = &dark
	if err := s.record(ctx, []step{{keys: []string{"t"}, await: []string{"theme mono"}, name: "ring-mono", title: "Ring without colors"}}); err != nil {
		return err
	}
	return s.ascii(ctx)
}

// ascii shows a second dashboard without colors and Unicode.
func (s *studio) ascii(ctx context.Context) error {
	return s.second(ctx, terminal.Config{Env: []string{"RINGCTL_ASCII=1", "NO_COLOR=1"}}, "ring-ascii", "Ring without colors and Unicode")
}

// second shows the ring in a dashboard in another terminal.
func (s *studio) second(ctx context.Context, c terminal.Config, name, title string) error {
	p, err := s.member(ctx, "querier")
	if err != nil {
		return err
	}
	c.Args = []string{s.ringctl, "--seeds", p.After("--memberlist.join"), "--label", "ringctl-demo", "--heartbeat-timeout", "6s", "--rf", "3", "top", "--observe"}
	other := *s
	if other.term, err = terminal.Open(ctx, c); err != nil {
		return err
	}
	err = other.record(ctx, []step{
		{await: []string{"Processes"}},
		{keys: []string{"2"}, await: []string{"Instances of ingester"}, name: name, title: title},
	})
	return errors.Join(err, other.term.Close()) //nolint:contextcheck // closed even when the context is over
}
