package traces

import (
	"cmp"
	"context"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

// followSearch prints the newest traces of a search, and then new ones until the context ends. Once a search has
// succeeded, it outlasts failures of the server.
func (o *tracesSearchOptions) followSearch(
	ctx context.Context, api explore.API, s traceclient.Search, fields []string,
) error {
	follower, err := explore.NewFollower(explore.FollowRequest{Query: s.Query, Start: s.Start, Spans: s.Spans})
	if err != nil {
		return cli.UsageError("%w", err)
	}
	found, err := follower.Next(ctx, api, o.Env.Now())
	if err != nil {
		return err
	}
	found.KeepLast(s.Limit)
	o.Out.Notes("following new traces; press Ctrl-C to stop")
	ctx, cancel := cli.WithLimit(ctx, o.followFor)
	defer cancel()
	printed, missing := false, ""
	for {
		if err == nil && len(found.Corrected) > 0 {
			o.Out.Once("a trace is listed again when its root, its first error or much of its duration arrives late")
			found.Traces = append(found.Corrected, found.Traces...)
		}
		if err == nil && len(found.Traces) > 0 {
			within := explore.Range{Start: found.Start, End: found.End}
			if err := explore.ResolveFields(ctx, api, s.Query, within, found.Spans); err != nil {
				o.Out.Once("warning: a column may have the values of several scopes: %v", err)
			}
			page := &traceclient.Results{Query: s.Query, Start: found.Start, End: found.End, Traces: found.Traces,
				Spans: found.Spans, Partial: found.Partial, Missing: found.Missing}
			d := o.document(page, fields)
			d.Table.Continues = true
			if err := o.Out.PrintNext(d, printed); err != nil {
				return err
			}
			printed = true
		}
		if err == nil && found.Partial {
			missing = found.Missing
			o.Out.Once("warning: the result is partial; missing: %s", missing)
		}
		if clock.Sleep(ctx, explore.FollowInterval) != nil {
			break
		}
		next, failed := follower.Next(ctx, api, o.Env.Now())
		if ctx.Err() != nil {
			break
		}
		found, err = next, failed
		if code := model.CodeOf(err); code == model.CodeUsage || code == model.CodeRefused {
			return err
		}
		if err != nil {
			o.Out.Once("warning: a search failed, and is repeated: %v", err)
		}
	}
	return cmp.Or(cli.EndOfWatch(ctx), err, partialError(missing != "", "result", missing))
}
