package traces

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

func newTracesPinCommand(f *cli.Factory) *cobra.Command {
	return withPinChange(f, true, &cobra.Command{
		Use:   "pin TRACE_ID...",
		Short: "Keep traces in tempod beyond the retention",
		Long: `Keep traces beyond the retention and the size limit. A pin also keeps spans that arrive later. Lookups by ID
return a pinned trace at any time; searches and metrics cover it only within the retention. --token-file must hold
an admin token.`,
		Example: `  ringctl traces pin 2f3e0cee77ae5dc9c17ade3689eb2e54 --reason "incident 42"`,
	})
}

func newTracesUnpinCommand(f *cli.Factory) *cobra.Command {
	return withPinChange(f, false, &cobra.Command{
		Use:   "unpin TRACE_ID...",
		Short: "Remove the pins of traces",
		Long: "Remove the pins of traces. Traces that are older than the retention are lost at once. " +
			"--token-file must hold an admin token.",
		Example: "  ringctl traces unpin 2f3e0cee77ae5dc9c17ade3689eb2e54",
	})
}

// withPinChange makes a command pin or unpin the traces of its arguments. It prints those that were changed.
func withPinChange(f *cli.Factory, pin bool, c *cobra.Command) *cobra.Command {
	o, reason := Options{Factory: f}, ""
	o.addFlags(c.Flags())
	c.Flags().StringVar(&reason, "reason", "", "reason for the change, for the audit logs")
	c.RunE = func(c *cobra.Command, args []string) (err error) {
		ids, err := parseTraceIDs(args)
		if err != nil {
			return cli.UsageError("%w", err)
		}
		if err := o.CheckWritable("pin"); err != nil {
			return err
		}
		api, err := o.API(c.Context())
		if err != nil {
			return err
		}
		defer api.Close()
		var changed []traceapi.Pin
		var errs []error
		for _, id := range ids {
			p, err := api.SetPin(c.Context(), id, pin, reason)
			o.auditTraces(c, c.Name()+"-trace", id.String(), reason, err)
			if errs = append(errs, err); err == nil {
				changed = append(changed, *p)
			}
		}
		if len(changed) > 0 {
			errs = append(errs, o.Out.Print(document.Pins(changed)))
		}
		return errors.Join(errs...)
	}
	return c
}

func newTracesPinsCommand(f *cli.Factory) *cobra.Command {
	o := Options{Factory: f}
	c := &cobra.Command{
		Use:     "pins",
		Short:   "List tempod's pinned traces",
		Example: "  ringctl traces pins --tenant team-a",
		RunE: func(c *cobra.Command, _ []string) error {
			api, err := o.API(c.Context())
			if err != nil {
				return err
			}
			defer api.Close()
			list, err := api.Pins(c.Context())
			if err != nil {
				return err
			}
			return o.Out.Print(document.Pins(list.Pins))
		},
	}
	o.addFlags(c.Flags())
	return c
}
