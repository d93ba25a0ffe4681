// Package command is the command line of ringctl.
//
// Start with [Run], which executes one command line in an [Env]. Every command has a file of its own with an options
// struct, a constructor and a run method. What commands share is in the factory: where the cluster is, and how to print.
package command

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/monitor"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
)

// ExitBrokenPipe is the exit code after the reader of an output has left. A shell reports SIGPIPE in the same way.
const ExitBrokenPipe = 141

// Run executes a command line and returns the exit code.
func Run(ctx context.Context, env Env) int {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stdout, stderr := newStream(env.Stdout, cancel), newStream(env.Stderr, cancel)
	env.Stdout, env.Stderr = stdout, stderr
	f := newFactory(env)
	defer f.Close()
	root := newRootCommand(f)
	root.SetArgs(env.Args)
	root.SetIn(env.Stdin)
	root.SetOut(helpWriter{f.out, env.Stdout})
	root.SetErr(helpWriter{f.out, env.Stderr})
	fitHelp(root, f.out.width(env.StdoutTerminal))
	err := f.cluster.suggestContexts(root.ExecuteContext(ctx))
	if errors.Is(stdout.err(), syscall.EPIPE) || errors.Is(stderr.err(), syscall.EPIPE) {
		return ExitBrokenPipe
	}
	if _, nagios := errors.AsType[monitor.State](err); stdout.err() != nil && !nagios {
		err = model.Fail(model.CodeOutput, "", "", "the output is incomplete: %w", stdout.err())
	}
	return f.out.exitCode(ctx, err)
}

// fitHelp wraps the help of all commands to the width of a terminal, unless that is 0.
func fitHelp(root *cobra.Command, width int) {
	help := root.HelpFunc()
	root.SetHelpFunc(func(c *cobra.Command, args []string) {
		var text strings.Builder
		out := c.OutOrStdout()
		c.SetOut(&text)
		help(c, args)
		c.SetOut(out)
		fmt.Fprint(out, render.WrapHelp(text.String(), width))
	})
}

// helpWriter writes the help, whose examples name the program as the user has typed it.
type helpWriter struct {
	out *printer
	to  io.Writer
}

func (w helpWriter) Write(b []byte) (int, error) {
	if _, err := io.WriteString(w.to, w.out.asTyped(string(b))); err != nil {
		return 0, err
	}
	return len(b), nil
}
