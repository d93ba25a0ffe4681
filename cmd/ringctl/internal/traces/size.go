package traces

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
)

// tracesSizeOptions are the flags of ringctl traces size.
type tracesSizeOptions struct {
	Options
	within searchOptions
	limit  int
}

func newTracesSizeCommand(f *cli.Factory) *cobra.Command {
	o := tracesSizeOptions{Options: Options{Factory: f}, within: searchOptions{since: 7 * 24 * time.Hour}}
	c := &cobra.Command{
		Use:   "size",
		Short: "Rank attributes, services, span names and traces by their stored bytes",
		Long: `Show what takes the space in the bucket of tempod, also in the blocks that Tempo has written there. Every block
with spans in the range counts as a whole. The rows "attribute" and "other" together divide the size of these blocks,
and so do the services, and the span names. The rows "trace" name the traces with the most spans.

The size of an attribute with a column of its own is exact. A ~ marks an estimate: the size of a shared column, divided
by a sample of the spans.`,
		Example: "  ringctl traces size\n  ringctl traces size --tenant team-a --since 24h --limit 30",
		RunE:    func(c *cobra.Command, _ []string) error { return o.run(c.Context()) },
	}
	o.addFlags(c.Flags())
	o.within.addFlags(c)
	c.Flags().IntVar(&o.limit, "limit", 10, "largest `number` of rows of each ranking")
	return c
}

func (o *tracesSizeOptions) run(ctx context.Context) error {
	if err := checkLimit(o.limit); err != nil {
		return err
	}
	within, err := o.within.search("{}", o.Env.Now())
	if err != nil {
		return err
	}
	api, err := o.API(ctx)
	if err != nil {
		return err
	}
	defer api.Close()
	size, err := api.Size(ctx, within.Start, within.End, o.limit)
	if err != nil {
		return err
	}
	if err := o.Out.Print(document.TraceSize(size, o.traceLayout())); err != nil {
		return err
	}
	o.Out.Notes(document.SizeNotes(size)...)
	return partialError(len(size.Missing) > 0, "result", size.Missing...)
}
