package traces

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/spf13/pflag"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/settings"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

// Options are the flags with which a command reaches the traces of a cluster.
type Options struct {
	*cli.Factory
	Given settings.Traces
}

// addFlags adds --api, --tenant and --token-file.
func (o *Options) addFlags(flags *pflag.FlagSet) { AddFlags(flags, &o.Given, "otlp") }

// Settings merges flags over variables over the context. Addresses do not apply to another cluster that a flag selects,
// and no variable applies to a context that is named.
func (o *Options) Settings() (settings.Traces, error) {
	t, saved, c := o.Given, o.Cluster.Context.Traces, o.Cluster
	if len(c.Selected()) > 0 {
		saved.API, saved.OTLP = "", ""
	}
	for i, s := range traceSettings(&t) {
		variable := o.Env.Getenv("RINGCTL_" + strings.ToUpper(strings.ReplaceAll(s.flag, "-", "_")))
		if slices.Contains(c.Given, "--context") || len(c.Given) > 0 && (s.flag == "api" || s.flag == "otlp") {
			variable = ""
		}
		*s.value = cmp.Or(*s.value, variable, *traceSettings(&saved)[i].value)
	}
	if strings.ContainsFunc(t.Tenant, unicode.IsControl) {
		return t, cli.UsageError("invalid --tenant %q: it contains a control character", t.Tenant)
	}
	return t, cmp.Or(checkBaseURL("api", t.API), checkBaseURL("otlp", t.OTLP))
}

// credentials returns the configuration of a client without its servers.
func (o *Options) credentials(t settings.Traces, cluster client.Config) (traceclient.Config, error) {
	cfg := traceclient.Config{Tenant: t.Tenant, Timeout: o.Cluster.Timeout, Dial: o.Env.Dial}
	cfg.Actor = model.Printable(o.Env.Getenv("RINGCTL_ACTOR"))
	if cmp.Or(o.Cluster.TLS, o.Cluster.Context.TLS).SecretFile == "" { // the secret is for connections between nodes only
		cfg.TLS = cluster.TLS
	}
	var err error
	cfg.Token, err = cli.ReadToken(t.TokenFile)
	return cfg, err
}

// API returns a client of the query API, with tenant, token and TLS. Its method Do calls any path.
func (o *Options) API(ctx context.Context) (*traceclient.Client, error) {
	return o.apiOf(ctx, traceclient.RoleFrontend)
}

// apiOf returns a client of the server that --api names, or else of the processes with a role.
func (o *Options) apiOf(ctx context.Context, role string) (*traceclient.Client, error) {
	t, err := o.Settings()
	if err != nil {
		return nil, err
	}
	return o.dial(ctx, t, t.API, "--api", role, func(cl *client.Client, _ traceclient.Config, s *model.Snapshot) []string {
		return traceclient.Locate(cl, s, role)
	})
}

// receiver returns a client of the OTLP/HTTP receiver.
func (o *Options) receiver(ctx context.Context) (*traceclient.Client, error) {
	t, err := o.Settings()
	if err != nil {
		return nil, err
	}
	t.OTLP = strings.TrimSuffix(strings.TrimSuffix(t.OTLP, "/"), "/v1/traces")
	return o.dial(ctx, t, t.OTLP, "--otlp", "OTLP/HTTP receiver", func(_ *client.Client, cfg traceclient.Config, s *model.Snapshot) []string {
		return traceclient.LocateReceivers(ctx, cfg, s)
	})
}

// dial returns a client of the named server. Without a name it reads the cluster, in which locate finds the servers.
func (o *Options) dial(ctx context.Context, t settings.Traces, named, flag, what string,
	locate func(*client.Client, traceclient.Config, *model.Snapshot) []string,
) (*traceclient.Client, error) {
	cluster, err := o.Cluster.Config(ctx)
	if err != nil {
		return nil, err
	}
	cfg, err := o.credentials(t, cluster)
	if err != nil {
		return nil, err
	}
	if named != "" {
		cfg.URLs = []string{named}
		return traceclient.New(cfg), nil
	}
	cl, err := o.Cluster.Client(ctx)
	if err != nil {
		return nil, err
	}
	cfg.Dial = cl.Config().Dial
	s, err := o.Cluster.SnapshotOf(ctx, cl)
	if err == nil {
		if err := o.checkTenantFlag(s); err != nil {
			return nil, err
		}
		cfg.URLs = locate(cl, cfg, s)
	}
	if len(cfg.URLs) == 0 && flag == "--api" { // perhaps a gateway, which has no ring pages
		cfg.URLs = cl.Config().HTTP
	}
	if err := o.Cluster.CheckTokenURLs(cluster, cfg.Token, cfg.URLs, flag); err != nil {
		return nil, err
	}
	if len(cfg.URLs) > 0 {
		return traceclient.New(cfg), nil
	}
	if err == nil {
		err = fmt.Errorf("no %s of tempod or Tempo was found in the cluster", what)
	}
	hint := strings.TrimSuffix(fmt.Sprintf("%s URL names the %s; %s", flag, what, model.HintOf(err)), "; ")
	return nil, &model.Error{Code: model.CodeOf(err), Err: err, Hint: hint}
}

// checkTenantFlag refuses --tenant for a cluster whose processes report that they ignore it.
func (o *Options) checkTenantFlag(s *model.Snapshot) error {
	const key = "multitenancy_enabled"
	has := func(value bool) bool {
		reports := func(p *model.Process) bool { return p.Report != nil && p.Config.Value(key) == value }
		return slices.ContainsFunc(s.Probes().Processes, reports)
	}
	if tenant := o.Given.Tenant; tenant != "" && tenant != model.DefaultTenant && has(false) && !has(true) {
		return cli.UsageError("--tenant has no effect, because %s is false: all traces belong to one tenant", key)
	}
	return nil
}
