package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/gossip"
	"github.com/ringctl/ringctl/engine/ring"
	"github.com/ringctl/ringctl/engine/ringapi"
	"github.com/ringctl/ringctl/internal/clock"
)

// editTries bounds the attempts to change an entry between two of its heartbeats.
const editTries = 10

// errEntryChanged ends an edit that no longer applies.
var errEntryChanged = errors.New("the entry has changed")

// entryEdit changes the entry of a running tempod instance, which adopts the change with its next heartbeat.
type entryEdit struct {
	id   string
	step Step
	// apply edits the entry, or returns false if it has the change.
	apply func(*ring.Instance) (changed bool, err error)
}

// editEntry makes a change and reports it. After a failure the job may try again.
func (c *Client) editEntry(ctx context.Context, run *jobRun, r *planViews, e entryEdit) error {
	key := run.plan.Key
	var sent []string
	var err error
	if c.store != nil {
		sent, err = r.names(), c.editStored(ctx, key, e)
	} else {
		sent, err = c.editGossiped(ctx, r, key, e)
	}
	if err != nil {
		return model.Fail(model.CodeNoView, "change "+e.id, "", "%w", printableError{err})
	}
	e.step.ID, e.step.Written = e.id, r.now
	run.made(e.step, sent, len(r.targets))
	return nil
}

func (c *Client) editStored(ctx context.Context, key string, e entryEdit) error {
	ctx, cancel := context.WithTimeout(ctx, c.cfg.Timeout)
	defer cancel()
	return c.store.update(ctx, model.Raw(key), func(stored []byte) ([]byte, error) {
		d, err := ring.DecodeValue(stored)
		if err != nil {
			return nil, err
		}
		entry, ok := d.Instances[model.Raw(e.id)]
		if !ok {
			return nil, errEntryChanged
		}
		if changed, err := e.apply(&entry); !changed {
			return nil, err
		}
		entry.Timestamp++
		d.Instances[model.Raw(e.id)] = entry
		return ring.EncodeValue(d), nil
	})
}

// editGossiped changes the entry on the node of the instance first, because a heartbeat of the same second would win there.
// Then it delivers that entry to the other nodes, and returns those that have received it.
func (c *Client) editGossiped(ctx context.Context, r *planViews, key string, e entryEdit) ([]string, error) {
	p := r.processOf(key, e.id)
	if p == nil || p.Node == "" {
		return nil, errors.New("its node does not respond")
	}
	for range editTries {
		entry, err := c.pullEntry(ctx, p.Node, key, e.id)
		if err != nil {
			return nil, err
		}
		changed, err := e.apply(&entry)
		if err != nil {
			return nil, err
		}
		if changed {
			entry.Timestamp++
		}
		pair := gossip.Pair{Key: model.Raw(key), Codec: ring.Codec,
			Value: ring.EncodeValue(model.RawRing(&ring.Desc{Instances: map[string]ring.Instance{e.id: entry}}))}
		if !changed {
			sent, _ := c.send(ctx, &Plan{targets: r.targets, Steps: []Step{{pair: pair}}}) // gossip informs the others
			return sent, nil
		}
		if err := errors.Join(c.sendPair(ctx, p.Node, pair), clock.Sleep(ctx, readBackPause/10)); err != nil {
			return nil, err
		}
	}
	return nil, fmt.Errorf("its node has not accepted the change in %d attempts", editTries)
}

// pullEntry reads the entry of an instance from one node.
func (c *Client) pullEntry(ctx context.Context, addr, key, id string) (ring.Instance, error) {
	pulled := c.pull(ctx, addr, min(c.cfg.Timeout, exchangeTimeout))
	if pulled.err != nil {
		return ring.Instance{}, pulled.err
	}
	defer c.buffers.put(pulled.buffer)
	if d := model.Decode(pulled.view, c.options(model.Observe)).Desc(key); d != nil {
		if entry, ok := d.Instances[id]; ok && entry.State != ring.Left {
			entry.Unknown = slices.Clone(entry.Unknown) // it may lie in the buffer
			return entry, nil
		}
	}
	return ring.Instance{}, errEntryChanged
}

// processOf returns the process of an instance; nil if it has not responded.
func (r *planViews) processOf(key, id string) (p *model.Process) {
	r.inAnyView(key, id, func(i *model.Instance) bool { p = i.Process(); return p != nil })
	return p
}

// viewWith returns a view that has a ring, and that ring.
func (r *planViews) viewWith(key string) (*model.Snapshot, *model.Ring, error) {
	for _, v := range r.views {
		if of, ok := v.Ring(key); ok {
			return v, of, nil
		}
	}
	return nil, nil, model.Fail(model.CodeNoView, "read "+key, "", "no view has the ring")
}

// lagging returns the processes that read the ingester ring and do not fulfil a condition.
func (r *planViews) lagging(ok func(*ringapi.IngesterView) bool) []string {
	var names []string
	for _, p := range r.views[0].Probes().Processes {
		if p.Report == nil || p.Report.Ingesters == nil || p.Report.Ingesters.Owners != "" && !ok(p.Report.Ingesters) {
			names = append(names, p.DisplayName())
		}
	}
	return names
}

// unsettled describes why keys are still moving; "" when all processes use the owners of this view and the ingesters have copied
// the spans of their keys: from one instance, or from all for "".
func (r *planViews) unsettled(v *model.Snapshot, key, from string) string {
	if silent := r.silent(); silent != "" {
		return silent
	}
	owners := strconv.FormatUint(ring.New(model.RawRing(v.Desc(key)), ring.Config{}).OwnersHash(), 16)
	if names := r.lagging(func(i *ringapi.IngesterView) bool { return i.Owners == owners }); len(names) > 0 {
		return "the change has not reached " + model.JoinSome(names)
	}
	if names := r.lagging(func(i *ringapi.IngesterView) bool {
		return i.Own == nil || len(i.Own.Uncopied) == 0 || from != "" && !slices.Contains(i.Own.Uncopied, model.Raw(from))
	}); len(names) > 0 {
		return "spans are being copied to " + model.JoinSome(names)
	}
	return ""
}
