package cli

import (
	"context"
	"io"
	"iter"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

// Top configures the dashboard.
type Top struct {
	// Cluster is the cluster to show. Recording replaces it if it is set.
	Cluster   Cluster
	Recording iter.Seq2[*model.Snapshot, error]
	Name      string // of the recording
	// Contexts returns the names of saved clusters, and Connect opens one. Both can be nil.
	Contexts func() []string
	Connect  func(ctx context.Context, name string) (Cluster, error)
	// Color, ASCII and Mouse describe what the terminal supports.
	Color, ASCII, Mouse bool
	// In and Out are the terminal.
	In  io.Reader
	Out io.Writer
}

// Cluster is a running cluster for the dashboard.
type Cluster struct {
	Client *client.Client
	// Name is the name of the context, or the address.
	Name     string
	ReadOnly bool
	// Flags select the cluster in other commands.
	Flags []string
	// OpenTraces finds the query API, and Tenant selects its traces. OpenTraces can be nil.
	OpenTraces func(context.Context) (*traceclient.Client, error)
	Tenant     string
	// Audit writes a change to the audit log.
	Audit func(r *client.Result, reason string, failure error) error
	// Marks can be nil.
	Marks client.BuiltMarks
}

// Dashboard returns the settings that every dashboard shares.
func (f *Factory) Dashboard() Top {
	return Top{Color: f.Out.ColorStdout(), ASCII: NeedsASCII(f.Env.Getenv), Mouse: true, In: f.Env.Stdin,
		Out: Direct(f.Env.Stdout)}
}
