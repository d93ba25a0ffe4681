// Package cli has what the commands of ringctl share: the environment, the flags that select a cluster, the rules for
// flags, the names and their completion, and the output.
//
// Start with [Factory], which every command gets. Its [Connection] finds the cluster, and its [Printer] writes results
// and messages. The types whose names end in Options are groups of flags that several commands embed.
package cli

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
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

	kubeconfig *kube.Kubeconfig // shared by all connections of a run
}

// Factory holds what all commands share.
type Factory struct {
	Env     Env
	Dirs    settings.Dirs
	Out     *Printer
	Cluster *Connection
}

// NewFactory returns the factory of one run.
func NewFactory(env Env) *Factory {
	if env.Now == nil {
		env.Now = time.Now
	}
	if env.Getenv == nil {
		env.Getenv = os.Getenv
	}
	if env.kubeconfig == nil {
		env.kubeconfig = &kube.Kubeconfig{}
	}
	f := &Factory{Env: env, Dirs: settings.FindDirs(env.Getenv), Out: &Printer{env: env}}
	f.Cluster = &Connection{env: env, dirs: f.Dirs, out: f.Out}
	return f
}

// ForContext returns a quiet factory for a saved cluster, to which no flag applies.
func (f *Factory) ForContext(name string) (*Factory, error) {
	other := NewFactory(f.Env)
	other.Out.Quiet = true
	other.Cluster.ContextName, other.Cluster.zoneAware, other.Cluster.extendWrites = name, "auto", "auto"
	other.Cluster.Given = other.Cluster.SelectingFlags()
	return other, other.Cluster.useContext()
}

// CheckWritable refuses changes through a read-only context.
func (f *Factory) CheckWritable(action client.Action) error {
	if !f.Cluster.Context.ReadOnly {
		return nil
	}
	name := f.Cluster.ContextName
	return &model.Error{Code: model.CodeRefused, Op: string(action), Err: fmt.Errorf("context %s is read-only", name),
		Hint: "ringctl context set " + name + " --read-only=false allows changes"}
}

// ParseFlags fills the flags of all commands from the environment and the context, and checks them.
func (f *Factory) ParseFlags(c *cobra.Command) error {
	if c.Name() == cobra.ShellCompRequestCmd || c.Name() == cobra.ShellCompNoDescRequestCmd {
		return nil // the flags of the completed line are parsed by NamesFromCluster
	}
	if err := CheckFlagUse(c); err != nil {
		return err
	}
	all, warning := c.Root().PersistentFlags(), timeoutWarning(c) // before variables count as flags
	f.Cluster.Given = f.Cluster.SelectingFlags()
	if err := flagsFromEnvironment(all, f.Env.Getenv); err != nil {
		return err
	}
	if err := f.Out.ParseFlags(); err != nil {
		return err
	}
	if warning != "" {
		f.Out.Once("warning: %s", warning)
	}
	return f.Cluster.parseFlags(all)
}
