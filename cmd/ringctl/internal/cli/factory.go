package command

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

	kubectl *kube.Kubectl // shared by all connections of a run
}

// factory holds what all commands share.
type factory struct {
	env     Env
	dirs    settings.Dirs
	out     *printer
	cluster *connection
}

// newFactory returns the factory of one run, which the caller must close.
func newFactory(env Env) *factory {
	if env.Now == nil {
		env.Now = time.Now
	}
	if env.Getenv == nil {
		env.Getenv = os.Getenv
	}
	if env.kubectl == nil {
		env.kubectl = &kube.Kubectl{}
	}
	f := &factory{env: env, dirs: settings.FindDirs(env.Getenv), out: &printer{env: env}}
	f.cluster = &connection{env: env, dirs: f.dirs, out: f.out}
	return f
}

// Close ends the connections to Kubernetes.
func (f *factory) Close() { f.env.kubectl.Close() }

// ForContext returns a quiet factory for a saved cluster, to which no flag applies. It is closed together with f.
func (f *factory) ForContext(name string) (*factory, error) {
	other := newFactory(f.env)
	other.out.quiet = true
	other.cluster.contextName, other.cluster.zoneAware, other.cluster.extendWrites = name, "auto", "auto"
	other.cluster.given = other.cluster.selectingFlags()
	return other, other.cluster.useContext()
}

// checkWritable refuses changes through a read-only context.
func (f *factory) checkWritable(action client.Action) error {
	if !f.cluster.context.ReadOnly {
		return nil
	}
	name := f.cluster.contextName
	return &model.Error{Code: model.CodeRefused, Op: string(action), Err: fmt.Errorf("context %s is read-only", name),
		Hint: "ringctl context set " + name + " --read-only=false allows changes"}
}

// parseFlags fills the flags of all commands from the environment and the context, and checks them.
func (f *factory) parseFlags(c *cobra.Command) error {
	if c.Name() == cobra.ShellCompRequestCmd || c.Name() == cobra.ShellCompNoDescRequestCmd {
		return nil // the flags of the completed line are parsed by namesFromCluster
	}
	if err := checkFlagUse(c); err != nil {
		return err
	}
	all, warning := c.Root().PersistentFlags(), timeoutWarning(c) // before variables count as flags
	f.cluster.given = f.cluster.selectingFlags()
	if err := flagsFromEnvironment(all, f.env.Getenv); err != nil {
		return err
	}
	if err := f.out.parseFlags(); err != nil {
		return err
	}
	if warning != "" {
		f.out.once("warning: %s", warning)
	}
	return f.cluster.parseFlags(all)
}
