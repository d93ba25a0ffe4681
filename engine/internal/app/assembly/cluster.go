package assembly

import (
	"context"
	"errors"
	"net"
	"path/filepath"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/buckets"
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/horizon"
	"github.com/ringctl/ringctl/engine/internal/app/rings"
	"github.com/ringctl/ringctl/engine/internal/app/shutdown"
	"github.com/ringctl/ringctl/engine/internal/app/virtual"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/replication/register"
	"github.com/ringctl/ringctl/internal/cluster/traffic"
)

// openShutdown prepares the shutdown, to which the replicas add their handovers.
func (e *Engine) openShutdown(ctx context.Context) error {
	c := shutdown.Config{Instance: e.cfg.Instance.ID, Delay: e.cfg.ShutdownWait, HandoverTimeout: e.cfg.HandoverTimeout}
	e.shutdown = shutdown.New(ctx, c, e.life)
	return nil
}

// readIdentity tells gossip which bucket this process has.
func (e *Engine) readIdentity(ctx context.Context) error {
	if c := e.cfg; c.Clustered() && config.Gossips(c) && !c.Memberlist.ClusterLabelVerificationDisabled {
		c.Memberlist.Identity = e.storage.Identity(ctx)
	}
	return nil
}

// openCluster makes the process a node: it opens gossip and the client for calls to other nodes.
func (e *Engine) openCluster() (err error) {
	c, members := e.cfg, &e.cfg.Memberlist
	if len(members.JoinMembers) > 0 {
		file := filepath.Join(c.Storage.Trace.WAL.Path, "gossip-members")
		members.Memory = rings.NewMemory(file, e.storage.RecordedAddresses, e.log)
	}
	meter := traffic.NewMeter(c.Instance.Zone, e.life.Metrics)
	members.Instance, members.HTTPPort = c.Instance.ID, uint16(e.ports.HTTP.Addr().(*net.TCPAddr).Port)
	members.Network, members.Meter = e.env, meter
	e.rings, err = rings.Open(c, e.ports.GRPC.Addr().(*net.TCPAddr).Port, e.ports.TLS, e.life)
	if err != nil {
		return err
	}
	calls := peer.Config{
		Instance: c.Instance.ID, TLS: e.ports.NodeTLS.Dialing, Dial: virtual.Dialer(e.env),
		Compression: e.callCompression(), Meter: meter, Memory: e.memory.queries,
	}
	if l := c.Server.GRPCTLS; l != nil && l.ComponentNames != "" {
		calls.QuerierTLS = e.ports.NodeTLS.DialingQueriers
	}
	if e.rings.Cluster != nil && rings.OnlyGossips(c) {
		calls.Cluster = e.rings.Cluster
	}
	e.peers = peer.NewClient(calls)
	e.life.OnClose(e.peers.Stop)
	e.life.Add("idle connections", e.closeIdle)
	return nil
}

// callCompression returns the compression of this process's calls to other nodes.
func (e *Engine) callCompression() peer.Compression {
	c := e.cfg.Server.GRPCCompression
	return peer.Compression{
		PlainIngesters: config.IsUncompressed(c.Ingester), PlainLiveStores: config.IsUncompressed(c.LiveStore),
		PlainGenerators: config.IsUncompressed(c.Generator), PlainQueriers: config.IsUncompressed(c.Querier),
		Memory: e.memory.shares.Dictionaries,
	}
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

// needsRegister reports whether the process reads or writes the records of disks.
func (e *Engine) needsRegister() bool {
	needs := []string{config.TargetIngester, config.TargetLiveStore, config.TargetBuilder, config.TargetQuerier,
		config.TargetFrontend, config.TargetDistributor}
	return slices.ContainsFunc(needs, e.cfg.Has)
}

// followsDisks reports whether queries may need other disks of this installation. A process that is no part of a
// cluster has no other disk, but Kafka may delete its spans.
func (e *Engine) followsDisks() bool {
	c := e.cfg
	return e.needsRegister() && (c.Clustered() || c.UsesKafka() || c.Ingest.Kafka.AbandonTopic != "")
}

// openRegister follows the records of the replicas' disks.
func (e *Engine) openRegister() error {
	c := e.cfg
	if !e.needsRegister() {
		return nil
	}
	rc := register.Config{
		Bucket: e.storage.Bucket, File: filepath.Join(c.Storage.Trace.WAL.Path, "replicas.json"), View: e.rings.ReplicaView,
		Visible: horizon.VisibleAfter(c), Listed: max(horizon.ListedAfter(c.Storage.Trace.Poll), time.Minute),
		Exchange: e.peers.ExchangeRecords, Prove: e.proveBucket, Label: c.Memberlist.ClusterLabel, IsOwnLabel: e.isOwnLabel,
		Retention: func() time.Duration { return e.limits.LongestRetention("") }, BucketName: buckets.Name(c),
	}
	polls := c.Has(config.TargetQuerier) || (c.Has(config.TargetFrontend) && c.UsesKafka())
	if polls && e.followsDisks() { // no ring shows what Kafka loses
		rc.Poll = c.Storage.Trace.Poll
	}
	if e.spans != nil {
		rc.Built = e.builtAt
	}
	e.register = register.Open(rc, e.log.With("part", "register"))
	e.life.Add("records of replicas", e.rings.AfterJoin(e.register.Run))
	return nil
}

// isOwnLabel reports whether nodes with a cluster label may be members of this cluster.
func (e *Engine) isOwnLabel(label string) bool {
	m := &e.cfg.Memberlist
	return label == m.ClusterLabel || m.ClusterLabelVerificationDisabled || slices.Contains(m.ClusterLabelsAccepted, label)
}

// proveBucket returns a context whose calls only a node with the bucket of this process admits.
func (e *Engine) proveBucket(ctx context.Context) (context.Context, error) {
	if e.rings.Cluster == nil || !rings.OnlyGossips(e.cfg) {
		return nil, errors.New("only nodes whose rings are in gossip check the bucket of a caller")
	}
	name, err := e.rings.Cluster.NameWithProof(ctx)
	return peer.WithClusterName(ctx, name), err
}

// builtAt returns when the block-builders had read all records of a partition, or the zero time.
func (e *Engine) builtAt(ctx context.Context, partition int32) time.Time {
	all, _ := e.spans.Status(ctx) // the register asks again
	s, ok := all[partition]
	if !ok || s.Next() < s.End || s.End == 0 {
		return time.Time{}
	}
	return time.Unix(s.Built.Boundaries[len(s.Built.Boundaries)-1].Unix, 0).UTC()
}
