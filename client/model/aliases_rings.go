package model

import (
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// The entries of an instance ring as they are stored, and the ring that places keys on them.
type (
	// RingDesc is the ring in the form that nodes exchange: a map from instance id to instance.
	RingDesc = ring.Desc
	// InstanceDesc is one entry of a ring.
	InstanceDesc = ring.Instance
	// EntryState is the lifecycle state of an instance, with dskit's numbers.
	EntryState = ring.State
	// HeartbeatState classifies the age of a heartbeat.
	HeartbeatState = ring.Heartbeat
	// TokenConflict is a token of more than one instance.
	TokenConflict = ring.Duplicate
	// RingHash identifies the content of a ring.
	RingHash = ring.Hash
	// HashRing is an immutable snapshot of a ring under a [HashRingConfig].
	HashRing = ring.Ring
	// HashRingConfig configures lookups in a ring.
	HashRingConfig = ring.Config
	// RingOperation selects the instances that an action may use.
	RingOperation = ring.Operation
	// Strategy determines how many instances of a replica set must be healthy.
	Strategy = ring.Strategy
	// ReplicationSet is a set of instances to call and the number of tolerated errors.
	ReplicationSet = ring.ReplicationSet
	// TokenOwner is the share of the keys that one instance owns.
	TokenOwner = ring.Owner
	// TokenRange is a range of keys, including both ends.
	TokenRange = ring.TokenRange
	// TokenMove replaces the tokens of one instance.
	TokenMove = ring.Move
	// QuorumReport contains the quorum margins of a ring for one operation.
	QuorumReport = ring.QuorumReport
	// QuorumMargin is a group of token ranges with the same number of spare replicas.
	QuorumMargin = ring.Margin
	// LostQuorum is a group of token ranges that do not reach their quorum.
	LostQuorum = ring.LostQuorum
)

// The values of [EntryState].
const (
	EntryActive  = ring.Active
	EntryLeaving = ring.Leaving
	EntryPending = ring.Pending
	EntryJoining = ring.Joining
	EntryLeft    = ring.Left
)

// The values of [HeartbeatState].
const (
	HeartbeatFresh  = ring.Fresh
	HeartbeatStale  = ring.Stale
	HeartbeatFuture = ring.Future
)

// The values of [RingOperation].
const (
	OperationWrite         = ring.Write
	OperationWriteNoExtend = ring.WriteNoExtend
	OperationRead          = ring.Read
	OperationReporting     = ring.Reporting
)

// The values of [Strategy].
const (
	StrategyQuorum          = ring.Quorum
	StrategyIgnoreUnhealthy = ring.IgnoreUnhealthy
	StrategyZoneMajority    = ring.ZoneMajority
	StrategyUnextended      = ring.Unextended
	StrategyFactorMajority  = ring.FactorMajority
)

// The entries of a partition ring as they are stored.
type (
	// PartitionRingDesc is the partition ring in the form that nodes exchange.
	PartitionRingDesc = partition.Desc
	// PartitionDesc is one part of the key space.
	PartitionDesc = partition.Partition
	// PartitionEntryState is the state of a partition, with dskit's numbers.
	PartitionEntryState = partition.State
	// OwnerDesc assigns a partition to an instance.
	OwnerDesc = partition.Owner
	// OwnerState is the state of an owner, with dskit's numbers.
	OwnerState = partition.OwnerState
)

// The values of [PartitionEntryState].
const (
	PartitionUnknown  = partition.Unknown
	PartitionPending  = partition.Pending
	PartitionActive   = partition.Active
	PartitionInactive = partition.Inactive
	PartitionDeleted  = partition.Deleted
)

// The values of [OwnerState].
const (
	OwnerUnknown = partition.OwnerUnknown
	OwnerActive  = partition.OwnerActive
	OwnerDeleted = partition.OwnerDeleted
)

// What a gossip node knows, from which [Build] creates a snapshot.
type (
	// GossipView is the state of the cluster in the view of one node.
	GossipView = gossip.View
)

// The parts of a [GossipView].
type (
	// GossipNode is a node of the gossip cluster.
	GossipNode = wire.Node
	// GossipState is the state of a node in the view of another one.
	GossipState = wire.NodeState
	// GossipMeta is the metadata that a node publishes through memberlist.
	GossipMeta = wire.Meta
	// GossipRole is a node's role in zone-aware routing.
	GossipRole = wire.Role
	// GossipPair is a key and its encoded value.
	GossipPair = wire.Pair
)

// The values of [GossipState].
const (
	GossipAlive   = wire.NodeAlive
	GossipSuspect = wire.NodeSuspect
	GossipDead    = wire.NodeDead
	GossipLeft    = wire.NodeLeft
)

// The values of [GossipRole].
const (
	GossipRoleMember = wire.RoleMember
	GossipRoleBridge = wire.RoleBridge
)
