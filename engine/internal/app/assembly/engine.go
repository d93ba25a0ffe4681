package assembly

import (
	"context"
	"errors"
	"log/slog"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/app/buckets"
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/frontends"
	"github.com/ringctl/ringctl/engine/internal/app/horizon"
	"github.com/ringctl/ringctl/engine/internal/app/kafka"
	"github.com/ringctl/ringctl/engine/internal/app/lifecycle"
	"github.com/ringctl/ringctl/engine/internal/app/limits"
	"github.com/ringctl/ringctl/engine/internal/app/ports"
	"github.com/ringctl/ringctl/engine/internal/app/preflight"
	"github.com/ringctl/ringctl/engine/internal/app/replicas"
	"github.com/ringctl/ringctl/engine/internal/app/rings"
	"github.com/ringctl/ringctl/engine/internal/app/server"
	"github.com/ringctl/ringctl/engine/internal/app/shutdown"
	"github.com/ringctl/ringctl/engine/internal/app/virtual"
	"github.com/ringctl/ringctl/engine/internal/app/workers"
	"github.com/ringctl/ringctl/engine/internal/generator"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/read/frontend"
	"github.com/ringctl/ringctl/engine/internal/read/querier"
	"github.com/ringctl/ringctl/engine/internal/replication/register"
	"github.com/ringctl/ringctl/engine/internal/upkeep/backendworker"
	"github.com/ringctl/ringctl/engine/internal/write/blockbuilder"
	"github.com/ringctl/ringctl/engine/internal/write/distributor"
	"github.com/ringctl/ringctl/engine/internal/write/receiver"
	"github.com/ringctl/ringctl/internal/cluster/spanlog"
)

// Engine is one tempod process. Create it with [Open], then call [Engine.Run].
type Engine struct {
	cfg     *config.Config
	program Process
	env     virtual.Environment // nil for the real network and buckets
	life    *lifecycle.Process
	log     *slog.Logger

	// Every process has these.
	ports    *ports.Ports
	routes   *server.Router
	tenants  tenantGate
	shutdown *shutdown.Sequence
	limits   *limits.Overrides
	memory   processMemory
	storage  *buckets.Storage
	rings    *rings.Rings
	peers    *peer.Client

	components
}

// components has what the target of a process selects. Each pointer is nil if the process does not have that part.
type components struct {
	spans       *spanlog.Client    // of the Kafka write path
	register    *register.Register // of the disks that use the bucket
	single      *register.Single   // of a process that is no part of a cluster
	replicas    replicas.Local
	served      map[peer.Role]peer.Replica // the replicas behind the rules of ingesters and live-stores
	uploads     shutdown.UploadLog         // of the ingester
	pending     *kafka.NewPartitions       // of a live-store that reads Kafka
	builder     *blockbuilder.Builder
	querier     *querier.Querier
	frontend    *frontend.Frontend
	frontends   *frontends.Directory // of a query-frontend that gossips
	worker      *backendworker.Worker
	bucketWatch *workers.BucketWatch // of the backend worker
	generator   *generator.Generator
	distributor *distributor.Distributor
	receiver    *receiver.Receiver
}

// Process describes the program around an engine.
type Process struct {
	Build    BuildInfo
	LogLevel *slog.LevelVar // of the logger; nil if it cannot change
}

// Open binds every port, opens the storage, and connects the components of the configured target. Nothing is served
// before Run. When it fails, or ctx ends first, it closes what it has opened.
//
// A replica on a used disk is opened although ctx ends, because only Run can upload the spans that a crash has left.
func Open(ctx context.Context, cfg config.Config, log *slog.Logger, p Process) (*Engine, error) {
	if preflight.MayHaveSpans(&cfg) {
		ctx = context.WithoutCancel(ctx)
	}
	horizon.KeepPolledBlocks(&cfg)
	e := &Engine{cfg: &cfg, program: p, env: virtual.EnvironmentOf(ctx), log: log,
		life: &lifecycle.Process{Log: log, Metrics: prometheus.NewRegistry()}}
	e.replicas, e.served = replicas.Local{}, map[peer.Role]peer.Replica{}

	// Each step adds its services, which start in this order and stop in reverse order. So the servers stop taking
	// requests before the components end, and the replicas upload their spans while gossip and the bucket still work.
	steps := []func() error{
		e.openPorts,
		e.checkMachine,
		func() error { return e.openShutdown(ctx) },
		func() error { return e.openStorage(ctx) },
		func() error { return e.readIdentity(ctx) },
		e.openCluster,
		e.openSpanLog,
		e.openRegister,
		func() error { return e.checkLeftKafka(ctx) },
		e.openIngester,
		e.openLiveStore,
		e.openBuilder,
		e.openQuerier,
		e.openFrontend,
		e.openWorker,
		e.openGenerator,
		e.openDistributor,
		func() error { return e.openGrowth(ctx) },
		e.openServers,
	}
	for _, step := range steps {
		err := ctx.Err()
		if err == nil {
			err = step()
		}
		if err != nil {
			return nil, errors.Join(err, e.life.Close())
		}
	}
	return e, nil
}

// Run serves until ctx ends, then stops the services in reverse order and returns their errors.
func (e *Engine) Run(ctx context.Context) error {
	e.ports.WarnUnauthenticated(e.rings.Cluster)
	ports.WarnOpenAPI(e.cfg, e.ports.HTTP.Addr(), e.log)
	preflight.WarnExcludedZones(e.cfg, e.log)
	preflight.WarnReadableSecrets(e.cfg, e.log)
	return e.shutdown.Run(ctx)
}

// Ready returns nil if the process accepts requests, and otherwise the reason that its path /ready gives.
func (e *Engine) Ready() error { return e.life.Ready.Err() }

// AwaitWrites returns when a running engine stores spans, or when that depends on other processes. In the second case
// it logs what is missing.
func AwaitWrites(ctx context.Context, e *Engine) { e.rings.AwaitWrites(ctx) }
