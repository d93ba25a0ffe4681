//go:build unix

// Command pictures creates the pictures of the dashboard for the documentation. It runs
// the demo in a real terminal, stops an instance, and converts the screens to SVG. It
// requires tmux.
//
//	go run ./tui/pictures bin docs/pictures
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/testing/terminal"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, os.Args[1:])
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "error:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	if len(args) != 2 {
		return errors.New("usage: pictures BIN OUT: directory of the binaries, and directory for the pictures")
	}
	bin, err := filepath.Abs(args[0])
	if err != nil {
		return err
	}
	if err := os.MkdirAll(args[1], 0o755); err != nil {
		return err
	}
	s := studio{ringctl: filepath.Join(bin, "ringctl"), tempod: filepath.Join(bin, "tempod"), out: args[1], paper: &dark}
	if s.term, err = terminal.Open(ctx, terminal.Config{Args: []string{s.ringctl, "demo", "--seed", "1"}}); err != nil {
		return err
	}
	if err = s.all(ctx); err == nil {
		err = s.leave(ctx)
	}
	// Closing the terminal also ends the demo.
	return errors.Join(err, s.term.Close()) //nolint:contextcheck // closed even when the context is over
}

// studio creates pictures of a terminal.
type studio struct {
	term                 *terminal.Terminal
	ringctl, tempod, out string
	paper                *paper
	story                []string // screens of the animated picture
}

func (s *studio) leave(ctx context.Context) error {
	if err := s.term.Keys(ctx, "C-c"); err != nil {
		return err
	}
	_, err := s.term.WaitEnd(ctx)
	return err
}

// member returns the process of an instance of the demo.
func (s *studio) member(ctx context.Context, name string) (terminal.Process, error) {
	all, err := terminal.Processes(ctx, s.tempod)
	if err != nil {
		return terminal.Process{}, err
	}
	i := slices.IndexFunc(all, func(p terminal.Process) bool { return p.After("--instance.id") == name })
	if i < 0 {
		return terminal.Process{}, fmt.Errorf("no process for %s", name)
	}
	return all[i], nil
}

// signal sends a signal to an instance of the demo.
func (s *studio) signal(ctx context.Context, name string, sig syscall.Signal) error {
	p, err := s.member(ctx, name)
	if err != nil {
		return err
	}
	return syscall.Kill(p.PID, sig)
}

// step presses keys and waits for texts. If it has a name, it then creates a picture.
type step struct {
	keys  []string
	typed string
	await []string
	name  string
	title string
	story bool // whether the screen is part of the animated picture
	do    func(ctx context.Context) error
}

func (s *studio) record(ctx context.Context, steps []step) error {
	for _, st := range steps {
		if err := s.one(ctx, st); err != nil {
			return fmt.Errorf("picture %q, keys %v: %w", st.name, st.keys, err)
		}
	}
	return nil
}

func (s *studio) one(ctx context.Context, st step) error {
	if st.do != nil {
		if err := st.do(ctx); err != nil {
			return err
		}
	}
	if st.typed != "" {
		if err := s.term.Type(ctx, st.typed); err != nil {
			return err
		}
	}
	if err := s.term.Keys(ctx, st.keys...); err != nil {
		return err
	}
	if _, err := s.term.Wait(ctx, func(screen string) bool { return shows(screen, st.await) }); err != nil {
		return err
	}
	if st.name == "" && !st.story {
		return nil
	}
	screen, err := s.wholeFrame(ctx)
	if err != nil {
		return err
	}
	if st.story {
		s.story = append(s.story, screen)
	}
	if st.name == "" {
		return nil
	}
	return s.write(st.name, svg(s.paper, screen, st.title))
}

// framePause is longer than the dashboard takes to draw a frame.
const framePause = 100 * time.Millisecond

// wholeFrame returns the screen once it stands still. A capture in the middle of a frame would mix two frames.
func (s *studio) wholeFrame(ctx context.Context) (string, error) {
	for last := ""; ; {
		screen, err := s.term.Styled(ctx)
		if err != nil || screen == last {
			return screen, err
		}
		last = screen
		if err := clock.Sleep(ctx, framePause); err != nil {
			return "", err
		}
	}
}

func (s *studio) write(name, picture string) error {
	fmt.Println(name)
	return os.WriteFile(filepath.Join(s.out, name+".svg"), []byte(picture), 0o644)
}

// shows reports whether all texts are on a screen, ignoring repeated spaces.
func shows(screen string, texts []string) bool {
	screen = strings.Join(strings.Fields(screen), " ")
	for _, t := range texts {
		if !strings.Contains(screen, t) {
			return false
		}
	}
	return true
}
