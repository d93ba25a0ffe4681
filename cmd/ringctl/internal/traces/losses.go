package traces

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

func newTracesLossesCommand(f *cli.Factory) *cobra.Command {
	o := Options{Factory: f}
	c := &cobra.Command{
		Use:   "losses",
		Short: "List the spans that tempod has lost with damaged or absent disks",
		Long: `List the replicas with spans that no other replica may have. STATE says whether the disk is damaged or absent.
Queries that may need these spans fail or are marked as partial, for every tenant, until you accept the loss with
'ringctl traces accept-loss'. An absent disk that was given up stays in the list for 30 days.`,
		Example: "  ringctl traces losses",
		RunE: func(c *cobra.Command, _ []string) error {
			api, err := o.API(c.Context())
			if err != nil {
				return err
			}
			defer api.Close()
			list, err := api.Losses(c.Context())
			if err != nil {
				return err
			}
			if err := o.Out.Print(document.Losses(list)); err != nil || len(list.Missing) == 0 {
				return err
			}
			return model.Fail(model.CodeNoView, "losses", "retry when all replicas run",
				"the list may be incomplete: %s", strings.Join(list.Missing, "; "))
		},
	}
	o.addFlags(c.Flags())
	return c
}

// acceptOptions are the flags of ringctl traces accept-loss.
type acceptOptions struct {
	Options
	reason string
	yes    bool
}

func newTracesAcceptLossCommand(f *cli.Factory) *cobra.Command {
	o := acceptOptions{Options: Options{Factory: f}}
	c := &cobra.Command{
		Use:   "accept-loss INSTANCE",
		Short: "Accept that a tempod replica has lost spans",
		Long: `Accept the loss that 'ringctl traces losses' shows for an instance. When no other loss is left for a time
range, queries over it succeed again, without the lost spans and without a notice. This cannot be undone, so at a
terminal ringctl shows the loss and asks first. --token-file must hold the token of tempod's ring_admin.token_file,
or a token with admin access to all tenants.`,
		Example: `  ringctl traces accept-loss tempod-0 --reason "disk replaced" --token-file admin-token`,
		RunE:    func(c *cobra.Command, args []string) error { return o.run(c, args[0]) },
	}
	o.addFlags(c.Flags())
	c.Flags().StringVar(&o.reason, "reason", "", "reason for the change, for the audit logs (required)")
	c.Flags().BoolVarP(&o.yes, "yes", "y", false, "confirm without a prompt")
	return c
}

func (o *acceptOptions) run(c *cobra.Command, id string) error {
	if strings.TrimSpace(o.reason) == "" {
		return cli.UsageError("--reason is required")
	}
	if err := o.CheckWritable(ringapi.ActionAcceptLoss); err != nil {
		return err
	}
	ctx := c.Context()
	api, err := o.API(ctx)
	if err != nil {
		return err
	}
	defer api.Close()
	if err := o.confirm(ctx, api, id); err != nil {
		return err
	}
	accepted, err := api.AcceptLoss(ctx, id, o.reason)
	o.auditTraces(c, ringapi.ActionAcceptLoss, id, o.reason, err)
	if err != nil {
		return err
	}
	done := "accepted this loss"
	if len(accepted.Losses) == 0 {
		done = id + " has no loss left to accept"
	}
	left, err := api.Losses(ctx)
	o.Out.Message("%s; %s", done, describeLeft(left, err))
	return o.Out.Print(document.Losses(accepted))
}

// confirm shows a person the spans that would be given up, and asks as ringctl forget does. A script has said what it
// gives up by the name of the command and its argument.
func (o *acceptOptions) confirm(ctx context.Context, api *traceclient.Client, id string) error {
	if o.yes || !o.Env.StdinTerminal {
		return nil
	}
	list, err := api.Losses(ctx)
	if err != nil {
		return err
	}
	p := &client.Plan{Action: "give up the spans of", Danger: client.Harmless, Steps: []client.Step{{ID: id}}}
	for _, l := range list.Losses {
		if instance, _, _ := strings.Cut(l.Instance, "@"); l.State != traceapi.LossGivenUp &&
			(l.Instance == id || instance == id) {
			o.Out.Message("%s may have the last copy of spans from %s to %s; these would be lost", l.Instance,
				model.FormatTime(l.From), model.FormatTime(l.To))
			p.Danger = client.Moderate
		}
	}
	return (&cli.ConfirmOptions{Factory: o.Factory}).AskToConfirm(ctx, p)
}

// describeLeft reports whether queries succeed, according to the losses that are listed now.
func describeLeft(list *traceapi.LossList, err error) string {
	if err != nil || len(list.Missing) > 0 {
		return "not all replicas could be asked for other losses; see: ringctl traces losses"
	}
	var names []string
	for _, l := range list.Losses {
		if l.State != traceapi.LossGivenUp {
			names = append(names, l.Instance)
		}
	}
	if len(names) > 0 {
		return "queries still fail because of " + model.JoinSome(names)
	}
	return "no other loss is left"
}
