package traces

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
)

func newTracesLossesCommand(f *cli.Factory) *cobra.Command {
	o := Options{Factory: f}
	c := &cobra.Command{
		Use:   "losses",
		Short: "List the spans that tempod has lost with damaged or absent disks",
		Long: `List the replicas with spans that no other replica may have. STATE says whether the disk is damaged or absent.
Queries about the time between FROM and TO then fail or are marked as partial, for every tenant, until you accept the
loss with 'ringctl traces accept-loss'. An absent disk that was given up stays in the list for 30 days.`,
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

func newTracesAcceptLossCommand(f *cli.Factory) *cobra.Command {
	o, reason := Options{Factory: f}, ""
	c := &cobra.Command{
		Use:   "accept-loss INSTANCE",
		Short: "Accept that a tempod replica has lost spans",
		Long: `Accept the loss that 'ringctl traces losses' shows for an instance. Queries over the affected time range
succeed again, without the lost spans and without a notice. This cannot be undone. --token-file must hold the token
of tempod's ring_admin.token_file, or a token with admin access to all tenants.`,
		Example: `  ringctl traces accept-loss tempod-0 --reason "disk replaced" --token-file admin-token`,
		RunE: func(c *cobra.Command, args []string) error {
			if strings.TrimSpace(reason) == "" {
				return cli.UsageError("--reason is required")
			}
			if err := o.CheckWritable("accept-loss"); err != nil {
				return err
			}
			api, err := o.API(c.Context())
			if err != nil {
				return err
			}
			defer api.Close()
			list, err := api.AcceptLoss(c.Context(), args[0], reason)
			o.auditTraces(c, "accept-loss", args[0], reason, err)
			if err != nil {
				return err
			}
			o.Out.Message("accepted this loss; queries over the affected time range succeed again")
			return o.Out.Print(document.Losses(list))
		},
	}
	o.addFlags(c.Flags())
	c.Flags().StringVar(&reason, "reason", "", "reason for the change, for the audit logs (required)")
	return c
}
