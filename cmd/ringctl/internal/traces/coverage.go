package traces

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

// coverOptions are the flags with which a deletion or an export selects traces together with a query.
type coverOptions struct {
	searchOptions
	all bool
}

// allRule refuses a range beside --all.
var allRule = cli.UnusedWith("since start end", "all")

func (o *coverOptions) addFlags(c *cobra.Command) {
	o.searchOptions.addFlags(c)
	c.Flags().BoolVar(&o.all, "all", false, "search everything that tempod stores, pinned traces too, instead of a range")
}

// cover divides a search into slices, and returns a function that reports the start of each.
func (o *coverOptions) cover(
	ctx context.Context, api *traceclient.Client, s traceclient.Search, progress *transferProgress,
) (*traceclient.Coverage, func(slice int), error) {
	c, err := api.Cover(ctx, s, o.all, progress.Env.Now())
	return c, func(slice int) {
		if len(c.Slices) > 1 {
			progress.step = fmt.Sprintf("; slice %d of %d, from %s", slice+1, len(c.Slices),
				c.Slices[slice].Start.Format(time.RFC3339))
		}
	}, err
}

// noteUnsearched prints what a range has left out.
func noteUnsearched(out *cli.Printer, unsearched []string) {
	if len(unsearched) > 0 {
		out.Message("stored, but outside the range and not searched: %s; use --all instead of a range to include them",
			strings.Join(unsearched, "; "))
	}
}
