package command

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/engine/trace"
	"github.com/ringctl/ringctl/internal/tracetree"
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
	trees, err := o.getTraces(ctx, []string{text})
	if err != nil {
		return err
	}
	tree := trees[0]
	if err := o.out.print(document.Trace(tree, o.traceLayout())); err != nil {
		return err
	}
	o.out.notes(document.TraceNotes(tree, o.traceLayout())...)
	return partialError(tree.Partial, "trace", tree.Missing)
}

// getTraces reads the traces that arguments name. It checks all IDs before it connects.
func (o *traceOptions) getTraces(ctx context.Context, args []string) (trees []*tracetree.Trace, _ error) {
	var ids []trace.ID
	for _, arg := range args {
		id, err := trace.ParseID(arg)
		if err != nil {
			return nil, usageError("%w", err)
		}
		ids = append(ids, id)
	}
	api, err := o.api(ctx)
	if err != nil {
		return nil, err
	}
	defer api.Close()
	for _, id := range ids {
		tree, err := api.Get(ctx, id)
		if err != nil {
			return nil, err
		}
		trees = append(trees, tree)
	}
	return trees, nil
}
