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
	"net"
	"os"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/monitor"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/cmd/ringctl/settings"
	"github.com/ringctl/ringctl/internal/ops/kube"
)

// Env is the environment of a command. Tests fill it by hand; main fills it from the process.
type Env struct {
	Args           []string // without the program's name
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	Getenv         func(string) string
	Now            func() time.Time
	// Dial replaces the network dial; nil is the network.
	Dial func(ctx context.Context, addr string) (net.Conn, error)
	// StdinTerminal, StdoutTerminal and StderrTerminal report which streams are terminals.
	StdinTerminal, StdoutTerminal, StderrTerminal bool
	// Width returns the number of columns of the terminal. It may be nil, and returns 0 if the number is unknown.
	Width func() int
	// Top opens the dashboard; nil where there is none.
	Top func(ctx context.Context, t Top) error
	// Extra are commands defined by main.
	Extra []*cobra.Command
	// Plugin is true if kubectl runs ringctl as its plugin.
	Plugin bool

	kubectl *kube.Kubectl // shared by all connections of a run
}

// ExitBrokenPipe is the exit code after the reader of an output has left. A shell reports SIGPIPE in the same way.
const ExitBrokenPipe = 141

// Run executes a command line and returns the exit code.
func Run(ctx context.Context, env Env) int {
	env.kubectl = &kube.Kubectl{}
	defer env.kubectl.Close()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stdout, stderr := &stream{to: env.Stdout, cancel: cancel}, &stream{to: env.Stderr, cancel: cancel}
	env.Stdout, env.Stderr = stdout, stderr
	f := newFactory(env)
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

// factory holds what all commands share.
type factory struct {
	env     Env
	dirs    settings.Dirs
	out     *printer
	cluster *connection
}

func newFactory(env Env) *factory {
	if env.Now == nil {
		env.Now = time.Now
	}
	if env.Getenv == nil {
		env.Getenv = os.Getenv
	}
	f := &factory{env: env, dirs: settings.FindDirs(env.Getenv), out: &printer{env: env}}
	f.cluster = &connection{env: env, dirs: f.dirs, out: f.out}
	return f
}

// usageError reports a mistake on the command line.
func usageError(format string, args ...any) error {
	return &model.Error{Code: model.CodeUsage, Err: fmt.Errorf(format, args...)}
}
