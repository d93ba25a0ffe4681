package show

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/traces"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/judge/load"
	"github.com/ringctl/ringctl/internal/ops/resolve"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// tenantsOptions are the flags of ringctl tenants.
type tenantsOptions struct {
	cli.ShowOptions
	cli.LoadOptions
	instance, sortBy string
	api              traces.Options
}

func newTenantsCommand(f *cli.Factory) *cobra.Command {
	o := tenantsOptions{ShowOptions: cli.ShowOptions{Factory: f}, api: traces.Options{Factory: f}}
	c := &cobra.Command{
		Use:   "tenants [TENANT]",
		Short: "List tenants with their writes, queries and limits",
		Long: `List what each tenant writes, the busiest first. ringctl reads the metrics of the distributors and
ingesters twice, so it needs no Prometheus.

  SPANS/S  accepted per second, in the product's unit; "+" if a distributor could not be read
  REFUSED  discarded per second, and the most frequent REASON
  LIMIT    the used share of the NEAREST limit on any instance; "?" if only its default is known
  SHARD    the shuffle shard size
  STORED   the size of its blocks

For tempod, QUERIES and JOB TIME sum up the rows of ringctl queries, with and without --recent. OWN LIMITS are set for
this tenant alone; JSON has all limits with their sources.

With a tenant, list its load on each instance, and its limits. With --instance, list the tenants of that instance. SHARE
is then the tenant's part of the instance's load, and "~" marks an estimate for products whose ingesters do not count by
tenant. To show a tenant that is called limit, write: ringctl tenants -- limit`,
		Example: "  ringctl tenants\n  ringctl tenants --sort limit --window 30s\n  ringctl tenants team-a\n" +
			"  ringctl tenants --instance ingester-3",
		Args:              cli.MatchUsage,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              func(c *cobra.Command, args []string) error { return o.run(c.Context(), cli.First(args)) },
	}
	c.Flags().StringVar(&o.instance, "instance", "", "list the tenants of this `instance`")
	c.Flags().StringVar(&o.sortBy, "sort", load.Orders[0], "sort by "+strings.Join(load.Orders, ", "))
	_ = c.RegisterFlagCompletionFunc("instance", f.CompleteMembers)
	_ = c.RegisterFlagCompletionFunc("sort", cli.Fixed(load.Orders...))
	o.AddWindowFlag(c, false)
	traces.AddFlags(c.Flags(), &o.api.Given, "api otlp tenant")
	c.AddCommand(traces.NewLimitCommand(f))
	return cli.WithRules(c, cli.UnusedWith("sort token-file", "instance"), cli.Unused("kafka-config"))
}

func (o *tenantsOptions) run(ctx context.Context, tenant string) error {
	if !slices.Contains(load.Orders, o.sortBy) {
		return cli.UsageError("invalid --sort %q: use %s", o.sortBy, strings.Join(load.Orders, ", "))
	}
	if tenant != "" && o.sortBy != load.Orders[0] {
		return cli.UsageError("--sort orders the list of all tenants, and takes no tenant")
	}
	o.Cluster.ShowsLoad = true
	return o.Show(ctx, func(s *model.Snapshot) (*render.Document, error) {
		if err := o.resolveInstance(s); err != nil {
			return nil, err
		}
		r, err := o.Measure(ctx, o.Factory, s, (*load.Meter).Measure)
		if err != nil {
			return nil, err
		}
		details := o.readDetails(ctx, s)
		sorted := slices.SortedStableFunc(slices.Values(details.WithReaders(r.Tenants)), load.Order(o.sortBy))
		all := document.Tenants(s, sorted, details)
		switch t := r.Tenant(tenant); {
		case t != nil:
			for _, x := range t.Refusals {
				o.Out.Notes(strings.TrimSuffix(fmt.Sprintf("%s %s/s are refused: %s, by %s",
					humanize.Number(x.Rate), cmp.Or(x.Unit, t.Unit), x.Reason, x.Setting), ", by "))
			}
		case s.Probes().TenantCap(tenant) != "":
			return nil, model.Fail(model.CodeNo, "tenants", "raise "+s.Probes().TenantCap(tenant),
				"all writes of %q are refused, because distributors have too many tenants", tenant)
		case tenant != "" && !slices.Contains(all.Names, tenant):
			return nil, model.NotFound("tenant", tenant, all.Names)
		case tenant == "" && o.instance == "":
			return all, nil
		}
		d := document.TenantParts(s, r.Parts(tenant, o.instance), tenant == "")
		d.Notes = details.Describe(tenant)
		return d, nil
	})
}

// readDetails asks tempod for the queries and the limits of tenants. The writes are worth showing without them.
func (o *tenantsOptions) readDetails(ctx context.Context, s *model.Snapshot) document.TenantDetails {
	if o.instance != "" || !product.Named(s.Probes().Product()).Native {
		return document.TenantDetails{}
	}
	details, err := o.api.TenantQueries(ctx)
	if err != nil {
		o.Out.Once("warning: the queries and limits of tenants are unknown: %v", err)
	}
	return details
}

// resolveInstance replaces --instance by the exact name of an instance that stores writes.
func (o *tenantsOptions) resolveInstance(s *model.Snapshot) error {
	if o.instance == "" {
		return nil
	}
	ids, err := o.NamesIn(s).Instances("", o.instance)
	if err != nil {
		return err
	}
	var known []string
	for i := range s.Rings {
		if name := s.Rings[i].Name; load.Measures(s, name) {
			known = append(known, resolve.IDs(s, name)...)
		}
	}
	o.instance = ids[0]
	if len(known) > 0 && !slices.Contains(known, o.instance) {
		return model.NotFound("ingester", o.instance, known)
	}
	return nil
}
