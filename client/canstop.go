package client

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// joinWait bounds the wait for an instance that is about to become ACTIVE, and for gossip to spread that.
const joinWait = 2 * time.Second

// CanStop is [model.CanStop] on the current views. A no is checked again for a moment while a running instance is joining.
// unreachable lists the nodes that gave no view, and is nil if there are none.
func (c *Client) CanStop(ctx context.Context, stop model.StopRequest) (*model.StopResult, *UnreachableError, error) {
	d, err := c.decideStop(ctx, stop)
	return d.result, d.unreachable, err
}

// stopDecision is a result with the views that it rests on.
type stopDecision struct {
	result      *model.StopResult
	views       []*model.Snapshot
	unreachable *UnreachableError
}

func (c *Client) decideStop(ctx context.Context, stop model.StopRequest) (stopDecision, error) {
	d, err := c.decideStopOnce(ctx, stop)
	for first := time.Now(); err == nil && !d.result.OK && d.joining() && time.Since(first) < joinWait; {
		if err := clock.Sleep(ctx, joinWait/4); err != nil {
			return stopDecision{}, err
		}
		d, err = c.decideStopOnce(ctx, stop)
	}
	return d, err
}

func (c *Client) decideStopOnce(ctx context.Context, stop model.StopRequest) (d stopDecision, err error) {
	if d.views, err = c.Views(ctx); len(d.views) == 0 || err != nil && !errors.As(err, &d.unreachable) {
		return d, err
	}
	d.result, err = model.CanStop(d.views, stop)
	return d, err
}

// joining reports whether a view shows an instance of a checked ring that responds and is not yet ACTIVE.
func (d stopDecision) joining() bool {
	joins := func(i model.Instance) bool {
		return (i.State == "JOINING" || i.State == "PENDING") && i.Process() != nil
	}
	for _, v := range d.views {
		for i := range v.Rings {
			if r := &v.Rings[i]; slices.Contains(d.result.Rings, r.Name) && slices.ContainsFunc(r.Instances, joins) {
				return true
			}
		}
	}
	return false
}
