package show

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
)

// generatorsOptions are the flags of ringctl generators.
type generatorsOptions struct {
	*cli.Factory
}

func newGeneratorsCommand(f *cli.Factory) *cobra.Command {
	o := generatorsOptions{Factory: f}
	c := &cobra.Command{
		Use:   "generators",
		Short: "List the series, spans and dropped spans of metrics-generators by tenant",
		Long: `List for each tenant what the metrics-generators report: active series and their limit, received spans,
spans that are missing in the metrics, and the label with the most values.

ringctl finds generators and distributors in their rings and reads the metrics of each process at its address and
--http-port. With --http, it reads the metrics at the given URLs instead.`,
		Example: "  ringctl generators\n  ringctl generators --http http://metrics-generator-0:3200,http://distributor-0:3200\n  ringctl members metrics-generator",
		RunE:    func(c *cobra.Command, _ []string) error { return o.run(c.Context()) },
	}
	return cli.WithRules(c, cli.Unused(cli.QuorumFlags+" kafka-config"))
}

func (o *generatorsOptions) run(ctx context.Context) error {
	cl, urls, err := o.Cluster.Servers(ctx, "metrics-generator", "distributor")
	if err != nil {
		return err
	}
	tenants, unreached := cl.Generators(ctx, urls)
	if unreached == nil && len(tenants) == 0 {
		return &model.Error{Code: model.CodeNo, Err: errors.New("no process has generated metrics"), Hint: "start tempod with the target metrics-generator"}
	}
	if err := o.Out.Print(document.Generators(tenants)); err != nil {
		return err
	}
	return unreached
}
