package assembly

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/write/receiver"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// witnessTimeout bounds the pings that ringctl requests. It waits for two seconds.
const witnessTimeout = 1500 * time.Millisecond

// serveNode describes this process to ringctl on the HTTP and gossip ports. Only the gossip port grants leases, because
// its callers may change the rings anyway.
func (e *Engine) serveNode() {
	var leases ringapi.LeaseTable
	settings := e.publicSettings(&e.cfg)
	e.mux.HandleFunc("GET "+ringapi.PathNode, func(w http.ResponseWriter, _ *http.Request) {
		writeJSON(w, e.describeNode(settings, leases.List(time.Now())))
	})
	if e.rings.cluster == nil {
		return
	}
	e.rings.cluster.HandleCalls(func(request []byte) (any, error) {
		granted, err := leases.Handle(request, time.Now())
		var req ringapi.NodeRequest
		if json.Unmarshal(request, &req) == nil && req.Flush {
			for _, r := range e.replicas {
				r.RequestFlush()
			}
		}
		if req.Forget != nil && e.register != nil {
			ctx, cancel := context.WithTimeout(context.Background(), witnessTimeout)
			defer cancel()
			if err := e.register.Forget(ctx, *req.Forget); err != nil {
				e.log.Warn("the bucket will learn later that disks were forgotten", "err", err)
			}
		}
		n := e.describeNode(settings, granted)
		if req.Blocks != nil {
			n.UnknownBlocks = e.unknownBlocks(req.Blocks)
		}
		if req.KafkaPartition != nil && e.pending != nil {
			n.NothingToRead = e.pending.answer(*req.KafkaPartition)
		}
		if req.Ping != nil {
			ctx, cancel := context.WithTimeout(context.Background(), witnessTimeout)
			defer cancel()
			n.Unreached = e.rings.cluster.Unreached(ctx, req.Ping.Addrs)
		}
		return n, err
	})
}

func (e *Engine) describeNode(settings string, leases []ringapi.Lease) ringapi.Node {
	e.witnesses.refresh()
	n := ringapi.Node{
		Product: "tempod", Instances: []string{e.cfg.Instance.ID}, HTTPS: e.https,
		Roles:    strings.Split(strings.ReplaceAll(e.cfg.Target, " ", ""), ","),
		Settings: e.settingsInForce(settings), WritePaths: e.writePaths(), Leases: leases,
		Ingesters: e.describeIngesters(), Phases: e.describePhases(), KeepsRecords: e.followsReplicas(),
		Lookback: lookback(&e.cfg).Seconds(), BlockDelay: e.cfg.Storage.Trace.Poll.Seconds(),
	}
	if err := e.ready.err(); err != nil {
		n.NotReady = err.Error()
	}
	n.Progress = valueOf(&e.risks.progress)
	if e.receiver != nil {
		n.Arrivals = e.receiver.Arrivals()
		if a, ok := e.receiver.Addr(receiver.OTLPHTTP).(*net.TCPAddr); ok {
			n.OTLPPort = a.Port
		}
	}
	n.CannotStore, n.Traffic, n.LostSpans = e.cannotStore(), e.failingTraffic(), e.lostSpans()
	n.FillingDisks, n.Risks, n.Absent = e.fillingDisks(), e.currentRisks(time.Now()), e.absentReplicas()
	n.OutdatedIn = e.ringsWithOutdatedSpans()
	if e.distributor != nil {
		n.Admission = e.distributor.Admission()
	}
	if e.frontend != nil {
		n.Queries = e.frontend.Failures()
	}
	e.describeChecks(&n)
	n.Now = time.Now().UTC()
	if r := e.replicas[peer.RoleLiveStore]; r != nil {
		n.NotUploaded = r.Store().NotUploadedBytes()
	}
	for _, r := range e.replicas {
		n.FlushRequested = r.FlushRequested()
	}
	// The ring of a process that exists for it alone counts as used.
	idle := func(role peer.Role) bool {
		r := e.replicas[role]
		return r == nil || e.cfg.Has(config.TargetAll) && len(r.Store().Tenants()) == 0
	}
	if !slices.Contains(n.WritePaths, config.PathReplicated) && idle(peer.RoleIngester) {
		n.Unused = append(n.Unused, config.RingIngester)
	}
	if slices.Equal(n.WritePaths, []string{config.PathReplicated}) && idle(peer.RoleLiveStore) {
		n.Unused = append(n.Unused, config.RingLiveStore, config.RingPartitions)
	}
	return n
}

// cannotStore returns why replicas of this process cannot store spans, by the name of their ring.
func (e *Engine) cannotStore() map[string]string {
	reasons := map[string]string{}
	roles := map[string]peer.Role{config.RingIngester: peer.RoleIngester, config.RingLiveStore: peer.RoleLiveStore}
	for name, role := range roles {
		if r := e.replicas[role]; r != nil {
			if err := r.Store().WriteError(); err != nil {
				reasons[name] = err.Error()
			}
		}
	}
	return reasons
}

// failingTraffic returns the recent failures of the distributor; nil if there are none.
func (e *Engine) failingTraffic() *ringapi.Traffic {
	if e.distributor == nil {
		return nil
	}
	return e.distributor.Failures()
}

// writePaths returns the write paths of all tenants, sorted.
func (e *Engine) writePaths() []string {
	paths := []string{e.writePath(tenant.Wildcard)}
	for _, id := range e.limits.ofOperator().Tenants() {
		paths = append(paths, e.writePath(id))
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// publicSettings returns the part of the configuration that ringctl needs. The admin listener has the whole one.
func (e *Engine) publicSettings(cfg *config.Config) string {
	return fmt.Sprintf("%smultitenancy_enabled: %t\ntls:\n    nodes_authenticated: %t\n",
		ringSettings(cfg), cfg.MultiTenant, len(e.openPorts()) == 0)
}

// currentSettings is publicSettings with the replication factor of this moment: by default, a single ingester stores
// one copy.
func (e *Engine) currentSettings() string {
	cfg := e.cfg
	if w := e.rings.instances[config.RingIngester]; w != nil {
		cfg.Ingester.Lifecycler.Ring.ReplicationFactor = w.Ring().Config().ReplicationFactor
	}
	return e.publicSettings(&cfg)
}
