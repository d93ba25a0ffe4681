package cli

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/tempoconfig"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

type options struct {
	config          config.Config
	shares          config.Shares // of config
	file            string
	expand          bool
	dataDir, target string
	listenAddress   string
	version, verify bool
	migrate         bool
	health          bool
	healthURL       string
	stdinEOF        bool
	backup          *backupCommand // nil for other commands
}

// parseArgs builds the configuration from the defaults of the target, the file, TEMPOD_ variables and flags. Each source
// replaces the values of those before it, lists included. The first argument may be backup or restore.
func parseArgs(args []string, env func(string) (string, bool), stderr io.Writer) (*options, error) {
	o := &options{healthURL: "http://localhost:3200/ready", dataDir: "tempod-data", target: config.TargetAll}
	o.backup, args = cutBackupCommand(args)
	probe := o.flags(&config.Config{}) // finds the file and the target before anything is configured
	if err := applyEnv(probe, env); err != nil {
		return nil, err
	}
	if err := probe.Parse(args); err != nil {
		if errors.Is(err, flag.ErrHelp) && o.backup != nil {
			o.backup.printHelp(stderr)
		} else if errors.Is(err, flag.ErrHelp) {
			printHelp(stderr, probe)
		}
		return nil, err
	}
	if probe.NArg() > 0 {
		return nil, fmt.Errorf("unexpected argument %q; tempod takes flags only (see --help)", probe.Arg(0))
	}
	var given []string
	probe.Visit(func(f *flag.Flag) { given = append(given, f.Name) })
	if err := o.checkEffect(given); err != nil {
		return nil, err
	}
	if o.version || o.health || o.migrate {
		return o, nil
	}
	o.target = tempoconfig.CurrentTarget(o.target)
	o.config = config.Default(o.target, o.dataDir)
	config.SetListenAddress(&o.config, o.listenAddress)
	apiServer, _ := env("KUBERNETES_SERVICE_HOST")
	o.config.Distributor.ReadyWithoutReplicas = apiServer != ""
	var err error
	o.shares, err = config.FindShares(&o.config, func() error {
		if o.file == "" {
			return nil
		}
		return config.ReadFile(&o.config, o.file, o.expand)
	})
	if err != nil {
		return nil, err
	}
	if _, inEnv := env(envName("target")); inEnv || slices.Contains(given, "target") {
		o.config.Target = o.target
	}
	if err := applyEnv(o.flags(&o.config), env); err != nil {
		return nil, err
	}
	if err := o.flags(&o.config).Parse(args); err != nil {
		return nil, err
	}
	config.NoteFlags(&o.config, func(name string) bool {
		_, inEnv := env(envName(name))
		return inEnv || slices.Contains(given, name)
	})
	if slices.Contains(given, "listen.address") && o.config.Clustered() && o.config.ListenHost() != "" {
		return nil, errors.New("--listen.address has no effect while memberlist.bind_addr is a loopback address; " +
			"use server.http_listen_address and the endpoints of the receivers")
	}
	return o, nil
}

// checkEffect refuses a flag on the command line that would have no effect. Variables are not checked, because they
// are set for every command in a container, including the health check.
func (o *options) checkEffect(given []string) error {
	hasFile := o.file != "" || (o.backup != nil && o.backup.copy.file != "")
	for _, name := range given {
		switch {
		case o.health && name != "health" && name != "health.url":
			return fmt.Errorf("--%s has no effect with --health; name the server with --health.url", name)
		case o.migrate && name != "config.migrate" && name != "config.file":
			return fmt.Errorf("--%s has no effect with --config.migrate, which only converts the file", name)
		case name == "health.url" && !o.health:
			return errors.New("--health.url has no effect without --health")
		case name == "config.expand-env" && o.expand && !hasFile:
			return errors.New("--config.expand-env has no effect without --config.file")
		case name == "wait" && o.backup.bucketOnly:
			return errors.New("--wait has no effect with --bucket-only; leave out one of them")
		case name == "wait" && o.backup.verb == "restore" && !o.backup.Merge:
			return errors.New("--wait has no effect without --merge")
		}
	}
	return nil
}

// flags returns all flags, which set o and c.
func (o *options) flags(c *config.Config) *flag.FlagSet {
	fs := flag.NewFlagSet("tempod", flag.ContinueOnError)
	fs.SetOutput(io.Discard)
	fs.StringVar(&o.file, "config.file", o.file, "read the configuration from `FILE` (YAML, Tempo's key names)")
	fs.BoolVar(&o.expand, "config.expand-env", o.expand, "replace ${VAR} and ${VAR:default} in the file")
	fs.BoolVar(&o.verify, "config.verify", o.verify, "check the configuration, print it, and exit")
	fs.BoolVar(&o.migrate, "config.migrate", o.migrate, "print the file with tempod's keys only, and exit; for files written for Tempo")
	fs.BoolVar(&o.health, "health", o.health, "ask the tempod at --health.url whether it is ready, and exit with 0 if it is")
	fs.StringVar(&o.healthURL, "health.url", o.healthURL, "`URL` for --health")
	fs.BoolVar(&o.version, "version", o.version, "print the version and exit")
	fs.BoolVar(&o.stdinEOF, "stop-on-stdin-eof", o.stdinEOF, "shut down when standard input is closed, for programs that start tempod")
	fs.StringVar(&o.dataDir, "data.dir", o.dataDir, "keep WAL, blocks and tokens under `DIR`")
	fs.StringVar(&o.listenAddress, "listen.address", o.listenAddress,
		"`HOST` of the HTTP API and the receivers that have no configured address; 0.0.0.0 admits other machines")
	fs.StringVar(&o.target, "target", o.target, "run these components: a comma-separated `LIST` of "+strings.Join(config.Targets(), ", "))
	bindFlags(fs, c)
	bindTempoFlags(fs, c)
	if o.backup != nil {
		o.backup.bindFlags(fs)
	}
	return fs
}

// bindFlags defines the flags that set a key of the configuration.
func bindFlags(fs *flag.FlagSet, c *config.Config) {
	fs.StringVar(&c.Instance.ID, "instance.id", c.Instance.ID, "`NAME` of this process in its rings")
	fs.StringVar(&c.Instance.Zone, "instance.zone", c.Instance.Zone, "availability `ZONE`")
	fs.StringVar(&c.Instance.Addr, "instance.addr", c.Instance.Addr, "`HOST` that peers reach this process at")
	fs.StringVar(&c.Server.HTTPAddress, "server.http-listen-address", c.Server.HTTPAddress, "`HOST` of the HTTP API")
	fs.IntVar(&c.Server.HTTPPort, "server.http-listen-port", c.Server.HTTPPort, "`PORT` of the HTTP API")
	fs.StringVar(&c.Server.GRPCAddress, "server.grpc-listen-address", c.Server.GRPCAddress, "`HOST` for other nodes")
	fs.IntVar(&c.Server.GRPCPort, "server.grpc-listen-port", c.Server.GRPCPort, "`PORT` for other nodes")
	fs.StringVar(&c.Server.AdminAddress, "server.admin-listen-address", c.Server.AdminAddress, "`HOST:PORT` for profiles, configuration and log level; empty for none")
	fs.StringVar(&c.Server.LogLevel, "log.level", c.Server.LogLevel, "debug, info, warn or error")
	fs.StringVar(&c.Server.LogFormat, "log.format", c.Server.LogFormat, "logfmt or json")
	fs.Var((*durationFlag)(&c.ShutdownWait), "shutdown-delay", "fail /ready for this `TIME` before the shutdown")
	fs.Var((*durationFlag)(&c.HandoverTimeout), "shutdown.handover-timeout",
		"at shutdown, keep serving for up to this `TIME`, until the other replicas no longer need this one")
	fs.BoolVar(&c.MultiTenant, "multitenancy.enabled", c.MultiTenant, "take tenants from the X-Scope-OrgID header")
	fs.StringVar(&c.Distributor.Receivers.OTLP.Protocols.GRPC.Endpoint, "otlp.grpc-endpoint", c.Distributor.Receivers.OTLP.Protocols.GRPC.Endpoint, "`HOST:PORT` of OTLP/gRPC")
	fs.StringVar(&c.Distributor.Receivers.OTLP.Protocols.HTTP.Endpoint, "otlp.http-endpoint", c.Distributor.Receivers.OTLP.Protocols.HTTP.Endpoint, "`HOST:PORT` of OTLP/HTTP")
	fs.StringVar(&c.Distributor.WritePath, "distributor.write-path", c.Distributor.WritePath, "replicated, partitions or kafka")
	fs.IntVar(&c.Ingester.Lifecycler.Ring.ReplicationFactor, "ingester.replication-factor",
		c.Ingester.Lifecycler.Ring.ReplicationFactor,
		"copies of each span on the replicated path; 0 means 3 copies, or 1 copy while there is only one ingester")
	fs.BoolVar(&c.Ingester.Lifecycler.Ring.ZoneAwareness, "ingester.zone-awareness", c.Ingester.Lifecycler.Ring.ZoneAwareness, "put the copies into different zones")
	fs.StringVar(&c.Storage.Trace.Local.Path, "storage.local-path", c.Storage.Trace.Local.Path, "`DIR` of the blocks when they are kept locally")
	fs.BoolVar(&c.Storage.Trace.SharedWithTempo, "storage.shared-with-tempo", c.Storage.Trace.SharedWithTempo, "hide new blocks from a Tempo that uses the same bucket")
	fs.StringVar(&c.HTTPPrefix, "http-api-prefix", c.HTTPPrefix, "`PREFIX` of the paths of the query API")
	fs.BoolVar(&c.TLS.TrustedNetwork, "tls.trusted-network", c.TLS.TrustedNetwork,
		"accept every host that reaches this node as a node of the cluster, without a secret or certificates")
	fs.Var(&listFlag{values: &c.Memberlist.JoinMembers}, "memberlist.join", "join the cluster through `HOST:PORT` (dns+ and dnssrv+ too); may be given several times")
	fs.Var(&listFlag{values: &c.Memberlist.BindAddr}, "memberlist.bind-addr", "`IP` of the gossip port")
	fs.IntVar(&c.Memberlist.BindPort, "memberlist.bind-port", c.Memberlist.BindPort, "gossip `PORT`")
	fs.StringVar(&c.Memberlist.AdvertiseAddr, "memberlist.advertise-addr", c.Memberlist.AdvertiseAddr,
		"`HOST` that other nodes gossip to")
	fs.StringVar(&c.Memberlist.ClusterLabel, "memberlist.cluster-label", c.Memberlist.ClusterLabel,
		"`NAME` of the cluster; nodes with another label are refused")
}

// listFlag is a flag with comma-separated values. Its first occurrence replaces the configured list, more of them add to it.
type listFlag struct {
	values *[]string
	given  bool
}

func (l *listFlag) String() string {
	if l.values == nil {
		return ""
	}
	return strings.Join(*l.values, ",")
}

func (l *listFlag) Set(s string) error {
	if !l.given {
		*l.values, l.given = nil, true
	}
	if s != "" {
		*l.values = append(*l.values, strings.Split(s, ",")...)
	}
	return nil
}

// durationFlag is a flag with a duration.
type durationFlag time.Duration

func (d *durationFlag) String() string { return time.Duration(*d).String() }

func (d *durationFlag) Set(s string) error {
	parsed, err := humanize.ParseDuration(s)
	*d = durationFlag(parsed)
	return err
}

// envName returns the variable of a flag, such as TEMPOD_SERVER_HTTP_LISTEN_PORT.
func envName(flagName string) string {
	return "TEMPOD_" + strings.ToUpper(strings.NewReplacer(".", "_", "-", "_").Replace(flagName))
}

// applyEnv sets the flags that have a variable. They do not count as given on the command line.
func applyEnv(fs *flag.FlagSet, env func(string) (string, bool)) error {
	var all error
	fs.VisitAll(func(f *flag.Flag) {
		if v, ok := env(envName(f.Name)); ok {
			if err := f.Value.Set(v); err != nil {
				all = errors.Join(all, fmt.Errorf("%s=%s: %w", envName(f.Name), strconv.Quote(v), err))
			}
		}
	})
	return all
}

func printHelp(w io.Writer, fs *flag.FlagSet) {
	fmt.Fprint(w, `tempod is a distributed trace engine: OTLP in, TraceQL out, rings in between.

  tempod                                 all in one process, data under ./tempod-data
  tempod --config.file tempod.yaml       run with a configuration file
  tempod --config.file cluster.yaml --target ingester --instance.zone a
  tempod backup --to DIR [FLAG...]       back up the data of a running tempod
  tempod restore --from DIR [FLAG...]    restore a backup
  tempod certs DIR [HOST...]             create certificates for a test cluster
  tempod migrate check [FLAG...]         report on Tempo's configuration and bucket
  tempod migrate hide|unhide [FLAG...]   hide tempod's blocks from Tempo, or undo that

Each flag can be given as an environment variable too: --server.http-listen-port
is TEMPOD_SERVER_HTTP_LISTEN_PORT. A flag overrides the variable, and the
variable overrides the file. The documented flags of Tempo are accepted too.

`)
	own := flag.NewFlagSet(fs.Name(), flag.ContinueOnError)
	fs.VisitAll(func(f *flag.Flag) {
		if f.Usage != tempoFlag {
			own.Var(f.Value, f.Name, f.Usage)
			own.Lookup(f.Name).DefValue = f.DefValue
		}
	})
	own.SetOutput(w)
	own.PrintDefaults()
}
