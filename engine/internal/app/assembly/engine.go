package assembly

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"google.golang.org/grpc"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"

	"github.com/ringctl/ringctl/engine/internal/admin/ringadmin"
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/kubernetes"
	"github.com/ringctl/ringctl/engine/internal/app/machine"
	"github.com/ringctl/ringctl/engine/internal/app/memory"
	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/generator"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/node/remotecache"
	"github.com/ringctl/ringctl/engine/internal/read/frontend"
	"github.com/ringctl/ringctl/engine/internal/read/querier"
	"github.com/ringctl/ringctl/engine/internal/replication/register"
	"github.com/ringctl/ringctl/engine/internal/replication/replica"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/sharedbucket"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/lru"
	"github.com/ringctl/ringctl/engine/internal/write/distributor"
	"github.com/ringctl/ringctl/engine/internal/write/receiver"
	"github.com/ringctl/ringctl/internal/cluster/spanlog"
	"github.com/ringctl/ringctl/internal/cluster/traffic"
	"github.com/ringctl/ringctl/internal/spans/auth"
	"github.com/ringctl/ringctl/internal/support/security"
)

// Engine is one tempod process. Create it with [Open], then call [Engine.Run].
type Engine struct {
	cfg         config.Config
	process     Process
	env         Environment // nil for the real network and buckets
	log         *slog.Logger
	reg         *prometheus.Registry
	ready       readiness
	tls         *security.Source // nil without certificates
	nodeTLS     *security.Source // of the gRPC port and of calls to other nodes
	tokens      *auth.Tokens     // nil if clients need none
	http        net.Listener
	https       bool // the HTTP port uses TLS
	noBucket    bool // the process has started while the bucket was down
	grpc        net.Listener
	admin       net.Listener // nil without admin_listen_address
	rings       *rings
	bucket      bucket.Bucket
	disks       disks
	risks       risks
	blockReads  bucket.Bucket // the same behind caches; nil for a local folder
	caches      *remotecache.Caches
	spans       *spanlog.Client // nil without the Kafka write path
	catalog     *catalog.Catalog
	marks       *tracemarks.Store
	register    *register.Register    // nil outside a cluster
	records     []*register.Own       // of its replicas
	stray       atomic.Pointer[error] // see checkLivingCluster
	peers       *peer.Client
	querier     *querier.Querier
	frontend    *frontend.Frontend
	shares      memory.Shares
	accountant  *memory.Accountant
	blockCaches *lru.Pool                // for the contents of blocks
	localBlocks *block.Cache             // in it, of all recent stores
	memory      budget.Bounds            // of queries
	distributor *distributor.Distributor // nil if this process runs none
	receiver    *receiver.Receiver
	receive     func(ctx context.Context) error // runs the receiver
	firstView   chan struct{}                   // see readFirstView; nil without a distributor or querier
	witnesses   witnesses
	pending     *newPartitions // nil without a live-store that reads Kafka
	limits      *overrides
	folders     machine.TenantFolders
	generator   *generator.Generator // nil if this process runs none
	replicas    map[peer.Role]*replica.Replica
	components  map[peer.Role]peer.Replica // the same behind the rules of ingesters and live-stores
	handovers   []handover
	uploads     uploadLog       // of the ingester
	pod         *kubernetes.Pod // nil outside Kubernetes
	mux         *router
	services    []service      // in start order
	closers     []func() error // of what no service closes, called in reverse order
}

// Process describes the program around an engine.
type Process struct {
	Build    BuildInfo
	LogLevel *slog.LevelVar // of the logger; nil if it cannot change
}

// Open binds every port, opens the storage, and connects the components of the configured target. Nothing is served before
// Run. When it fails, or ctx ends first, it closes what it has opened.
func Open(ctx context.Context, cfg config.Config, log *slog.Logger, p Process) (*Engine, error) {
	keepPolledBlocks(&cfg)
	e := &Engine{cfg: cfg, process: p, log: log, reg: prometheus.NewRegistry(), replicas: map[peer.Role]*replica.Replica{}, components: map[peer.Role]peer.Replica{}}
	e.env = environmentOf(ctx)
	e.reg.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	if err := e.open(ctx); err != nil {
		return nil, errors.Join(err, e.close())
	}
	return e, nil
}

func (e *Engine) open(ctx context.Context) error {
	storage := func() error { return e.openStorage(ctx) }
	pod := func() error { return e.openPod(ctx) }
	identity := func() error { e.readIdentity(ctx); return nil }
	steps := []func() error{e.openServers, e.checkMachine, pod, storage, identity, e.openRings, e.openSpanLog,
		e.openRegister, e.openIngester, e.openLiveStore, e.openBuilder, e.openQuerier, e.openFrontend, e.openWorker,
		e.openGenerator, e.openDistributor, e.openChecks, e.awaitAcceptance, e.openRisks, e.checkReleases, e.openPages}
	for _, step := range steps {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// openServers binds the HTTP and gRPC ports.
func (e *Engine) openServers() (err error) {
	s := e.cfg.Server
	if e.tls, err = security.Open(e.cfg.TLS, e.log); err != nil {
		return err
	}
	if e.nodeTLS, err = e.listenerTLS(s.GRPCTLS); err != nil {
		return fmt.Errorf("server.grpc_tls_config: %w", err)
	}
	if err := checkNodeUsage(&e.cfg, e.nodeTLS); err != nil {
		e.log.Warn("other nodes will refuse calls from this node", "err", err)
	}
	if err := checkNodeName(&e.cfg, e.nodeTLS.Dialing()); err != nil {
		return err
	}
	certs, err := e.listenerTLS(s.HTTPTLS)
	if err != nil {
		return fmt.Errorf("server.http_tls_config: %w", err)
	}
	if e.tokens, err = auth.Open(auth.Config{File: e.cfg.Tenants.TokenFile, MultiTenant: e.cfg.MultiTenant}, e.log); err != nil {
		return fmt.Errorf("tenants.token_file: %w", err)
	}
	e.http, err = e.listen("HTTP API", "server.http_listen_port", cmp.Or(s.HTTPAddress, e.cfg.APIHost()), s.HTTPPort)
	if err != nil {
		return err
	}
	if conf := certs.Clients(); conf != nil && certs.AcceptsPlain() {
		e.http = security.OptionalTLS(e.http, conf)
	} else if conf != nil {
		e.http, e.https = tls.NewListener(e.http, conf), true
	}
	e.closers = append(e.closers, e.http.Close)
	grpcHost := cmp.Or(s.GRPCAddress, e.cfg.ListenHost())
	e.grpc, err = e.listen("gRPC for other nodes", "server.grpc_listen_port", grpcHost, s.GRPCPort)
	if err != nil {
		return err
	}
	e.closers = append(e.closers, e.grpc.Close)
	e.mux = baseMux(e.reg, &e.ready, e.process.Build)
	return e.openAdmin()
}

// listenerTLS returns the certificates of a listener: its own, or those of the process.
func (e *Engine) listenerTLS(l *security.ListenerConfig) (*security.Source, error) {
	if l == nil || l.CertFile == "" {
		return e.tls, nil
	}
	s, err := security.Open(l.Over(e.cfg.TLS), e.log)
	e.risks.certificates = append(e.risks.certificates, s)
	return s, err
}

// openStorage opens the bucket, its catalog and the limits of the tenants.
func (e *Engine) openStorage(ctx context.Context) (err error) {
	if e.limits, err = openOverrides(e.cfg.Overrides, e.log, e.reg); err != nil {
		return err
	}
	e.services = append(e.services, service{"overrides", e.limits.run})
	e.openMemory()
	e.bucket, err = e.openDespiteOutage(ctx, &e.cfg.Storage.Trace.BucketConfig)
	if err != nil {
		return err
	}
	if err := e.openDisks(); err != nil {
		return err
	}
	cfg := e.cfg.Storage.Trace
	e.nameForeignEntries(&cfg.BucketConfig)
	if err := e.viewBackup(ctx); err != nil {
		return err
	}
	e.bucket = sharedbucket.Wrap(e.bucket, cfg.SharedWithTempo)
	catalogConfig := catalog.Config{
		Poll: cfg.Poll, CacheBytes: e.shares.Cache, OpenBytes: e.shares.Metadata,
		Data: e.blockCaches, Metadata: e.accountant.Caches(),
	}
	if err := os.RemoveAll(filepath.Join(cfg.WAL.Path, "tempo-blocks")); err != nil { // of releases that converted them for queries
		e.log.Warn("cannot remove local copies of Tempo's blocks", "err", err)
	}
	catalogConfig.Unlisted = !slices.ContainsFunc([]string{config.TargetFrontend, config.TargetQuerier, config.TargetWorker}, e.cfg.Has)
	if err := e.openBucketReads(&catalogConfig); err != nil { //nolint:contextcheck // the scheduler runs until it is closed
		return err
	}
	e.catalog, err = catalog.Open(e.bucket, catalogConfig, e.log, e.reg)
	if err != nil {
		return err
	}
	e.services = append(e.services, service{"catalog", e.catalog.Run})
	e.ready.add("catalog", func() error {
		if err := e.catalog.Ready(); !e.noBucket {
			return err
		}
		return nil // spans must get here; queries say that they lack the blocks
	})
	e.openMarks(!catalogConfig.Unlisted)
	return e.openOverridesAPI(ctx)
}

func (e *Engine) openRings() (err error) {
	e.cfg.Memberlist.Instance, e.cfg.Memberlist.HTTPPort = e.cfg.Instance.ID, uint16(e.http.Addr().(*net.TCPAddr).Port)
	e.cfg.Memberlist.Network = e.env
	if len(e.cfg.Memberlist.JoinMembers) > 0 {
		file := membersFile{filepath.Join(e.cfg.Storage.Trace.WAL.Path, "gossip-members"), e.log}
		e.cfg.Memberlist.Memory = recordedMembers{file, sync.OnceValue(e.recordedAddresses)}
	}
	meter := traffic.NewMeter(e.cfg.Instance.Zone, e.reg)
	e.cfg.Memberlist.Meter = meter
	grpcPort := e.grpc.Addr().(*net.TCPAddr).Port
	if e.rings, err = openRings(&e.cfg, grpcPort, e.tls, &e.ready, e.log, e.reg); err != nil {
		return err
	}
	e.services = append(e.services, e.rings.services...)
	e.rings.services = nil
	e.closers = append(e.closers, e.rings.close)
	calls := peer.Config{
		Instance: e.cfg.Instance.ID, TLS: e.nodeTLS.Dialing, Dial: e.dialer(), Compression: e.callCompression(),
		Meter: meter, Memory: e.memory,
	}
	if l := e.cfg.Server.GRPCTLS; l != nil && l.ComponentNames != "" {
		calls.QuerierTLS = e.nodeTLS.DialingQueriers
	}
	if e.rings.cluster != nil && onlyGossips(&e.cfg) {
		calls.Cluster = e.rings.cluster
	}
	e.peers = peer.NewClient(calls)
	e.closers = append(e.closers, e.peers.Stop)
	e.services = append(e.services, service{"idle connections", e.closeIdle})
	return nil
}

// takeRingServices appends the services of the rings that were joined or watched since the last call.
func (e *Engine) takeRingServices() {
	e.services = append(e.services, e.rings.services...)
	e.rings.services = nil
}

// idleFor closes connections to other nodes after this time without calls.
const idleFor = 10 * time.Minute

func (e *Engine) closeIdle(ctx context.Context) error {
	tick := time.NewTicker(idleFor / 2)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case now := <-tick.C:
			if err := e.peers.CloseIdle(now.Add(-idleFor)); err != nil {
				e.log.Warn("closing idle connections failed", "err", err)
			}
		}
	}
}

// openPages adds the pages of the rings that the other steps have joined or watched, and the servers.
func (e *Engine) openPages() error {
	describe, err := e.openSpanLogStatus()
	if err != nil {
		return err
	}
	cfg := e.rings.pages()
	cfg.SpanLog = describe
	cfg.MakeRoom = cmp.Or(e.disks.wal, e.disks.blocks).Spend
	cfg.Home = e.home()
	cfg.Home.Headline = e.openHeadlines()
	cfg.Outlooks = (&outlooks{open: e.ownClient}).read
	cfg.Home.FirstPage, err = e.openFirstPage()
	if err != nil {
		return err
	}
	if e.tokens != nil {
		cfg.IsAdmin = e.tokens.IsAdmin
	}
	if r := e.replicas[peer.RoleLiveStore]; r != nil {
		cfg.Uploader = r.Store()
	}
	cfg.RecentSpans = e.recentSpans
	pages, err := ringadmin.New(cfg, e.log, e.reg)
	if err != nil {
		return err
	}
	h := pages.Handler()
	for _, path := range pages.Paths() {
		e.mux.Handle(path, h)
		if path == config.RingNamed(config.RingWorker).Path { // Tempo 2 calls the workers compactors
			e.mux.HandleFunc("/compactor/ring", func(w http.ResponseWriter, r *http.Request) {
				r = r.Clone(r.Context())
				r.URL.Path = path
				h.ServeHTTP(w, r)
			})
		}
	}
	e.statusRoutes()
	e.serveNode()
	own := peer.Components{Addr: e.rings.addr, Replicas: e.components}
	if e.querier != nil {
		own.Querier = e.querier
	}
	if e.generator != nil {
		own.Generator = e.generator
	}
	e.peers.Serve(own)
	signs := &signposts{Engine: e}
	nodes := newGRPCServer(e.nodeTLS, e.tokens, e.peers, e.frontend, grpc.UnknownServiceHandler(signs.unknownMethod))
	healthpb.RegisterHealthServer(nodes, healthServer{health.NewServer(), e.witnesses, &e.ready})
	if err := e.serveTraceAdmin(pages, nodes.Server); err != nil {
		return err
	}
	if err := e.serveFlush(nodes.Server); err != nil {
		return err
	}
	if e.admin != nil {
		e.services = append(e.services, e.adminService(nodes))
	}
	e.services = append(e.services, newGRPCService(signs.nodeListener(), nodes),
		newHTTPService("http server", e.http, e.checkHosts(signs.atQueryPort(e.apiHandler())), e.log))
	e.serveMerges(nodes.Server)
	if e.receiver != nil {
		e.services = append(e.services, service{"receiver", e.receive})
	}
	return nil
}

// close closes an engine that never runs.
func (e *Engine) close() error {
	var all error
	for i := len(e.closers) - 1; i >= 0; i-- {
		all = errors.Join(all, e.closers[i]())
	}
	return all
}

// Run serves until ctx ends, then stops the services in reverse order and returns their errors.
func (e *Engine) Run(ctx context.Context) error {
	running, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	drained := context.AfterFunc(ctx, func() {
		e.ready.drain()
		t := time.NewTimer(e.cfg.ShutdownWait)
		defer t.Stop()
		select {
		case <-t.C:
		case <-running.Done():
		}
		e.handOver(running)
		for _, own := range e.records {
			own.Stopping(running)
		}
		cancel()
	})
	defer drained()
	e.warnUnauthenticated()
	e.warnOpenAPI()
	e.warnExcludedZones()
	e.warnReadableSecrets()
	err := runServices(running, e.services, e.log)
	for i := len(e.closers) - 1; i >= 0; i-- {
		if cerr := e.closers[i](); cerr != nil && !errors.Is(cerr, net.ErrClosed) {
			err = errors.Join(err, cerr)
		}
	}
	return err
}

// ReadyLine lists the addresses of this process, for people and for programs that start tempod: fields of the form name=value
// after "tempod ready".
func (e *Engine) ReadyLine() string {
	var b strings.Builder
	b.WriteString("tempod ready")
	for _, f := range e.facts() {
		fmt.Fprintf(&b, " %s=%s", f.Name, f.Value)
	}
	return b.String()
}

// facts returns the target, the addresses and the place of the blocks.
func (e *Engine) facts() []ringadmin.Fact {
	facts := []ringadmin.Fact{{Name: "target", Value: e.cfg.Target}, {Name: "http", Value: e.http.Addr().String()}, {Name: "grpc", Value: e.grpc.Addr().String()}}
	listens := func(name string, a net.Addr) {
		if a != nil {
			facts = append(facts, ringadmin.Fact{Name: name, Value: a.String()})
		}
	}
	if e.admin != nil {
		listens("admin", e.admin.Addr())
	}
	if e.rings.cluster != nil {
		facts = append(facts, ringadmin.Fact{Name: "gossip", Value: e.rings.cluster.Addr()})
	}
	if e.receiver != nil {
		e.receiver.EachAddr(listens)
	}
	return append(facts, ringadmin.Fact{Name: "data", Value: bucketLocation(&e.cfg.Storage.Trace.BucketConfig)})
}

// home returns the content of the start page.
func (e *Engine) home() ringadmin.Home {
	h := ringadmin.Home{Facts: append([]ringadmin.Fact{{Name: "version", Value: e.process.Build.Version}}, e.facts()...), Ready: e.ready.err}
	if e.cfg.Has(config.TargetFrontend) {
		h.Links = append(h.Links,
			ringadmin.Link{Path: "/api/search", Title: "Search", About: "the newest traces as JSON; ?q= takes TraceQL"},
			ringadmin.Link{Path: "/api/v2/search/tags", Title: "Tags", About: "attributes and where they occur"})
	}
	h.Links = append(h.Links,
		ringadmin.Link{Path: "/ready", Title: "Ready", About: "200 when the process accepts requests, otherwise the reason"},
		ringadmin.Link{Path: "/metrics", Title: "Metrics", About: "for Prometheus"},
		ringadmin.Link{Path: "/status", Title: "Status", About: "the following pages in one"},
		ringadmin.Link{Path: "/status/services", Title: "Services", About: "the services of this process"},
		ringadmin.Link{Path: "/status/replicas", Title: "Replicas", About: "the replicas with the same recent spans, and whether they are equal"},
		ringadmin.Link{Path: "/status/endpoints", Title: "Endpoints", About: "the paths of the HTTP API"},
		ringadmin.Link{Path: "/status/version", Title: "Version", About: "as JSON at /api/status/buildinfo"})
	if e.admin != nil {
		h.Links = append(h.Links, ringadmin.Link{Path: "http://" + e.admin.Addr().String() + "/", Title: "Admin", About: "profiles, configuration and log level, on this machine"})
	}
	return h
}
