package engine

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"time"
)

// Exit codes of tempod.
const (
	exitOK     = 0
	exitFailed = 1
	exitUsage  = 2
)

// Version, Revision and BuildDate are set by the release build.
var (
	Version   = "dev"
	Revision  = ""
	BuildDate = ""
)

// Main runs the tempod command until ctx ends and returns the exit code. The ready
// line goes to stdout, logs and errors to stderr.
func Main(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	if len(args) > 0 && args[0] == "certs" {
		return createCertificates(args[1:], stdout, stderr)
	}
	o, err := parseArgs(args, os.LookupEnv, stderr)
	switch {
	case errors.Is(err, flag.ErrHelp):
		return exitOK
	case err != nil:
		fmt.Fprintf(stderr, "tempod: %v\n", err)
		return exitUsage
	case o.version:
		fmt.Fprintln(stdout, versionLine())
		return exitOK
	case o.health:
		return checkHealth(ctx, o.healthURL, stderr)
	case o.migrate:
		return printMigrated(o.file, stdout, stderr)
	}
	if err := o.config.Validate(); err != nil {
		fmt.Fprintf(stderr, "tempod: the configuration has mistakes:\n%v\n", err)
		return exitUsage
	}
	if o.verify {
		for _, w := range o.config.warnings {
			fmt.Fprintf(stderr, "tempod: %s\n", w)
		}
		fmt.Fprint(stdout, o.config.String())
		return exitOK
	}
	if _, ok := os.LookupEnv("GOGC"); !ok {
		tuneGC(0)
	}
	log := newLogger(&o.config.Server, stderr)
	slog.SetDefault(log)
	for _, w := range o.config.warnings {
		log.Warn("configuration: " + w)
	}
	setMemoryLimit(o.config.Memory, log)
	if o.stdinEOF {
		var cancel context.CancelFunc
		ctx, cancel = context.WithCancel(ctx)
		defer cancel()
		go func() { // ends with the process
			io.Copy(io.Discard, os.Stdin) //nolint:errcheck // an error is an end too
			cancel()
		}()
	}
	e, err := Open(ctx, o.config, log)
	switch {
	case err != nil && ctx.Err() != nil && errors.Is(err, ctx.Err()):
		log.Info("stopped while starting", "during", err)
		return exitOK
	case err != nil:
		fmt.Fprintf(stderr, "tempod: %v\n%s", err, hint(err))
		return exitFailed
	}
	fmt.Fprintln(stdout, e.ReadyLine())
	notifySystemd(log)
	if err := e.Run(ctx); err != nil {
		fmt.Fprintf(stderr, "tempod: %v\n%s", err, hint(err))
		return exitFailed
	}
	return exitOK
}

type options struct {
	config          Config
	file            string
	version, verify bool
	migrate         bool
	health          bool
	healthURL       string
	stdinEOF        bool
}

// checkHealth asks another tempod whether it is ready, for container images without a shell.
func checkHealth(ctx context.Context, url string, stderr io.Writer) int {
	ctx, cancel := context.WithTimeout(ctx, healthTimeout)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		fmt.Fprintf(stderr, "tempod: --health.url: %v\n", err)
		return exitUsage
	}
	resp, err := http.DefaultClient.Do(r)
	if err == nil {
		defer resp.Body.Close()
		if resp.StatusCode == http.StatusOK {
			return exitOK
		}
		body, _ := io.ReadAll(io.LimitReader(resp.Body, 4<<10))
		err = fmt.Errorf("%s: %s", resp.Status, strings.TrimSpace(string(body)))
	}
	fmt.Fprintf(stderr, "tempod: not healthy: %v\n", err)
	return exitFailed
}

const healthTimeout = 10 * time.Second

// printMigrated prints a configuration file of Tempo as one of tempod.
func printMigrated(file string, stdout, stderr io.Writer) int {
	changes, err := migrate(file, stdout)
	if err != nil {
		fmt.Fprintf(stderr, "tempod: %v\n", err)
		return exitUsage
	}
	for _, c := range changes {
		fmt.Fprintln(stderr, c)
	}
	return exitOK
}

// parseArgs builds the configuration from the defaults of the target, the file, TEMPOD_ variables and flags. Each source
// replaces the values of those before it, lists included.
func parseArgs(args []string, env func(string) (string, bool), stderr io.Writer) (*options, error) {
	o := &options{healthURL: "http://localhost:3200/ready"}
	expand, dataDir, target := false, "tempod-data", TargetAll
	flags := func(c *Config) *flag.FlagSet {
		fs := flag.NewFlagSet("tempod", flag.ContinueOnError)
		fs.SetOutput(io.Discard)
		fs.StringVar(&o.file, "config.file", o.file, "read the configuration from `FILE` (YAML, Tempo's key names)")
		fs.BoolVar(&expand, "config.expand-env", expand, "replace ${VAR} and ${VAR:default} in the file")
		fs.BoolVar(&o.verify, "config.verify", o.verify, "check the configuration, print it, and exit")
		fs.BoolVar(&o.migrate, "config.migrate", o.migrate, "print the file with tempod's keys only, and exit; for files written for Tempo")
		fs.BoolVar(&o.health, "health", o.health, "ask the tempod at --health.url whether it is ready, and exit with 0 if it is")
		fs.StringVar(&o.healthURL, "health.url", o.healthURL, "`URL` for --health")
		fs.BoolVar(&o.version, "version", o.version, "print the version and exit")
		fs.BoolVar(&o.stdinEOF, "stop-on-stdin-eof", o.stdinEOF, "shut down when standard input is closed, for programs that start tempod")
		fs.StringVar(&dataDir, "data.dir", dataDir, "keep write-ahead log, blocks and tokens under `DIR`")
		fs.StringVar(&target, "target", target, "run these components: a comma-separated `LIST` of "+strings.Join(Targets(), ", "))
		bindFlags(fs, c)
		bindTempoFlags(fs, c)
		return fs
	}
	probe := flags(&Config{}) // finds the file and the target before anything is configured
	if err := applyEnv(probe, env); err != nil {
		return nil, err
	}
	if err := probe.Parse(args); err != nil {
		if errors.Is(err, flag.ErrHelp) {
			printHelp(stderr, probe)
		}
		return nil, err
	}
	if probe.NArg() > 0 {
		return nil, fmt.Errorf("unexpected argument %q; tempod takes flags only (see --help)", probe.Arg(0))
	}
	if o.version || o.health || o.migrate {
		return o, nil
	}
	target = currentTarget(target)
	o.config = Default(target, dataDir)
	apiServer, _ := env("KUBERNETES_SERVICE_HOST")
	o.config.Distributor.ReadyWithoutReplicas = apiServer != ""
	if o.file != "" {
		if err := ReadConfigFile(&o.config, o.file, expand); err != nil {
			return nil, err
		}
	}
	probe.Visit(func(f *flag.Flag) {
		if f.Name == "target" {
			o.config.Target = target
		}
	})
	if err := applyEnv(flags(&o.config), env); err != nil {
		return nil, err
	}
	return o, flags(&o.config).Parse(args)
}

// bindFlags defines the flags that set a key of the configuration.
func bindFlags(fs *flag.FlagSet, c *Config) {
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
	fs.DurationVar(&c.ShutdownWait, "shutdown-delay", c.ShutdownWait, "fail /ready for this `TIME` before the shutdown")
	fs.DurationVar(&c.HandoverTimeout, "shutdown.handover-timeout", c.HandoverTimeout, "serve after the request to stop for up to this `TIME`, until the other replicas can do without this one")
	fs.BoolVar(&c.MultiTenant, "multitenancy.enabled", c.MultiTenant, "take tenants from the X-Scope-OrgID header")
	fs.StringVar(&c.Distributor.Receivers.OTLP.Protocols.GRPC.Endpoint, "otlp.grpc-endpoint", c.Distributor.Receivers.OTLP.Protocols.GRPC.Endpoint, "`HOST:PORT` of OTLP/gRPC")
	fs.StringVar(&c.Distributor.Receivers.OTLP.Protocols.HTTP.Endpoint, "otlp.http-endpoint", c.Distributor.Receivers.OTLP.Protocols.HTTP.Endpoint, "`HOST:PORT` of OTLP/HTTP")
	fs.StringVar(&c.Distributor.WritePath, "distributor.write-path", c.Distributor.WritePath, "replicated, partitions or kafka")
	fs.IntVar(&c.Ingester.Lifecycler.Ring.ReplicationFactor, "ingester.replication-factor", c.Ingester.Lifecycler.Ring.ReplicationFactor, "copies of each span on the replicated path; 0 is 3, or 1 as long as there is one ingester")
	fs.BoolVar(&c.Ingester.Lifecycler.Ring.ZoneAwareness, "ingester.zone-awareness", c.Ingester.Lifecycler.Ring.ZoneAwareness, "put the copies into different zones")
	fs.StringVar(&c.Storage.Trace.Local.Path, "storage.local-path", c.Storage.Trace.Local.Path, "`DIR` of the blocks when they are kept locally")
	fs.StringVar(&c.HTTPPrefix, "http-api-prefix", c.HTTPPrefix, "`PREFIX` of the paths of the query API")
	fs.Var(&listFlag{values: &c.Memberlist.JoinMembers}, "memberlist.join", "join the cluster through `HOST:PORT` (dns+ and dnssrv+ too); may be given several times")
	fs.Var(&listFlag{values: &c.Memberlist.BindAddr}, "memberlist.bind-addr", "`IP` of the gossip port")
	fs.IntVar(&c.Memberlist.BindPort, "memberlist.bind-port", c.Memberlist.BindPort, "gossip `PORT`")
	fs.StringVar(&c.Memberlist.AdvertiseAddr, "memberlist.advertise-addr", c.Memberlist.AdvertiseAddr, "`HOST` that other members gossip to")
	fs.StringVar(&c.Memberlist.ClusterLabel, "memberlist.cluster-label", c.Memberlist.ClusterLabel, "`NAME` of the cluster; members with another are refused")
}

// tempoFlag is the usage of flags that exist for command lines written for Tempo. The help omits them.
const tempoFlag = "as in Tempo"

// bindTempoFlags defines the flags of Tempo that tempod has under another name, as a key only, or not at all.
func bindTempoFlags(fs *flag.FlagSet, c *Config) {
	s := &c.Storage.Trace
	for name, value := range map[string]*string{
		"live-store.instance-availability-zone":    &c.Instance.Zone,
		"storage.trace.backend":                    &s.Backend,
		"storage.trace.wal.path":                   &s.WAL.Path,
		"storage.trace.local.path":                 &s.Local.Path,
		"storage.trace.gcs.bucket":                 &s.GCS.Bucket,
		"storage.trace.s3.bucket":                  &s.S3.Bucket,
		"storage.trace.s3.endpoint":                &s.S3.Endpoint,
		"storage.trace.s3.access_key":              &s.S3.AccessKey,
		"storage.trace.s3.secret_key":              (*string)(&s.S3.SecretKey),
		"storage.trace.azure.storage_account_name": &s.Azure.Account,
		"storage.trace.azure.storage_account_key":  (*string)(&s.Azure.Key),
	} {
		fs.StringVar(value, name, *value, tempoFlag)
	}
	fs.BoolVar(&c.MultiTenant, "auth.enabled", c.MultiTenant, tempoFlag)
	fs.BoolVar(&c.Frontend.MCP.Enabled, "query-frontend.mcp-server.enabled", c.Frontend.MCP.Enabled, tempoFlag)
	fs.IntVar(&c.Memberlist.MessageHistoryBufferBytes, "memberlist.message-history-buffer-bytes", c.Memberlist.MessageHistoryBufferBytes, tempoFlag)
	fs.Var(fs.Lookup("memberlist.join").Value, "memberlist.host-port", tempoFlag)
	ignore := func(name string) func(string) error {
		return func(string) error {
			c.warnings = append(c.warnings, "-"+name+" has no effect: tempod has no such feature")
			return nil
		}
	}
	for _, name := range []string{"mem-ballast-size-mbs", "mutex-profile-fraction", "block-profile-threshold"} {
		fs.Func(name, tempoFlag, ignore(name))
	}
	for _, name := range []string{"enable-go-runtime-metrics", "span-profiling"} {
		fs.BoolFunc(name, tempoFlag, ignore(name))
	}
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

// envName returns the variable of a flag, such as TEMPOD_SERVER_HTTP_LISTEN_PORT.
func envName(flagName string) string {
	return "TEMPOD_" + strings.ToUpper(strings.NewReplacer(".", "_", "-", "_").Replace(flagName))
}

func applyEnv(fs *flag.FlagSet, env func(string) (string, bool)) error {
	var all error
	fs.VisitAll(func(f *flag.Flag) {
		if v, ok := env(envName(f.Name)); ok {
			if err := fs.Set(f.Name, v); err != nil {
				all = errors.Join(all, fmt.Errorf("%s=%s: %w", envName(f.Name), strconv.Quote(v), err))
			}
		}
	})
	return all
}

func printHelp(w io.Writer, fs *flag.FlagSet) {
	fmt.Fprint(w, `tempod is a distributed trace engine: OTLP in, TraceQL out, rings in between.

  tempod                                 all in one process, data under ./tempod-data
  tempod --config.file tempod.yaml       as the file says
  tempod --target ingester --instance.zone a --memberlist.join 10.0.0.1:7946
  tempod certs DIR [HOST...]             create certificates for a test cluster

Each flag can be given as a variable too: --server.http-listen-port is
TEMPOD_SERVER_HTTP_LISTEN_PORT. A flag wins over the variable, the variable
over the file. The documented flags of Tempo are accepted too.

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

// newLogger returns a logger whose level follows c.level.
func newLogger(c *ServerConfig, w io.Writer) *slog.Logger {
	c.level = new(slog.LevelVar) // info
	if err := c.level.UnmarshalText([]byte(c.LogLevel)); err != nil {
		c.level.Set(slog.LevelInfo)
	}
	o := &slog.HandlerOptions{Level: c.level}
	if c.LogFormat == "json" {
		return slog.New(slog.NewJSONHandler(w, o))
	}
	return slog.New(slog.NewTextHandler(w, o))
}

func versionLine() string {
	b := buildInfo()
	return fmt.Sprintf("tempod %s (revision %s, built %s, %s %s/%s)", b.Version, orUnknown(b.Revision), orUnknown(b.BuildDate), b.GoVersion, runtime.GOOS, runtime.GOARCH)
}

func orUnknown(s string) string {
	if s == "" {
		return "unknown"
	}
	return s
}

// BuildInfo is the response of /api/status/buildinfo.
type BuildInfo struct {
	Version   string `json:"version"`
	Revision  string `json:"revision"`
	Branch    string `json:"branch"`
	BuildDate string `json:"buildDate"`
	BuildUser string `json:"buildUser"`
	GoVersion string `json:"goVersion"`
}

func buildInfo() BuildInfo {
	b := BuildInfo{Version: Version, Revision: Revision, BuildDate: BuildDate, GoVersion: runtime.Version()}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return b
	}
	if b.Version == "dev" && info.Main.Version != "" && info.Main.Version != "(devel)" {
		b.Version = info.Main.Version
	}
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision" && b.Revision == "":
			b.Revision = s.Value
		case s.Key == "vcs.time" && b.BuildDate == "":
			b.BuildDate = s.Value
		}
	}
	return b
}
