package tui

import (
	"context"
	"iter"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/judge/load"
	"github.com/ringctl/ringctl/tui/screen"
	"github.com/ringctl/ringctl/tui/viewmodel"
)

// About describes a source.
type About struct {
	// Name is the name of the cluster: a context, or an address.
	Name string
	// Flags select the cluster in the commands that dialogs show.
	Flags []string
	// ReadOnly is the reason why changes are disabled; empty if they are enabled.
	ReadOnly string
	// Recorded is true for recorded history, which has an end.
	Recorded bool
	// Traces reads the traces of the cluster, at first those of Tenant. It can be nil.
	Traces TraceSource
	Tenant string
	// Nodes controls the processes of a demo; nil for other clusters.
	Nodes Nodes
	// Load measures instances and tenants. It can be nil.
	Load *load.Meter
	// Marks shares the progress of INACTIVE partitions with other commands. It can be nil.
	Marks client.BuiltMarks

	// These are set by [NewSource]. They are kept here so that a source that wraps another one passes them on.
	details detailSource
	journal journalSource
}

// Source provides rings and applies changes. Its methods are called concurrently, and
// must not modify returned values later. Watch is called once.
type Source interface {
	About() About
	// Watch yields a snapshot after each change, the first one at once, until ctx or the
	// recording ends. After an error it continues to yield.
	Watch(ctx context.Context) iter.Seq2[*model.Snapshot, error]
	// Views returns the views of all members that could be reached, and an error about
	// the others.
	Views(ctx context.Context) ([]*model.Snapshot, error)
	// Processes reads the metrics of the processes of a snapshot.
	Processes(ctx context.Context, s *model.Snapshot) []client.ProcessStatus
	// Log returns the last lines that a pod logged; with previous, those before its last
	// restart.
	Log(ctx context.Context, pod string, previous bool) ([]string, error)
	// Examine applies the doctor's rules to views. It does no I/O.
	Examine(views []*model.Snapshot) []viewmodel.Finding
	// Plan checks a change and changes nothing.
	Plan(ctx context.Context, c screen.Change) (*client.Plan, error)
	// Apply makes a planned change and waits until all members agree. It calls report
	// with the progress, from any goroutine. The reason may be empty.
	Apply(ctx context.Context, p *client.Plan, reason string, report func(client.Progress)) (*client.Result, error)
}
