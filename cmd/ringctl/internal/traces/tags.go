package traces

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/tracing/explore"
)

// tracesTagsOptions are the flags of ringctl traces tags.
type tracesTagsOptions struct {
	exploreOptions
	query string
	limit int
}

func newTracesTagsCommand(f *cli.Factory) *cobra.Command {
	var o tracesTagsOptions
	o.Factory = f
	c := &cobra.Command{
		Use:   "tags [ATTRIBUTE]",
		Short: "List the attributes of spans, or the values of one",
		Long:  "List the attributes that spans have, as a query spells them, or the values of one attribute.",
		Example: `  ringctl traces tags --service checkout
  ringctl traces tags span.http.route --query '{ status = error }'`,
		RunE: func(c *cobra.Command, args []string) error { return o.run(c.Context(), cli.First(args)) },
	}
	o.addFlags(c, "read only the spans of the service with this `name`")
	c.Flags().StringVar(&o.query, "query", "", "read only the spans that match this `condition` in braces")
	c.Flags().IntVar(&o.limit, "limit", 1000, "largest `number` of attributes or values")
	return c
}

func (o *tracesTagsOptions) run(ctx context.Context, attribute string) error {
	if err := checkLimit(o.limit); err != nil {
		return err
	}
	list, err := runExplore(ctx, &o.exploreOptions, func(api explore.API, r explore.Range) (*explore.TagList, error) {
		request := explore.TagsRequest{Attribute: attribute, Query: o.query, Service: o.service, Range: r, Limit: o.limit}
		return explore.Tags(ctx, api, request)
	})
	if err != nil {
		return err
	}
	if err := o.Out.Print(document.TraceTags(list)); err != nil {
		return err
	}
	if list.More {
		o.Out.Message("the result has reached --limit %d; there are more", o.limit)
	} else if len(list.Tags) == 0 {
		o.Out.Notes("nothing was found " + document.RangeNote(list.Coverage, 0))
	}
	return partialError(list.Partial, "result", list.Missing)
}
