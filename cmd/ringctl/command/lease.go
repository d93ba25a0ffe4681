package command

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
)

// addHolderFlag adds the flag of commands that take a lease.
func addHolderFlag(c *cobra.Command, holder *string) {
	c.Flags().StringVar(holder, "holder", "", "`name` of the lease holder (default: USER@HOST)")
}

// keepLease renews a lease until release is called. It takes the results of the request for the lease: if the cluster
// has no store for it, the command continues with a warning.
func (f *factory) keepLease(ctx context.Context, h *client.Hold, err error) (release func(), _ error) {
	switch {
	case errors.Is(err, client.ErrNoLeaseStore):
		f.out.message("warning: %v; other callers do not see this step\nhint: %s", err, model.HintOf(err))
		return func() {}, nil
	case err != nil:
		return nil, err
	}
	end := h.Keep(ctx)
	return func() {
		if err := end(); err != nil {
			f.out.message("warning: the lease remains until it expires: %v", err)
		}
	}, nil
}
