// Package status describes a running process to ringctl and to people, and serves the requests that come with that.
package status

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/buckets"
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/horizon"
	"github.com/ringctl/ringctl/engine/internal/app/kafka"
	"github.com/ringctl/ringctl/engine/internal/app/lifecycle"
	"github.com/ringctl/ringctl/engine/internal/app/limits"
	"github.com/ringctl/ringctl/engine/internal/app/ports"
	"github.com/ringctl/ringctl/engine/internal/app/replicas"
	"github.com/ringctl/ringctl/engine/internal/app/rings"
	"github.com/ringctl/ringctl/engine/internal/app/risks"
	"github.com/ringctl/ringctl/engine/internal/app/selfcheck"
	"github.com/ringctl/ringctl/engine/internal/app/server"
	"github.com/ringctl/ringctl/engine/internal/app/shutdown"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/read/frontend"
	"github.com/ringctl/ringctl/engine/internal/replication/register"
	"github.com/ringctl/ringctl/engine/internal/write/distributor"
	"github.com/ringctl/ringctl/engine/internal/write/receiver"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Node has the parts of a process that its description covers.
type Node struct {
	Config   *config.Config
	Process  *lifecycle.Process
	Ports    *ports.Ports
	Rings    *rings.Rings
	Limits   *limits.Overrides
	Storage  *buckets.Storage
	Replicas replicas.Local
	Uploads  *shutdown.UploadLog // of the ingester
	Checks   *selfcheck.Checks
	Risks    *risks.Watcher
	// FollowsDisks says that queries may need the disks in Register. Otherwise it has only those of other installations.
	FollowsDisks bool
	// Audit makes a change and writes it to the audit log.
	Audit func(context.Context, ringapi.Audit, func(*ringapi.Audit) error) error

	// Each of these is nil if the process does not have it.
	Register      *register.Register
	Growth        *replicas.Growth
	NewPartitions *kafka.NewPartitions
	Receiver      *receiver.Receiver
	Distributor   *distributor.Distributor
	Frontend      *frontend.Frontend
	// RecordOperation adds a change to the journal.
	RecordOperation func(ringapi.Operation) error
	// HasRecorded serves [ringapi.Node].HasRecorded. It is nil unless the process can record the journal.
	HasRecorded func() bool
	// AnswerQueries serves [ringapi.NodeRequest].Queries.
	AnswerQueries func(json.RawMessage) (any, error)
	// ReloadOverrides serves a [ReloadRequest].
	ReloadOverrides func(context.Context) error
}

// ReloadRequest is the call with which a query-frontend announces a change of the temporary overrides. A node responds
// with the same value when it has read them.
type ReloadRequest struct {
	ReloadOverrides bool `json:"reloadOverrides"`
}

// callTimeout bounds the work that ringctl or another node requests in a call. ringctl waits for two seconds.
const callTimeout = 1500 * time.Millisecond

// Serve describes this process to ringctl on the HTTP and gossip ports. Only the gossip port grants leases, because its
// callers may change the rings anyway.
func (p *Node) Serve(routes *server.Router) {
	var leases ringapi.LeaseTable
	settings := p.publicSettings(p.Config)
	routes.HandleFunc("GET "+ringapi.PathNode, func(w http.ResponseWriter, r *http.Request) {
		n, err := confine(p.describeNode(settings, leases.List(time.Now())), server.ViewerOf(r.Context()))
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		server.WriteJSON(w, n)
	})
	if p.Rings.Cluster == nil {
		return
	}
	p.Rings.Cluster.HandleCalls(func(request []byte) (any, error) {
		var reload ReloadRequest
		if json.Unmarshal(request, &reload) == nil && reload.ReloadOverrides {
			ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
			defer cancel()
			return reload, p.ReloadOverrides(ctx)
		}
		granted, err := leases.Handle(request, time.Now())
		var req ringapi.NodeRequest
		_ = json.Unmarshal(request, &req) // err reports an invalid request
		if req.Queries != nil && p.AnswerQueries != nil {
			return p.AnswerQueries(*req.Queries)
		}
		if req.Operation != nil && p.RecordOperation == nil {
			return nil, errors.New("this process keeps no journal")
		} else if req.Operation != nil {
			return ringapi.Node{}, p.RecordOperation(*req.Operation)
		}
		if req.Flush {
			for _, r := range p.Replicas {
				r.RequestFlush()
			}
		}
		if req.Forget != nil && p.FollowsDisks {
			err = errors.Join(err, p.forgetDisks(&req))
		} else if req.Act != nil {
			err = errors.New("this process keeps no records of disks")
		}
		n := p.describeNode(settings, granted)
		n.Pass = p.Ports.Pass
		if req.Blocks != nil {
			n.UnknownBlocks = p.unknownBlocks(req.Blocks)
		}
		if req.KafkaPartition != nil && p.NewPartitions != nil {
			ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
			defer cancel()
			n.NothingToRead = p.NewPartitions.Answer(ctx, *req.KafkaPartition)
		}
		if req.Ping != nil {
			ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
			defer cancel()
			n.Unreached = p.Rings.Cluster.Unreached(ctx, req.Ping.Addrs)
		}
		return n, err
	})
}

func (p *Node) describeNode(settings string, leases []ringapi.Lease) ringapi.Node {
	p.Checks.Refresh()
	n := ringapi.Node{
		Product: "tempod", Instances: []string{p.Config.Instance.ID}, HTTPS: p.Ports.HTTPS,
		Roles:    strings.Split(strings.ReplaceAll(p.Config.Target, " ", ""), ","),
		Settings: p.settingsInForce(settings), WritePaths: p.Limits.WritePaths(), Leases: leases,
		Ingesters: p.describeIngesters(), Phases: p.describePhases(), KeepsRecords: p.followsReplicas(),
		Lookback: horizon.Lookback(p.Config).Seconds(), BlockDelay: p.Config.Storage.Trace.Poll.Seconds(),
	}
	if isCatchingUp, err := p.Process.Ready.State(); err != nil {
		n.NotReady = err.Error()
		n.CatchingUp = isCatchingUp
		if stray, ok := errors.AsType[ringapi.StrayError](err); ok {
			n.Stray = stray.Error()
		}
	}
	n.Progress, n.KeepsJournal = p.Risks.Progress(), p.RecordOperation != nil
	n.HasRecorded = p.HasRecorded != nil && p.HasRecorded()
	if p.Receiver != nil {
		n.Arrivals = p.Receiver.Arrivals()
		if a, ok := p.Receiver.Addr(receiver.OTLPHTTP).(*net.TCPAddr); ok {
			n.OTLPPort = a.Port
		}
	}
	n.CannotStore, n.LostSpans = p.Replicas.CannotStore(), p.Replicas.LostSpans()
	n.FillingDisks, n.Risks, n.Absent = p.Storage.FillingDisks(), p.Risks.Current(time.Now()), p.AbsentReplicas()
	if p.Distributor != nil {
		n.Traffic, n.Admission = p.Distributor.Failures(), p.Distributor.Admission()
	}
	if p.Frontend != nil {
		n.Queries = p.Frontend.Failures()
	}
	p.Checks.Describe(&n, p.Distributor.WithChecks)
	n.Now = time.Now().UTC()
	if r := p.Replicas[peer.RoleLiveStore]; r != nil {
		n.NotUploaded = r.Store().NotUploadedBytes()
	}
	for _, r := range p.Replicas {
		n.FlushRequested = r.FlushRequested()
	}
	// The ring of a process that exists for it alone counts as used.
	idle := func(role peer.Role) bool {
		r := p.Replicas[role]
		return r == nil || (p.Config.Has(config.TargetAll) && len(r.Store().Tenants()) == 0)
	}
	if !slices.Contains(n.WritePaths, config.PathReplicated) && idle(peer.RoleIngester) {
		n.Unused = append(n.Unused, config.RingIngester)
	}
	if slices.Equal(n.WritePaths, []string{config.PathReplicated}) && idle(peer.RoleLiveStore) {
		n.Unused = append(n.Unused, config.RingLiveStore, config.RingPartitions)
	}
	if !p.Config.UsesKafka() {
		n.Unused = append(n.Unused, config.RingBuilder)
	}
	return n
}

// followsReplicas reports whether this process knows of the absent disks in all rings.
func (p *Node) followsReplicas() bool {
	v := p.Rings.ReplicaView()
	return p.FollowsDisks && v.Ingesters != nil && v.LiveStores != nil
}

// AbsentReplicas returns the disks whose spans queries cannot read.
func (p *Node) AbsentReplicas() []ringapi.Absence {
	if !p.FollowsDisks {
		return nil
	}
	return p.Register.Absent()
}
