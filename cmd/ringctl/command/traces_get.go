package command

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/engine/trace"
)

// tracesGetOptions are the flags of ringctl traces get.
type tracesGetOptions struct {
	traceOptions
}

func newTracesGetCommand(f *factory) *cobra.Command {
	o := tracesGetOptions{traceOptions{factory: f}}
	c := &cobra.Command{
		Use:   "get TRACE_ID",
		Short: "Show a trace as a waterfall",
		Long: `Show the spans of a trace as a waterfall, with errors and the critical path: the spans that the trace waited for.

-o wide adds IDs and times, and -o yaml and -o json add attributes, events and links. Characters that could control a terminal
are escaped in all formats; ringctl traces export writes a trace unchanged. The exit code is 4 if the trace is not found.`,
		Example: "  ringctl traces get 2f3e0cee77ae5dc9c17ade3689eb2e54\n  ringctl traces get 2f3e0cee77ae5dc9c17ade3689eb2e54 --tenant team-a -o yaml",
		RunE:    func(c *cobra.Command, args []string) error { return o.run(c.Context(), args[0]) },
	}
	o.addFlags(c.Flags())
	return c
}

func (o *tracesGetOptions) run(ctx context.Context, text string) error {
	id, err := trace.ParseID(text)
	if err != nil {
		return usageError("%w", err)
	}
	api, err := o.api(ctx)
	if err != nil {
		return err
	}
	defer api.Close()
	tree, err := api.Get(ctx, id)
	if err != nil {
		return err
	}
	if err := o.out.print(document.Trace(tree, o.traceLayout())); err != nil {
		return err
	}
	o.out.notes(document.TraceNotes(tree, o.traceLayout())...)
	return partialError(tree.Partial, "trace", tree.Missing)
}
