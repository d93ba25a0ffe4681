// Package source reads and writes the state of a cluster in one of three ways: [Gossip], [HTTP] and [Store]. It
// returns what the nodes hold, and judges nothing.
package source

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Source is one way to reach the rings of a cluster. An error of Seeds, First and Survey has [model.CodeNoView], unless
// the call was interrupted.
type Source interface {
	// Mode names the way.
	Mode() model.Mode
	// Seeds returns the addresses that Pull accepts before any node is known.
	Seeds(ctx context.Context) ([]string, error)
	// First reads the first configured address that responds.
	First(ctx context.Context) (*View, error)
	// Pull reads one node, in at most limit.
	Pull(ctx context.Context, addr string, limit time.Duration) (*View, error)
	// Survey reads the nodes that the configured addresses lead to: all of them if limit is 0, else about that many.
	Survey(ctx context.Context, limit int, build Builder) (*Survey, error)
	// Extend adds to a survey the nodes that only a probe of their processes has found.
	Extend(ctx context.Context, s *Survey, found []*model.Process, build Builder)
	// Send delivers one change to a node.
	Send(ctx context.Context, addr string, change wire.Pair) error
	// Edit changes the entry of a running instance, and returns the names of the targets that have received it.
	Edit(ctx context.Context, e Edit, targets []Target) ([]string, error)
}

// View is the state that one node has sent.
type View struct {
	*gossip.View
	// Mode and Note describe how it was read. Name and Product are set if the way of reading has revealed them.
	Mode                model.Mode
	Note, Name, Product string

	// The values of the pairs lie in buffer.
	buffer []byte
	pool   *bufferPool
}

// Release drops the pairs, so that the next read can use their memory.
func (v *View) Release() {
	v.Pairs = nil
	if v.pool != nil {
		v.pool.put(v.buffer)
		v.pool, v.buffer = nil, nil
	}
}

// Decode decodes the rings without judging them.
func (v *View) Decode() *model.Snapshot {
	return model.Decode(v.View, model.Options{Now: v.At, Mode: v.Mode})
}

// Builder turns a view into a snapshot on arrival, so that few views are in memory at a time. first is the first
// snapshot of the survey, if there is one yet.
type Builder func(v *View, first *model.Snapshot) *model.Snapshot

// Survey holds the views of many nodes.
type Survey struct {
	// Views are sorted by node.
	Views []*model.Snapshot
	// Failed are the nodes that could not be read, by name. Contacts classifies the failures, by address.
	Failed   transport.Failures
	Contacts map[string]model.Contact
}

func (s *Survey) add(views ...*model.Snapshot) {
	s.Views = append(s.Views, views...)
	slices.SortFunc(s.Views, func(a, b *model.Snapshot) int { return strings.Compare(a.From, b.From) })
}

// Target is a node and the address at which it is reached.
type Target struct{ Name, Addr string }

// Deliver sends changes to all targets, and returns the sorted names of those that accepted all of them.
func Deliver(ctx context.Context, to Source, targets []Target, changes ...wire.Pair) (sent []string, _ error) {
	errs := transport.Map(targets, func(t Target) error {
		for _, change := range changes {
			if err := to.Send(ctx, t.Addr, change); err != nil {
				return transport.Printable(err)
			}
		}
		return nil
	})
	for i, err := range errs {
		if err == nil {
			sent = append(sent, targets[i].Name)
		}
	}
	slices.Sort(sent)
	return sent, errors.Join(errs...)
}

// ErrEntryChanged ends an edit that no longer applies.
var ErrEntryChanged = errors.New("the entry has changed")

// Edit changes the entry of a running tempod instance, which adopts the change with its next heartbeat.
type Edit struct {
	// Key and ID are printable, as in a snapshot.
	Key, ID string
	// Node is the gossip address of the instance's process; "" if it has not responded.
	Node string
	// Apply edits the entry, or returns false if it has the change.
	Apply func(*ring.Instance) (changed bool, err error)
}

// RunningNodes returns the nodes that run according to any view. Of several at one address it keeps the first.
func RunningNodes(views []*model.Snapshot) []model.Node {
	var out []model.Node
	seen := map[string]bool{}
	for _, v := range views {
		for _, n := range v.Nodes {
			if n.Running() && !seen[n.Addr] {
				seen[n.Addr], out = true, append(out, n)
			}
		}
	}
	return out
}

// noView describes a failed read, unless the caller has interrupted it.
func noView(op, hint string, err error) error {
	if model.CodeOf(err) == model.CodeInterrupted {
		return err
	}
	return &model.Error{Code: model.CodeNoView, Op: op, Hint: hint, Err: err}
}
