package tui

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/colorprofile"
	"golang.org/x/term"

	"github.com/ringctl/ringctl/internal/support/clock"
)

// Options configure the dashboard. Only Source is required.
type Options struct {
	Source Source
	// Contexts returns the names of other clusters, and Connect opens one of them. Both
	// can be nil.
	Contexts func() []string
	Connect  func(ctx context.Context, name string) (Source, error)
	// Copy puts text on the clipboard. The default is an escape sequence (OSC 52), which
	// works over SSH.
	Copy func(ctx context.Context, text string) error
	// In and Out are the terminal; the defaults are standard input and output.
	In  io.Reader
	Out io.Writer
	// Env is the environment, as in os.Environ; the default is that of the process.
	Env []string
	// Theme is "dark", "light", "16" or "mono"; the default depends on the terminal.
	Theme string
	// ASCII restricts the screen to ASCII characters.
	ASCII bool
	// NoColor selects the theme without colors.
	NoColor bool
	// NoMouse disables the mouse. While it is enabled, selecting text requires shift.
	NoMouse bool
	// PollEvery is the interval at which all members are compared; the default is 15 s.
	PollEvery time.Duration
	// Timeout limits each request to the source; the default is 30 s.
	Timeout time.Duration
	// Now is the clock; the default is time.Now.
	Now func() time.Time
}

const (
	// updateInterval limits how often snapshots are read.
	updateInterval = 250 * time.Millisecond
	// framesPerSecond limits how often the terminal is written to.
	framesPerSecond = 30
)

func (o Options) withDefaults() Options {
	if o.PollEvery == 0 {
		o.PollEvery = 15 * time.Second
	}
	if o.Timeout == 0 {
		o.Timeout = 30 * time.Second
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	return o
}

// Run shows the dashboard until the user quits, ctx ends, the terminal closes, or the process gets SIGINT or SIGTERM.
// None of these is an error.
func Run(ctx context.Context, o Options) error {
	if o.Source == nil {
		return errors.New("start dashboard: no source")
	}
	// The signal handler of bubbletea blocks forever if the same signal has already ended ctx.
	ctx, cancel := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, cancel) // so that a second signal can end the process
	go watchTerminal(ctx, o.In, cancel)
	m := New(ctx, o)
	options := []tea.ProgramOption{tea.WithContext(ctx), tea.WithoutSignalHandler(), tea.WithFPS(framesPerSecond)}
	if o.In != nil {
		options = append(options, tea.WithInput(o.In))
	}
	if o.Out != nil {
		options = append(options, tea.WithOutput(o.Out))
	}
	if o.Env != nil {
		options = append(options, tea.WithEnvironment(o.Env))
	}
	if o.NoColor {
		options = append(options, tea.WithColorProfile(colorprofile.ASCII))
	}
	_, err := tea.NewProgram(m, options...).Run()
	interrupted := ctx.Err() != nil
	cancel()
	m.Close()
	if err != nil && !interrupted && !errors.Is(err, tea.ErrInterrupted) {
		return fmt.Errorf("run dashboard: %w", err)
	}
	return nil
}

// watchTerminal calls onClose when the terminal of the input has closed. SIGHUP is not enough for that, because
// wrappers such as sudo su may not pass it on.
func watchTerminal(ctx context.Context, in io.Reader, onClose func()) {
	if in == nil {
		in = os.Stdin
	}
	file, isFile := in.(*os.File)
	if !isFile {
		return
	}
	descriptor := int(file.Fd())
	if !term.IsTerminal(descriptor) {
		return
	}
	for clock.Sleep(ctx, time.Second) == nil {
		if !term.IsTerminal(descriptor) {
			onClose()
		}
	}
}
