// Package command is the command line of ringctl.
//
// Start with [Run], which builds the tree of commands and executes one command line in an [Env]. Each group of commands
// has a package below cmd/ringctl/internal, in which a command has an options struct, a constructor and a run method.
// What commands share is in package cli: where the cluster is, and how to print.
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
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/monitor"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
)

type (
	// Env is the environment of a command.
	Env = cli.Env
	// Top configures the dashboard that [Env.Top] opens.
	Top = cli.Top
)

// ExitBrokenPipe is the exit code after the reader of an output has left. A shell reports SIGPIPE in the same way.
const ExitBrokenPipe = 141

// Run executes a command line and returns the exit code.
func Run(ctx context.Context, env Env) int {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stdout, stderr := cli.NewStream(env.Stdout, cancel), cli.NewStream(env.Stderr, cancel)
	env.Stdout, env.Stderr = stdout, stderr
	f := cli.NewFactory(env)
	root := newRootCommand(f)
	root.SetArgs(env.Args)
	root.SetIn(env.Stdin)
	root.SetOut(helpWriter{f.Out, env.Stdout})
	root.SetErr(helpWriter{f.Out, env.Stderr})
	fitHelp(root, f.Out.Width(env.StdoutTerminal))
	err := f.Cluster.SuggestContexts(root.ExecuteContext(ctx))
	if errors.Is(stdout.Err(), syscall.EPIPE) || errors.Is(stderr.Err(), syscall.EPIPE) {
		return ExitBrokenPipe
	}
	if _, nagios := errors.AsType[monitor.State](err); stdout.Err() != nil && !nagios {
		err = model.Fail(model.CodeOutput, "", "", "the output is incomplete: %w", stdout.Err())
	}
	return f.Out.ExitCode(ctx, err)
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
	out *cli.Printer
	to  io.Writer
}

func (w helpWriter) Write(b []byte) (int, error) {
	if _, err := io.WriteString(w.to, w.out.AsTyped(string(b))); err != nil {
		return 0, err
	}
	return len(b), nil
}
