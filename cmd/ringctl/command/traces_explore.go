package command

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/internal/explore"
)

// exploreOptions are the flags that the commands on top of package explore share.
type exploreOptions struct {
	traceOptions
	within  searchOptions
	service string
}

func (o *exploreOptions) addFlags(c *cobra.Command, serviceUsage string) {
	o.traceOptions.addFlags(c.Flags())
	o.within.addFlags(c)
	addServiceFlag(c, &o.service, serviceUsage)
}

// addServiceFlag adds --service. It refuses an empty name, as from a variable that is not set.
func addServiceFlag(c *cobra.Command, service *string, usage string) {
	c.Flags().Func("service", usage, func(name string) error {
		if name == "" {
			return errors.New("the name is empty")
		}
		*service = name
		return nil
	})
}

// runExplore connects, and calls a function of package explore with the chosen range.
func runExplore[T any](
	ctx context.Context, o *exploreOptions, call func(explore.API, explore.Range) (*T, error),
) (*T, error) {
	s, err := o.within.search("{}", o.env.Now())
	if err != nil {
		return nil, err
	}
	api, err := o.api(ctx)
	if err != nil {
		return nil, err
	}
	defer api.Close()
	result, err := call(api, explore.Range{Start: s.Start, End: s.End})
	if _, ok := errors.AsType[explore.InputError](err); ok {
		return nil, usageError("%w", err)
	}
	return result, err
}

// drawsCharts reports whether the output is a table on a terminal.
func (o *exploreOptions) drawsCharts() bool { return o.env.StdoutTerminal && o.out.format.ForPeople() }

func checkLimit(limit int) error {
	if limit < 1 {
		return usageError("invalid --limit %d: the minimum is 1", limit)
	}
	return nil
}
