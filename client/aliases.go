package client

import (
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/judge/load"
)

// The load of a cluster, as [Client.LoadMeter] measures it.
type (
	// LoadMeter reads the load of one cluster.
	LoadMeter = load.Meter
	// LoadReport is the load of a cluster between two readings.
	LoadReport = load.Report
	// RingLoad is the load of a ring whose instances take writes.
	RingLoad = load.Ring
	// InstanceLoad is the load of an instance, a partition or a distributor.
	InstanceLoad = load.Member
	// TenantLoad is the load of one tenant.
	TenantLoad = load.Tenant
	// LoadPart is the load of one tenant on one instance.
	LoadPart = load.Part
	// LimitUsage is the part of a limit that is used.
	LimitUsage = load.Usage
	// TenantRefusal is the rate at which data is discarded for one reason.
	TenantRefusal = load.Refusal
	// LoadProblem is a cause of uneven or refused load, with the change that removes it.
	LoadProblem = load.Problem
	// LoadProblemKind is the cause of a problem.
	LoadProblemKind = load.Kind
	// LoadPrediction is the load of a ring after a change, if tenants go on sending the same.
	LoadPrediction = load.Prediction
	// LimitChange is the use of a limit on the instance that is nearest to it, before and after.
	LimitChange = load.LimitChange
)

// The values of [LoadProblemKind].
const (
	LoadShardTooSmall      = load.ShardTooSmall
	LoadShardsOverlap      = load.ShardsOverlap
	LoadUnevenTokens       = load.UnevenTokens
	LoadUnevenZones        = load.UnevenZones
	LoadHotKey             = load.HotKey
	LoadUnexplained        = load.Unexplained
	LoadUnevenDistributors = load.UnevenDistributors
	LoadTenantRefused      = load.TenantRefused
	LoadLimitNear          = load.LimitNear
)

// The Kafka topic of a cluster.
type (
	// SpanLog describes the Kafka topic with the spans of the Kafka write path, and how far its consumers are.
	SpanLog = ringapi.SpanLog
	// LogPartition is one partition of the topic.
	LogPartition = ringapi.LogPartition
	// LogConsumer is a consumer group, and the instance that reads the partition for it.
	LogConsumer = ringapi.LogConsumer
)
