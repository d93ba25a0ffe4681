package client

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/gossip"
	"github.com/ringctl/ringctl/internal/clock"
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
}

const (
	defaultWait   = 30 * time.Second
	readBackPause = 200 * time.Millisecond
	maxPause      = 2 * time.Second
	// exchangeTimeout bounds one exchange, so that a node that hangs does not delay the results of all others.
	exchangeTimeout = 5 * time.Second
)

// Apply carries out a plan. It reads the ring again and refuses if an entry has changed, sends each entry as one message to
// every node, and polls the nodes until all of them agree. With [model.CodeNotConverged] the result is valid and names the
// nodes that do not agree yet.
func (c *Client) Apply(ctx context.Context, p *Plan, o ApplyOptions) (*Result, error) {
	if err := p.Allowed(o.Force); err != nil {
		return nil, err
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
	if err := c.recheck(ctx, p); err != nil {
		return nil, err
	}
	res := &Result{Plan: p, Total: len(p.targets)}
	start := time.Now()
	sent, err := c.send(ctx, p)
	res.Sent = sent
	if len(sent) == 0 {
		return nil, model.Fail(model.CodeNoView, string(p.Action)+" "+p.Ring, "", "no node accepted the change: %w", err)
	}
	if o.Sent != nil {
		o.Sent(sent)
	}
	if o.Wait < 0 {
		return res, nil
	}
	if o.Wait == 0 {
		o.Wait = defaultWait
	}
	err = c.readBack(ctx, p, o, res)
	res.Took = model.Duration(time.Since(start))
	return res, err
}

// recheck refuses a plan whose entries have changed since it was made.
func (c *Client) recheck(ctx context.Context, p *Plan) error {
	r, err := c.readForPlan(ctx)
	if err != nil {
		return err
	}
	for i := range p.Steps {
		s := &p.Steps[i]
		if s.Skip {
			continue
		}
		if now := r.fingerprint(p.Key, p.Action, s); now != s.Fingerprint {
			return model.Fail(model.CodeRefused, string(p.Action)+" "+s.ID, "check the entry and repeat the command",
				"the entry has changed since the plan was made (it was: %s)", s.Before)
		}
	}
	// Nodes that were read for the plan must agree, even if they do not respond now.
	for _, t := range r.targets {
		if !slices.Contains(p.targets, t) {
			p.targets = append(p.targets, t)
		}
	}
	return nil
}

// send delivers all messages to all targets and returns the nodes that accepted all of them.
func (c *Client) send(ctx context.Context, p *Plan) ([]string, error) {
	type outcome struct {
		name string
		err  error
	}
	results := make(chan outcome, len(p.targets))
	limit := make(chan struct{}, parallelPulls)
	var wg sync.WaitGroup
	for _, t := range p.targets {
		wg.Go(func() {
			limit <- struct{}{}
			defer func() { <-limit }()
			results <- outcome{t.name, c.sendTo(ctx, t.addr, p.Steps)}
		})
	}
	wg.Wait()
	close(results)
	var sent []string
	var errs []error
	for r := range results {
		if r.err != nil {
			errs = append(errs, r.err)
		} else {
			sent = append(sent, r.name)
		}
	}
	slices.Sort(sent)
	return sent, errors.Join(errs...)
}

func (c *Client) sendTo(ctx context.Context, addr string, steps []Step) error {
	for _, s := range steps {
		if s.Skip {
			continue
		}
		if err := c.sendPair(ctx, addr, s.pair); err != nil {
			return printableError{err}
		}
	}
	return nil
}

// sendPair delivers one change to a node, or to the store.
func (c *Client) sendPair(ctx context.Context, addr string, p gossip.Pair) error {
	if c.store == nil {
		return c.dialer(min(c.cfg.Timeout, exchangeTimeout)).Send(ctx, addr, p)
	}
	ctx, cancel := context.WithTimeout(ctx, c.cfg.Timeout)
	defer cancel()
	return c.store.send(ctx, p, c.cfg.Now())
}

// readBack polls the targets until all of them have all changes, or the time is up.
func (c *Client) readBack(ctx context.Context, p *Plan, o ApplyOptions, res *Result) error {
	limit, cancel := context.WithTimeout(ctx, o.Wait)
	defer cancel()
	pause := readBackPause
	agreed := map[string]bool{} // nodes that had all changes when last read
	for {
		res.Laggards = c.laggards(limit, p)
		if expired(limit) { // a poll was cut short: the previous results remain valid
			res.Laggards = slices.DeleteFunc(res.Laggards, func(l Laggard) bool { return l.unanswered && agreed[l.Member] })
		}
		behind := map[string]bool{}
		for _, l := range res.Laggards {
			behind[l.Member] = true
		}
		for _, t := range p.targets {
			agreed[t.name] = !behind[t.name]
		}
		res.Converged = res.Total - len(behind)
		if o.Progress != nil {
			o.Progress(Progress{Phase: "verifying", Done: res.Converged, Total: res.Total, Laggards: res.Laggards})
		}
		if len(res.Laggards) == 0 {
			return nil
		}
		if clock.Sleep(limit, pause) != nil {
			if err := ctx.Err(); err != nil && errors.Is(err, context.Canceled) {
				return err
			}
			names := slices.Sorted(maps.Keys(behind))
			return model.Fail(model.CodeNotConverged, string(p.Action)+" "+p.Ring, "ringctl views shows the differences; it is safe to repeat the command",
				"%d of %d nodes agree after %s; missing: %s", res.Converged, res.Total, o.Wait, model.JoinSome(names))
		}
		pause = min(2*pause, maxPause)
	}
}

// expired reports whether the deadline of ctx has passed. Connections time out slightly before ctx does.
func expired(ctx context.Context) bool {
	end, ends := ctx.Deadline()
	return ctx.Err() != nil || ends && !time.Now().Before(end)
}

// laggards reads every target once and lists the missing changes.
func (c *Client) laggards(ctx context.Context, p *Plan) []Laggard {
	var (
		mu    sync.Mutex
		out   []Laggard
		wg    sync.WaitGroup
		limit = make(chan struct{}, parallelPulls)
	)
	for _, t := range p.targets {
		wg.Go(func() {
			limit <- struct{}{}
			defer func() { <-limit }()
			missing := c.missing(ctx, p, t)
			mu.Lock()
			out = append(out, missing...)
			mu.Unlock()
		})
	}
	wg.Wait()
	slices.SortFunc(out, func(a, b Laggard) int {
		if d := strings.Compare(a.Member, b.Member); d != 0 {
			return d
		}
		return strings.Compare(a.ID, b.ID)
	})
	return out
}

func (c *Client) missing(ctx context.Context, p *Plan, t target) []Laggard {
	pulled := c.pull(ctx, t.addr, min(c.cfg.Timeout, exchangeTimeout))
	if pulled.err != nil {
		return []Laggard{{Member: t.name, Has: "no response: " + pulled.err.Error(), unanswered: true}}
	}
	defer c.buffers.put(pulled.buffer)
	s := model.Decode(pulled.view, c.options(model.Observe))
	var out []Laggard
	for _, step := range p.Steps {
		if step.Skip {
			continue
		}
		if has, ok := step.done(s); !ok {
			out = append(out, Laggard{Member: t.name, ID: step.ID, Has: has})
		}
	}
	return out
}
