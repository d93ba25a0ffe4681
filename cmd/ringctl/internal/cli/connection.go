package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/spf13/pflag"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/settings"
	"github.com/ringctl/ringctl/internal/support/secret"
)

// Connection selects the cluster: flags over environment variables over the context in use.
type Connection struct {
	// ShowsHeadline is set by the commands that tell whether writes work.
	ShowsHeadline bool
	// ShowsLoad is set by those that must not miss a busy process.
	ShowsLoad bool

	env  Env
	dirs settings.Dirs
	out  *Printer

	seeds, HTTP                 []string
	Etcd, kvPrefixes            []string
	Consul                      string
	Kube, KubeSelector          string
	ContextName, label, product string
	TLS                         settings.TLS
	Timeout, heartbeatTimeout   time.Duration
	replicationFactor           int
	zoneAware, extendWrites     string
	from                        string
	httpPorts                   []int
	assumeReady                 bool
	assumeFlushed               []string
	leaseStore, kafkaConfig     string

	Context settings.Context // in use; empty when there is none
	// isSet holds the flags that the command line or a variable sets, also to their defaults.
	isSet map[string]bool
	// Given are the selecting flags of the command line, for suggested commands.
	Given []string
	// Inside is the namespace of this process's pod. Only the guard sets it.
	Inside client.Platform

	foundLabel atomic.Pointer[string] // see [Connection.ConfigWithLabel]
}

// AddFlags adds the flags that select and describe a cluster.
func (c *Connection) AddFlags(f *pflag.FlagSet) {
	f.StringSliceVar(&c.seeds, "seeds", nil, "gossip `addresses` to connect to: host:port, dns+host:port, dnssrv+name")
	f.StringSliceVar(&c.HTTP, "http", nil, "base `URLs` of nodes, when the gossip port cannot be reached")
	f.StringSliceVar(&c.Etcd, "etcd", nil, "`endpoints` of the etcd with the rings: host:port or https://host:port")
	f.StringVar(&c.Consul, "consul", "", "`address` of the Consul with the rings: host:port or https://host:port")
	f.StringSliceVar(&c.kvPrefixes, "kv-prefix", nil,
		"`prefixes` of the rings in etcd or Consul (default: the usual prefixes of the products and their Helm charts)")
	f.StringVar(&c.Kube, "kube", "",
		"Kubernetes `[CONTEXT/]NAMESPACE` of the cluster; ringctl reaches its pods with your kubeconfig")
	f.StringVar(&c.KubeSelector, "kube-selector", "", "`label` selector of the pods, for namespaces with several clusters")
	if c.env.Plugin {
		f.StringVarP(&c.Kube, "namespace", "n", "", "like --kube")
	}
	f.StringVar(&c.ContextName, "context", "", "use the cluster saved under this `name` (see ringctl context list)")
	f.StringVar(&c.label, "label", "", "cluster `label`")
	f.StringVar(&c.product, "product", "", "product whose default settings apply: "+strings.Join(model.Products(), ", "))
	f.BoolVar(&c.TLS.Enabled, "tls", false, "use TLS for gossip, etcd or Consul")
	f.StringVar(&c.TLS.CA, "tls-ca", "", "`file` with the certificate authority")
	f.StringVar(&c.TLS.Cert, "tls-cert", "", "`file` with the client certificate")
	f.StringVar(&c.TLS.Key, "tls-key", "", "`file` with the client key")
	f.StringVar(&c.TLS.ServerName, "tls-server-name", "", "`name` expected in the members' certificates")
	f.BoolVar(&c.TLS.Insecure, "tls-insecure-skip-verify", false, "do not verify the nodes' certificates")
	f.StringVar(&c.TLS.KubeSecret, "tls-kube-secret", "", "with --kube: `Secret` with tls.crt, tls.key and ca.crt")
	f.StringVar(&c.TLS.SecretFile, "tls-cluster-secret", "",
		"`file` with the cluster secret, for a tempod cluster without certificates")
	f.Var(DurationValue(&c.Timeout, 0), "timeout", "timeout of one request to a node (default 10s)")
	f.Var(DurationValue(&c.heartbeatTimeout, 0), "heartbeat-timeout",
		"heartbeat age at which an instance is unhealthy (default: per ring)")
	f.IntVar(&c.replicationFactor, "rf", 0, "replication `factor` of the rings (default: per ring)")
	f.StringVar(&c.zoneAware, "zone-aware", "auto", "whether replicas are spread over zones: true, false, auto")
	f.StringVar(&c.extendWrites, "extend-writes", "auto", "the setting distributor.extend_writes of Tempo and Cortex: true, false, auto")
	f.StringVar(&c.from, "from", "",
		"read the view of this `node` (gossip name or address) instead of the first node that responds")
	f.IntSliceVar(&c.httpPorts, "http-port", nil,
		"HTTP `ports` of the processes (default: the published ports, or the product's usual ones)")
	f.BoolVar(&c.assumeReady, "assume-ready", false, "count an instance whose readiness cannot be read as ready if its gossip node responds")
	f.StringSliceVar(&c.assumeFlushed, "assume-flushed", nil,
		"`addresses` of Tempo ingesters that left so long ago that queries find their data in the bucket")
	f.StringVar(&c.leaseStore, "lease-store", "",
		"`URL` of the lease store: etcd://HOST:PORT or consul://HOST:PORT (default: the cluster's own)")
	f.StringVar(&c.kafkaConfig, "kafka-config", "",
		"`file` with Tempo's ingest.kafka settings, so that ringctl can read offsets from the brokers")
}

// CheckValues checks the values of the flags, also before they are saved in a context.
func (c *Connection) CheckValues() error {
	switch {
	case c.replicationFactor < 0:
		return UsageError("invalid --rf %d: use the number of replicas", c.replicationFactor)
	case slices.ContainsFunc(c.httpPorts, func(port int) bool { return port < 1 || port > 65535 }):
		return UsageError("invalid --http-port: a port is a number from 1 to 65535")
	}
	if _, err := parseSwitch("zone-aware", c.zoneAware); err != nil {
		return err
	}
	if _, err := parseSwitch("extend-writes", c.extendWrites); err != nil {
		return err
	}
	_, err := client.New(client.Config{Product: c.product, Label: c.label, LeaseStore: c.leaseStore, Etcd: c.Etcd,
		Consul: c.Consul, Timeout: c.Timeout, HeartbeatTimeout: c.heartbeatTimeout})
	return err
}

// parseFlags checks the flags and finds the context. all are the persistent flags of the root command.
func (c *Connection) parseFlags(all *pflag.FlagSet) error {
	if err := c.CheckValues(); err != nil {
		return err
	}
	// --kube adds the pods to the rings in a store.
	withPods := c.Kube != "" && (len(c.Etcd) > 0 || c.Consul != "")
	if selected := c.Selected(); len(selected) > 2 || (len(selected) == 2 && !withPods) {
		return UsageError("%s select different clusters; use only one of them", strings.Join(selected, " and "))
	}
	if err := c.useContext(); err != nil {
		return err
	}
	c.isSet = map[string]bool{}
	all.VisitAll(func(f *pflag.Flag) { c.isSet[f.Name] = f.Changed })
	return nil
}

// SelectingFlags returns the flags that select the same cluster in another command. There are none for a local one.
func (c *Connection) SelectingFlags() []string {
	var out []string
	add := func(flag, value string) {
		if value != "" {
			out = append(out, flag, value)
		}
	}
	add("--context", c.ContextName)
	add("--kube", c.Kube)
	add("--kube-selector", c.KubeSelector)
	add("--seeds", strings.Join(c.seeds, ","))
	add("--http", secret.HideInURLs(strings.Join(c.HTTP, ",")))
	add("--etcd", strings.Join(c.Etcd, ","))
	add("--consul", c.Consul)
	add("--kv-prefix", strings.Join(c.kvPrefixes, ","))
	add("--label", c.label)
	return out
}

// Selected returns the flags that select the cluster.
func (c *Connection) Selected() []string {
	var out []string
	for _, f := range []struct {
		name  string
		given bool
	}{{"--seeds", len(c.seeds) > 0}, {"--http", len(c.HTTP) > 0}, {"--kube", c.Kube != ""},
		{"--etcd", len(c.Etcd) > 0}, {"--consul", c.Consul != ""}} {
		if f.given {
			out = append(out, f.name)
		}
	}
	return out
}

// parseSwitch parses the value of a flag that is true, false or auto; nil is auto.
func parseSwitch(flag, s string) (*bool, error) {
	if s == "auto" {
		return nil, nil
	}
	v, err := strconv.ParseBool(s)
	if err != nil {
		return nil, UsageError("invalid --%s %q: use true, false or auto", flag, s)
	}
	return &v, nil
}

// flagsFromEnvironment sets flags that were not given from RINGCTL_<NAME>. Variables that select a cluster are ignored when
// the command line selects one.
func flagsFromEnvironment(all *pflag.FlagSet, getenv func(string) string) error {
	var errs []error
	byContext := all.Changed("context")
	selectors := []string{"seeds", "http", "kube", "namespace", "etcd", "consul"}
	selected := byContext || slices.ContainsFunc(selectors, all.Changed)
	all.VisitAll(func(f *pflag.Flag) {
		if selected && slices.Contains(selectors, f.Name) || byContext && (f.Name == "label" || f.Name == "from" || f.Name == "kv-prefix" || f.Name == "product" || strings.HasPrefix(f.Name, "tls")) {
			return
		}
		name := "RINGCTL_" + strings.ToUpper(strings.ReplaceAll(f.Name, "-", "_"))
		v := getenv(name)
		if v == "" || f.Changed {
			return
		}
		if err := f.Value.Set(v); err != nil {
			errs = append(errs, fmt.Errorf("%s=%q: %w", name, v, err))
			return
		}
		f.Changed = true
	})
	if len(errs) > 0 {
		return UsageError("environment: %w", errors.Join(errs...))
	}
	return nil
}

// SuggestContexts names the saved contexts if none is in use and no flag selects a cluster.
func (c *Connection) SuggestContexts(err error) error {
	if model.CodeOf(err) != model.CodeNoView || c.ContextName != "" || len(c.Selected()) > 0 {
		return err
	}
	file, unread := c.dirs.Load()
	if unread != nil || len(file.Names()) == 0 {
		return err
	}
	return &model.Error{Code: model.CodeNoView, Err: err, Hint: "--context selects a saved cluster: " + model.JoinSome(file.Names())}
}

// useContext loads the named context, or the current one when no flag gives an address.
func (c *Connection) useContext() error {
	file, err := c.dirs.Load()
	if err != nil {
		return UsageError("%w", err)
	}
	if c.ContextName == "" && len(c.Selected()) == 0 && !c.env.Plugin {
		c.ContextName = file.Current
	}
	if c.ContextName == "" {
		return nil
	}
	if err := ContextExists(file, c.ContextName); err != nil {
		return err
	}
	c.Context = file.Contexts[c.ContextName]
	return nil
}

// Client returns a client of the selected cluster.
func (c *Connection) Client(ctx context.Context) (*client.Client, error) {
	cfg, err := c.ConfigWithLabel(ctx)
	if err != nil {
		return nil, err
	}
	cfg.AwaitRefusals, cfg.Patient = c.ShowsHeadline, c.ShowsLoad
	return client.New(cfg)
}

// Snapshot returns the view of the member that --from names, or of the first seed that answers.
func (c *Connection) Snapshot(ctx context.Context) (*model.Snapshot, error) {
	cl, err := c.Client(ctx)
	if err != nil {
		return nil, err
	}
	return c.SnapshotOf(ctx, cl)
}

// SnapshotOf is [Connection.Snapshot] for a caller that has a client already.
func (c *Connection) SnapshotOf(ctx context.Context, cl *client.Client) (*model.Snapshot, error) {
	if c.from != "" {
		return SnapshotFrom(ctx, cl, c.from)
	}
	return cl.Snapshot(ctx)
}

// Servers returns the base URLs of the processes that --http names, or else of those with instances in some rings.
func (c *Connection) Servers(ctx context.Context, rings ...string) (*client.Client, []string, error) {
	cl, err := c.Client(ctx)
	if err != nil {
		return nil, nil, err
	}
	if len(cl.Config().HTTP) > 0 {
		return cl, cl.Config().HTTP, nil
	}
	s, err := c.SnapshotOf(ctx, cl)
	if err != nil {
		return nil, nil, err
	}
	urls, err := cl.ServerURLs(s, rings...)
	if err == nil && len(urls) == 0 {
		err = fmt.Errorf("no instance is in the rings %s", strings.Join(rings, " and "))
	}
	if err != nil {
		return nil, nil, &model.Error{Code: model.CodeNo, Err: err, Hint: "name the base URLs of the processes with --http"}
	}
	return cl, urls, nil
}

// Views returns the views of all members, and the errors of those that gave none. It fails only without any view.
func (c *Connection) Views(ctx context.Context) ([]*model.Snapshot, map[string]error, error) {
	cl, err := c.Client(ctx)
	if err != nil {
		return nil, nil, err
	}
	views, err := cl.Views(ctx)
	var some *client.UnreachableError
	if errors.As(err, &some) && len(views) > 0 {
		c.ReportUnreachable(some)
		return views, some.Nodes, nil
	}
	return views, nil, err
}

// ReportUnreachable names the nodes that could not be read. A terminal gets one line for each cause, such as
// "connection refused". A log file and -o wide get the whole error of each node.
func (c *Connection) ReportUnreachable(some *client.UnreachableError) {
	brief := c.out.Width(c.env.StderrTerminal) > 0
	var causes []string
	nodes := map[string][]string{}
	for _, n := range some.Names() {
		errno, known := errors.AsType[syscall.Errno](some.Nodes[n])
		if !brief || !known {
			c.out.Message("no view from %s: %v", n, some.Nodes[n])
			continue
		}
		if nodes[errno.Error()] == nil {
			causes = append(causes, errno.Error())
		}
		nodes[errno.Error()] = append(nodes[errno.Error()], n)
	}
	for _, cause := range causes {
		c.out.Message("no view from %s: %s", model.JoinSome(nodes[cause]), cause)
	}
}
