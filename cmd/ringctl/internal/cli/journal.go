package cli

import (
	"cmp"
	"context"

	"github.com/ringctl/ringctl/client"
)

// Record adds what a command has done to the journal of a tempod cluster, also after an interrupt. Its author is the
// user, unless op names one. A failure is only a warning, because the deed itself has succeeded.
func (f *Factory) Record(ctx context.Context, cl *client.Client, op client.Operation) {
	origin := f.AuditEntry("", "")
	op.Actor = cmp.Or(op.Actor, origin.User+"@"+origin.Host)
	if err := cl.Record(context.WithoutCancel(ctx), op); err != nil {
		f.Out.Message("warning: the journal lacks this %s: %v", op.Action, err)
	}
}
