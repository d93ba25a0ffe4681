package traces

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/tracing/explore"
)

// tracesMetricsOptions are the flags of ringctl traces metrics.
type tracesMetricsOptions struct {
	exploreOptions
	step                time.Duration
	instant, allowEmpty bool
	above, below        threshold
}

func newTracesMetricsCommand(f *cli.Factory) *cobra.Command {
	var o tracesMetricsOptions
	o.Factory = f
	c := &cobra.Command{
		Use:   "metrics QUERY",
		Short: "Compute metrics from spans, and check them against a threshold",
		Long: `Run a TraceQL metrics query. A terminal gets a chart for each series, and a pipe one line for each value.

With --fail-above or --fail-below, the exit code is 1 if any value is beyond the threshold. It is also 1 if there is no
value, or if the service has sent no spans, unless --allow-empty is set. A threshold is a number or a duration;
durations count in seconds. Quantiles are estimates.`,
		Example: `  ringctl traces metrics '{ status = error } | rate() by (resource.service.name)'
  ringctl traces metrics '{} | quantile_over_time(duration, .95)' --service checkout --instant --fail-above 800ms`,
		RunE: func(c *cobra.Command, args []string) error {
			if c.Flags().Changed("step") && (o.step < time.Second || o.step%time.Second != 0) {
				return cli.UsageError("invalid --step %s: use whole seconds, at least 1s", o.step)
			}
			return o.run(c.Context(), args[0])
		},
	}
	o.addFlags(c, "count only the spans of the service with this `name`")
	c.Flags().Var(cli.DurationValue(&o.step, 0), "step", "time between two values (default: about a 60th of the range)")
	c.Flags().BoolVar(&o.instant, "instant", false, "compute one value per series for the whole range")
	c.Flags().Var(&o.above, "fail-above", "exit with 1 if a value is above this threshold")
	c.Flags().Var(&o.below, "fail-below", "exit with 1 if a value is below this threshold")
	c.Flags().BoolVar(&o.allowEmpty, "allow-empty", false, "let a result without values pass the threshold")
	return cli.WithRules(c, cli.UnusedWith("step", "instant"), cli.Requires("allow-empty", "fail-above fail-below"))
}

func (o *tracesMetricsOptions) run(ctx context.Context, query string) error {
	m, err := runExplore(ctx, &o.exploreOptions, func(api explore.API, r explore.Range) (*explore.MetricsResult, error) {
		request := explore.MetricsRequest{Query: query, Service: o.service, Range: r, Step: o.step, Instant: o.instant}
		request.NeedsSpans = (o.above.text != "" || o.below.text != "") && !o.allowEmpty
		return explore.Metrics(ctx, api, request)
	})
	if err != nil {
		return err
	}
	charts := o.drawsCharts() && !o.instant
	if err := o.Out.Print(document.TraceMetrics(m, o.traceLayout(), charts)); err != nil {
		return err
	}
	if len(m.Series) == 0 {
		o.Out.Notes("no series " + document.RangeNote(m.Coverage, 0))
	} else if charts {
		o.Out.Notes(document.RangeNote(m.Coverage, m.Step))
	}
	if m.Partial {
		return partialError(true, "result", m.Missing)
	}
	return o.check(m)
}

// check returns an error if a value is beyond a threshold, or if a threshold has no value to check.
func (o *tracesMetricsOptions) check(m *explore.MetricsResult) error {
	if o.above.text == "" && o.below.text == "" {
		return nil
	}
	var values, beyond int
	var firstBeyond string
	for _, s := range m.Series {
		for _, p := range s.Points {
			unfinished := p.Time.After(m.End)
			if unfinished && o.above.text == "" {
				continue
			}
			values++
			side := o.sideOf(p.Value, unfinished)
			if side == "" {
				continue
			}
			if beyond++; beyond == 1 {
				firstBeyond = fmt.Sprintf("%s is %s at %s, %s", s.Name, document.MetricValue(m, p.Value),
					p.Time.Format(time.RFC3339), side)
			}
		}
	}
	if m.Estimated && values > 0 {
		o.Out.Message("quantiles are estimates, within 6.25%% on tempod and a factor of 2 on Tempo; " +
			"for an exact gate, count the spans above a duration")
	}
	switch {
	case values == 0 && !o.allowEmpty:
		return model.Fail(model.CodeNo, "", "check the query and the range, or set --allow-empty",
			"there is no value to check")
	case beyond > 0:
		return model.Fail(model.CodeNo, "", "", "%s (%d of %s)", firstBeyond, beyond, document.Count(values, "value"))
	case m.Absent != "":
		return model.Fail(model.CodeNo, "", "check the names, the tenant and the range, or set --allow-empty",
			"there is nothing to check: no span matches %s", m.Absent)
	}
	return nil
}

// sideOf names the threshold that a value is beyond; "" if there is none. The value of an unfinished step is
// never too low, because a rate or a count still grows.
func (o *tracesMetricsOptions) sideOf(value float64, unfinished bool) string {
	switch {
	case o.above.text != "" && value > o.above.value:
		return "above " + o.above.text
	case o.below.text != "" && value < o.below.value && !unfinished:
		return "below " + o.below.text
	}
	return ""
}

// threshold is the value of a flag: a number, or a duration in seconds. Its text is "" unless it is set.
type threshold struct {
	text  string
	value float64
}

// Type implements pflag.Value.
func (*threshold) Type() string { return "number" }

// String implements pflag.Value.
func (t *threshold) String() string { return t.text }

// Set implements pflag.Value.
func (t *threshold) Set(text string) error {
	if value, err := strconv.ParseFloat(text, 64); err == nil && !math.IsNaN(value) && !math.IsInf(value, 0) {
		*t = threshold{text, value}
		return nil
	}
	d, err := humanize.ParseDuration(text)
	if err != nil {
		return errors.New("use a number such as 0.5 or a duration such as 800ms")
	}
	*t = threshold{text, d.Seconds()}
	return nil
}
