// Command ringctl shows and operates the hash rings of tempod, Tempo, Mimir, Loki, Pyroscope and Cortex.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/ringctl/ringctl/cmd/ringctl/command"
)

func main() {
	ctx, stop := interruptible()
	env := environment()
	env.Top, env.Extra = top, []*cobra.Command{demoCommand(env)}
	code := command.Run(ctx, env)
	stop()
	if code == command.ExitBrokenPipe { // the next write ends the process by the signal, which tools like xargs expect
		signal.Reset(syscall.SIGPIPE)
		fmt.Fprintln(os.Stdout)
		fmt.Fprintln(os.Stderr)
	}
	os.Exit(code)
}

// interruptible returns a context that ends with the first signal. A second Ctrl-C ends the process at once. SIGHUP is
// different, because a terminal that is closed sends it repeatedly: the process still needs time to leave the cluster.
func interruptible() (context.Context, context.CancelFunc) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop)
	if signal.Ignored(syscall.SIGHUP) { // nohup
		return ctx, stop
	}
	ctx, quit := signal.NotifyContext(ctx, syscall.SIGHUP)
	return ctx, func() { quit(); stop() }
}

func environment() command.Env {
	// A write to a pipe without a reader then fails, instead of ending the process while it holds a lease. Unlike an
	// ignored signal, this is not inherited by the command of a rollout.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	terminal := func(f *os.File) bool { return term.IsTerminal(int(f.Fd())) }
	return command.Env{
		Args: os.Args[1:], Plugin: strings.HasPrefix(filepath.Base(os.Args[0]), "kubectl-"), Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr, Getenv: os.Getenv, Now: time.Now,
		StdinTerminal: terminal(os.Stdin), StdoutTerminal: terminal(os.Stdout), StderrTerminal: terminal(os.Stderr),
		Width: terminalWidth,
	}
}

// terminalWidth returns the width of the terminal behind standard output or standard error; 0 if there is none.
func terminalWidth() int {
	for _, f := range []*os.File{os.Stdout, os.Stderr} {
		if width, _, err := term.GetSize(int(f.Fd())); err == nil {
			return width
		}
	}
	return 0
}
