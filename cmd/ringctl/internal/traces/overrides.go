package traces

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

// overrideOptions are the flags of ringctl queries block and ringctl tenants limit.
type overrideOptions struct {
	Options
	reason string
	lasts  time.Duration
	lift   bool
}

const overridesHelp = `The change reaches all processes within seconds, survives restarts, and ends by itself
after --for. If the cluster has tokens, --token-file must hold the token of ring_admin.token_file, or one with admin
access to all tenants. Otherwise tempod takes the change only over loopback, which includes --kube.`

func (o *overrideOptions) addChangeFlags(c *cobra.Command, reasonUsage string) *cobra.Command {
	c.Flags().StringVar(&o.reason, "reason", "", reasonUsage)
	c.Flags().Var(cli.DurationValue(&o.lasts, traceapi.DefaultOverrideTime), "for", "how long the change lasts")
	c.Flags().BoolVar(&o.lift, "lift", false, "end the change now")
	return cli.WithRules(c, cli.UnusedWith("for", "lift"), cli.Unused(ringFlags),
		cli.UnusedWith(cli.DiscoveryFlags, "api"))
}

func newBlockCommand(f *cli.Factory) *cobra.Command {
	o := overrideOptions{Options: Options{Factory: f}}
	c := &cobra.Command{
		Use:   "block [ID...]",
		Short: "Block the queries of a form for a while",
		Long: `Refuse a tenant's queries that differ from the given one only in their values. Their callers get
status 400 with the reason. ID is a row of ringctl queries, with or without --recent. Queries that run already go on;
ringctl queries cancel ends them. Without an ID, list the blocks that this command has set.

` + overridesHelp,
		Example: `  ringctl queries block 5f0c81d2a9e4 --reason "this panel overloads the queriers" --for 4h
  ringctl queries block
  ringctl queries block 5f0c81d2a9e4 --lift`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              o.block,
	}
	o.addFlags(c.Flags())
	return o.addChangeFlags(c, "reason for the callers of the queries, and for the audit logs")
}

func (o *overrideOptions) block(c *cobra.Command, ids []string) error {
	if len(ids) == 0 {
		return o.list(c, "the ID of a query", (*traceapi.Override).IsBlock)
	}
	if o.lift {
		return o.liftAll(c, ids)
	}
	var requests []traceapi.OverrideRequest
	for _, id := range ids {
		requests = append(requests, traceapi.OverrideRequest{Query: id, Tenant: o.Given.Tenant})
	}
	return o.set(c, "block-query", requests)
}

// NewLimitCommand returns ringctl tenants limit.
func NewLimitCommand(f *cli.Factory) *cobra.Command {
	o := overrideOptions{Options: Options{Factory: f}}
	c := &cobra.Command{
		Use:   "limit [TENANT] [KEY=VALUE...]",
		Short: "Show the limits of a tenant of tempod, or change them for a while",
		Long: `Change limits of a tenant. Keys and values are those of the overrides file, and a key needs no section.
With only a tenant, list these limits with their sources. Without a tenant, list the changes that are in force. --lift
ends the changes of the given keys, or all changes of the tenant's limits.

` + overridesHelp,
		Example: `  ringctl tenants limit team-a
  ringctl tenants limit team-a rate_limit_bytes=1000000 burst_size_bytes=5000000 --reason "a loop sends spans"
  ringctl tenants limit team-a max_search_duration=6h --for 30m --reason "INC-42"
  ringctl tenants limit team-a --lift`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              o.limit,
	}
	AddFlags(c.Flags(), &o.Given, "otlp tenant")
	return o.addChangeFlags(c, "reason for the list of limits, and for the audit logs")
}

func (o *overrideOptions) limit(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return o.list(c, "a tenant", func(x *traceapi.Override) bool { return !x.IsBlock() })
	}
	name := args[0]
	if err := tenant.Valid(name); err != nil {
		return cli.UsageError("%w; the first argument is the tenant", err)
	}
	values := map[string]string{}
	for _, arg := range args[1:] {
		short, value, hasValue := strings.Cut(arg, "=")
		key, err := tenant.AdjustableKey(short)
		_, isRepeated := values[key]
		switch {
		case err != nil:
			return cli.UsageError("%w", err)
		case isRepeated:
			return cli.UsageError("%s is given twice", key)
		case o.lift && hasValue:
			return cli.UsageError("--lift takes keys without values")
		case !o.lift && value == "":
			return cli.UsageError("%s has no value; write %s=VALUE", key, short)
		}
		values[key] = value
	}
	switch {
	case o.lift:
		return o.liftLimits(c, name, values)
	case len(values) == 0:
		return o.showLimits(c, name)
	}
	if err := o.set(c, "limit-tenant", []traceapi.OverrideRequest{{Tenant: name, Limits: values}}); err != nil {
		return err
	}
	if values["ingestion.rate_limit_bytes"] != "" && values["ingestion.burst_size_bytes"] == "" {
		o.Out.Notes("the tenant may still send its burst_size_bytes at once; set that too for an immediate effect")
	}
	return nil
}

// withAPI calls use with a client that names no tenant, as an operator does.
func (o *Options) withAPI(ctx context.Context, use func(*traceclient.Client) error) error {
	api, err := o.API(ctx)
	if err != nil {
		return err
	}
	defer api.Close()
	return use(api.ForTenant(""))
}

// checkReadsOnly refuses the flags of a change in a command line that lacks the subject of one.
func checkReadsOnly(c *cobra.Command, lacking string) error {
	if flag := cli.FirstGiven(c, "lift reason for"); flag != "" {
		return cli.UsageError("--%s requires %s", flag, lacking)
	}
	return nil
}

// list prints the overrides of one kind.
func (o *overrideOptions) list(c *cobra.Command, lacking string, isOfKind func(*traceapi.Override) bool) error {
	if err := checkReadsOnly(c, lacking); err != nil {
		return err
	}
	return o.withAPI(c.Context(), func(api *traceclient.Client) error {
		list, err := api.ForTenant(o.Given.Tenant).Overrides(c.Context())
		if err != nil {
			return err
		}
		list.Overrides = slices.DeleteFunc(list.Overrides, func(x traceapi.Override) bool { return !isOfKind(&x) })
		if o.Given.Tenant != "" {
			defer o.Out.Notes("only the blocks of " + o.Given.Tenant + " are listed; leave out --tenant to see all")
		}
		if len(list.Overrides) == 0 {
			defer o.Out.Notes("none is in force; the overrides file may have others")
		}
		return o.Out.Print(document.Overrides(list, o.traceLayout()))
	})
}

func (o *overrideOptions) showLimits(c *cobra.Command, name string) error {
	if err := checkReadsOnly(c, "a limit, such as rate_limit_bytes=1000000"); err != nil {
		return err
	}
	return o.withAPI(c.Context(), func(api *traceclient.Client) error {
		list, err := api.ForTenant(name).Limits(c.Context()) // a token that may not read the tenant is then refused
		if err != nil {
			return err
		}
		return o.Out.Print(document.Limits(list.Of(name)))
	})
}

// set sends requests with the reason and the duration of the flags.
func (o *overrideOptions) set(c *cobra.Command, action string, requests []traceapi.OverrideRequest) error {
	if strings.TrimSpace(o.reason) == "" {
		return cli.UsageError("--reason is required")
	}
	if o.lasts < time.Second {
		return cli.UsageError("invalid --for %s: use at least 1s; a permanent change belongs in the overrides file",
			o.lasts)
	}
	var subjects []string
	for _, req := range requests {
		subjects = append(subjects, strings.TrimSpace(req.Tenant+" "+req.Query))
	}
	return o.change(c, action, subjects, func(api *traceclient.Client, i int) (*traceapi.OverrideList, error) {
		requests[i].Reason = o.reason
		requests[i].Seconds = o.lasts.Seconds()
		return api.Override(c.Context(), requests[i])
	})
}

// liftLimits lifts the overrides of some keys of a tenant, or of all its keys.
func (o *overrideOptions) liftLimits(c *cobra.Command, name string, keys map[string]string) error {
	var ids []string
	for key := range keys {
		ids = append(ids, traceapi.LimitID(name, key))
	}
	if len(ids) > 0 {
		slices.Sort(ids)
		return o.liftAll(c, ids)
	}
	err := o.withAPI(c.Context(), func(api *traceclient.Client) error {
		list, err := api.Overrides(c.Context())
		for _, x := range list.Overrides {
			if x.Tenant == name && !x.IsBlock() {
				ids = append(ids, x.ID)
			}
		}
		return err
	})
	if err != nil {
		return err
	}
	if len(ids) == 0 {
		return model.Fail(model.CodeNotFound, name, "it may have expired; ringctl tenants limit lists all",
			"the tenant has no temporary limit")
	}
	return o.liftAll(c, ids)
}

func (o *overrideOptions) liftAll(c *cobra.Command, ids []string) error {
	return o.change(c, "lift-override", ids, func(api *traceclient.Client, i int) (*traceapi.OverrideList, error) {
		return api.Lift(c.Context(), ids[i], o.reason)
	})
}

// change sends a request for each subject, and prints the overrides that have changed.
func (o *overrideOptions) change(c *cobra.Command, action string, subjects []string,
	send func(api *traceclient.Client, subject int) (*traceapi.OverrideList, error),
) error {
	if err := o.CheckWritable(client.Action(action)); err != nil {
		return err
	}
	return o.withAPI(c.Context(), func(api *traceclient.Client) error {
		var failures []error
		changed := new(traceapi.OverrideList)
		for i, subject := range subjects {
			list, err := send(api, i)
			o.auditTraces(c, action, subject, o.reason, err)
			if err != nil {
				failures = append(failures, err)
				continue
			}
			changed.Overrides = append(changed.Overrides, list.Overrides...)
			changed.Missing = list.Missing // a process that confirms the last change has read the earlier ones too
		}
		if len(changed.Overrides) == 0 {
			return errors.Join(failures...)
		}
		failures = append(failures, o.Out.Print(document.Overrides(changed, o.traceLayout())))
		if o.lift {
			o.Out.Message("lifted %d of %d", len(changed.Overrides), len(subjects))
		}
		return errors.Join(append(failures, unconfirmedError(changed.Missing))...)
	})
}

// unconfirmedError returns the error for a stored change that some processes may not apply yet; nil if there are none.
func unconfirmedError(missing []string) error {
	if len(missing) == 0 {
		return nil
	}
	return &model.Error{Code: model.CodeNotConverged,
		Hint: "each process also reads the change when it starts, and once a minute",
		Err: fmt.Errorf("the change is stored, but these processes have not confirmed it:\n  %s",
			strings.Join(missing, "\n  "))}
}

// TenantQueries returns the load of queries and the limits of the tenants of tempod.
func (o *Options) TenantQueries(ctx context.Context) (found document.TenantDetails, err error) {
	err = o.withAPI(ctx, func(api *traceclient.Client) error {
		running, err := api.RunningQueries(ctx)
		if err != nil {
			return err
		}
		recent, err := api.RecentQueries(ctx)
		if err != nil {
			return err
		}
		found.Queries = traceapi.LoadByTenant(running, recent)
		limits, err := api.Limits(ctx)
		if err == nil {
			found.Limits = limits
		}
		return err
	})
	return found, err
}
