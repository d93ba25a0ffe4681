package traces

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/tracing/explore"
)

// exploreOptions are the flags that the commands on top of package explore share.
type exploreOptions struct {
	Options
	within  searchOptions
	service string
	place   explore.Place
}

func (o *exploreOptions) addFlags(c *cobra.Command, serviceUsage string) {
	o.Options.addFlags(c.Flags())
	o.within.addFlags(c)
	addNameFlag(c, "service", &o.service, serviceUsage)
	addPlaceFlags(c, &o.place)
}

// addPlaceFlags adds --environment and --service-namespace. The flag --namespace selects the cluster itself.
func addPlaceFlags(c *cobra.Command, p *explore.Place) {
	addNameFlag(c, "environment", &p.Environment, "only the spans of the deployment environment with this `name`")
	addNameFlag(c, "service-namespace", &p.Namespace, "only the spans of services in the namespace with this `name`")
}

// noteMix warns if a result adds up several deployments.
func (o *exploreOptions) noteMix(c explore.Coverage) {
	if c.Mixed != nil {
		o.Out.Message("the result mixes %s; choose one with --environment or --service-namespace", c.Mixed)
	}
}

// addNameFlag adds a flag that refuses an empty name, as from a variable that is not set.
func addNameFlag(c *cobra.Command, flag string, value *string, usage string) {
	c.Flags().Func(flag, usage, func(name string) error {
		if name == "" {
			return errors.New("the name is empty")
		}
		*value = name
		return nil
	})
}

// runExplore connects, and calls a function of package explore with the chosen range.
func runExplore[T any](
	ctx context.Context, o *exploreOptions, call func(explore.API, explore.Range) (*T, error),
) (*T, error) {
	s, err := o.within.search("{}", o.Env.Now())
	if err != nil {
		return nil, err
	}
	api, err := o.API(ctx)
	if err != nil {
		return nil, err
	}
	defer api.Close()
	result, err := call(explore.In(api, o.place), explore.Range{Start: s.Start, End: s.End})
	if _, ok := errors.AsType[explore.InputError](err); ok {
		return nil, cli.UsageError("%w", err)
	}
	return result, err
}

// drawsCharts reports whether the output is a table on a terminal.
func (o *exploreOptions) drawsCharts() bool { return o.Env.StdoutTerminal && o.Out.Format.ForPeople() }

func checkLimit(limit int) error {
	if limit < 1 {
		return cli.UsageError("invalid --limit %d: the minimum is 1", limit)
	}
	return nil
}
