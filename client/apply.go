package client

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/internal/source"
	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/backoff"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// ApplyOptions control how a plan is applied.
type ApplyOptions struct {
	// Force applies a plan despite checks at level Refuse. Block is never overridden.
	Force bool
	// Wait bounds how long the nodes may take to agree. Zero is 30 s; a negative value does not wait.
	Wait time.Duration
	// Progress is called after each poll of the nodes.
	Progress func(Progress)
	// Sent is called when the messages are sent, before the nodes are read back.
	Sent func(members []string)
	// Every is the poll interval of a drain or a job; zero is 5 s for a partition, otherwise 1 s.
	Every time.Duration
	// Actor and Reason go into the journal of a tempod cluster, and into its audit log if the change gives up spans.
	// In the journal, the default actor is the user and the host of this process.
	Actor, Reason string
}

const defaultWait = 30 * time.Second

// readBackPauses are the pauses between the polls of readBack.
var readBackPauses = backoff.Policy{First: 200 * time.Millisecond, Max: 2 * time.Second}

// Apply carries out a plan. However long ago the plan was made, the change is checked again and gets its time now.
// Apply refuses if an entry has changed, or if a check speaks against the change that did not when it was confirmed. It
// sends each entry as one message to every node, and polls the nodes until all of them agree. With
// [model.CodeNotConverged] the result is valid and names the nodes that do not agree yet.
//
// Callers that apply plans at the same moment take turns, so each change is checked with the result of the other.
func (c *Client) Apply(ctx context.Context, p *Plan, o ApplyOptions) (*Result, error) {
	if err := p.Allowed(o.Force); err != nil {
		return nil, err
	}
	if p.after != nil {
		return nil, model.Fail(model.CodeUsage, string(p.Action), "plan it again without After",
			"the plan is only for a dry run, because its checks assume other changes")
	}
	if p.job != nil {
		return c.applyJob(ctx, p, o)
	}
	if p.Pending() == 0 {
		return &Result{Plan: p, Total: len(p.targets), Converged: len(p.targets)}, nil
	}
	if p.drain != nil {
		return c.applyDrain(ctx, p, o)
	}
	endTurn, err := c.awaitTurn(ctx, p)
	if err != nil {
		return nil, err
	}
	defer endTurn()
	p, r, err := c.renew(ctx, p, o.Force)
	if err != nil {
		return nil, err
	}
	if err := c.forgetDisks(ctx, p, o); err != nil {
		return nil, err
	}
	start := time.Now()
	sent, inHost, err := c.write(ctx, p, r)
	if err != nil {
		return nil, err
	}
	if err := c.keepOneActive(ctx, p); err != nil {
		return nil, err
	}
	endTurn()
	if inHost {
		return &Result{Plan: p, Sent: sent, Converged: 1, Total: 1}, nil
	}
	res := &Result{Plan: p, Sent: sent, Total: len(p.targets)}
	res.Unrecorded = c.recordOperation(ctx, p, o)
	if o.Sent != nil {
		o.Sent(sent)
	}
	if o.Wait < 0 {
		return res, nil
	}
	if o.Wait == 0 {
		o.Wait = defaultWait
	}
	err = p.readBack(ctx, c.source, o, res)
	res.Took = model.Duration(time.Since(start))
	return res, err
}

// write makes the changes of a plan, and returns the nodes that have accepted them. inHost is true if all of them went
// to the stores of the [Host], so that there is nothing to read back.
func (c *Client) write(ctx context.Context, p *Plan, r *planViews) (sent []string, inHost bool, _ error) {
	op := string(p.Action) + " " + p.Ring
	gossiped, err := r.writeInHost(ctx, p.changes())
	if err != nil {
		return nil, false, model.Fail(model.CodeNoView, op, "", "cannot change the ring: %w", err)
	}
	if r.host != nil && len(gossiped) == 0 {
		return r.Names()[:1], true, nil
	}
	sent, err = source.Deliver(ctx, c.source, p.targets, gossiped...)
	if len(sent) == 0 {
		return nil, false, model.Fail(model.CodeNoView, op, "", "no node accepted the change: %w", err)
	}
	return sent, false, nil
}

// readBack polls the targets until all of them have all changes, or the time is up.
func (p *Plan) readBack(ctx context.Context, from source.Source, o ApplyOptions, res *Result) error {
	limit, cancel := context.WithTimeout(ctx, o.Wait)
	defer cancel()
	agreed := map[string]bool{} // nodes that had all changes when last read
	for poll := 0; ; poll++ {
		res.Laggards = p.laggards(limit, from)
		if transport.Expired(limit) { // a poll was cut short: the previous results remain valid
			res.Laggards = slices.DeleteFunc(res.Laggards, func(l Laggard) bool { return l.unanswered && agreed[l.Member] })
		}
		behind := map[string]bool{}
		for _, l := range res.Laggards {
			behind[l.Member] = true
		}
		for _, t := range p.targets {
			agreed[t.Name] = !behind[t.Name]
		}
		res.Converged = res.Total - len(behind)
		if o.Progress != nil {
			o.Progress(Progress{Phase: "verifying", Done: res.Converged, Total: res.Total, Laggards: res.Laggards})
		}
		if len(res.Laggards) == 0 {
			return nil
		}
		if clock.Sleep(limit, readBackPauses.Delay(poll)) != nil {
			if err := ctx.Err(); err != nil && errors.Is(err, context.Canceled) {
				return err
			}
			names := slices.Sorted(maps.Keys(behind))
			return model.Fail(model.CodeNotConverged, string(p.Action)+" "+p.Ring, "ringctl views shows the differences; it is safe to repeat the command",
				"%d of %d nodes agree after %s; missing: %s", res.Converged, res.Total, o.Wait, model.JoinSome(names))
		}
	}
}

// laggards reads every target once and lists the missing changes.
func (p *Plan) laggards(ctx context.Context, from source.Source) []Laggard {
	out := slices.Concat(transport.Map(p.targets,
		func(t source.Target) []Laggard { return p.missing(ctx, from, t) })...)
	slices.SortFunc(out, func(a, b Laggard) int {
		return cmp.Or(cmp.Compare(a.Member, b.Member), cmp.Compare(a.ID, b.ID))
	})
	return out
}

func (p *Plan) missing(ctx context.Context, from source.Source, t source.Target) []Laggard {
	view, err := from.Pull(ctx, t.Addr, transport.ExchangeTimeout)
	if err != nil {
		return []Laggard{{Member: t.Name, Has: "no response: " + err.Error(), unanswered: true}}
	}
	defer view.Release()
	s := view.Decode()
	var out []Laggard
	for _, step := range p.Steps {
		if step.Skip || step.inHost {
			continue
		}
		if has, ok := step.done(s); !ok {
			out = append(out, Laggard{Member: t.Name, ID: step.ID, Has: has})
		}
	}
	return out
}
