package engine

import (
	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/azure"
	"github.com/ringctl/ringctl/engine/internal/bucket/gcs"
	"github.com/ringctl/ringctl/engine/internal/bucket/s3"
	"github.com/ringctl/ringctl/engine/internal/generator/remotewrite"
	"github.com/ringctl/ringctl/engine/internal/write/receiver"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/spanlog"
	"github.com/ringctl/ringctl/internal/cluster/traffic"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/support/security"
)

// The settings of object storage.
type (
	// HedgingConfig configures when tempod sends a slow read again.
	HedgingConfig = bucket.Hedging
	// S3Config configures a bucket of S3 and its credentials.
	S3Config = s3.Config
	// S3EncryptionConfig configures server-side encryption.
	S3EncryptionConfig = s3.SSEConfig
	// GCSConfig configures a bucket of Google Cloud Storage.
	GCSConfig = gcs.Config
	// AzureConfig configures a container of Azure and its credentials.
	AzureConfig = azure.Config
)

// The settings of TLS.
type (
	// TLSConfig names the files and rules of TLS.
	TLSConfig = security.Config
	// TLSCallsConfig configures the calling side of connections between nodes, where it differs from the listening
	// side.
	TLSCallsConfig = security.Calls
	// ListenerTLSConfig replaces the certificates of one listener.
	ListenerTLSConfig = security.ListenerConfig
	// CipherSuites holds comma-separated names of cipher suites.
	CipherSuites = security.SuiteNames
)

// The settings of receivers.
type (
	// ReceiverOptions are the settings of an endpoint, with the keys of the OpenTelemetry Collector.
	ReceiverOptions = receiver.Options
	// KeepaliveConfig configures the pings and the lifetime of gRPC connections.
	KeepaliveConfig = receiver.Keepalive
	// CORSConfig names the web pages that may send spans, as in the OpenTelemetry Collector.
	CORSConfig = receiver.CORS
	// HTTPReceiverOptions are the settings of an endpoint for HTTP.
	HTTPReceiverOptions = receiver.HTTPOptions
	// KafkaReceiverConfig configures the topics that are read, with the keys of the OpenTelemetry Collector's Kafka
	// receiver.
	KafkaReceiverConfig = receiver.KafkaConfig
)

// The settings of the Kafka write path.
type (
	// KafkaConfig holds the keys of Tempo's ingest.kafka.
	KafkaConfig = spanlog.Config
	// KafkaAWS gives logins to Amazon MSK access to the AWS SDK.
	KafkaAWS = spanlog.AWS
)

// The settings of gossip.
type (
	// MemberlistConfig holds the keys of the block memberlist.
	MemberlistConfig = gossip.Config
	// MemberlistTLSConfig holds the TLS settings of the gossip port.
	MemberlistTLSConfig = gossip.TLS
	// MemberlistUnsupportedConfig holds the settings of Tempo's memberlist block that tempod does not support.
	MemberlistUnsupportedConfig = gossip.UnsupportedConfig
	// ZoneAwareRouting restricts gossip to a zone, with bridges between zones.
	ZoneAwareRouting = gossip.ZoneAwareRouting
	// PropagationDelayTracker publishes beacons that measure how fast changes spread.
	PropagationDelayTracker = gossip.PropagationDelayTracker
	// GossipIdentity tells a cluster from others that have the same label.
	GossipIdentity = gossip.Identity
	// GossipMemory keeps the addresses of some members for the next process of a node.
	GossipMemory = gossip.Memory
	// GossipNetwork opens the connections of a node.
	GossipNetwork = gossip.Network
	// TrafficMeter counts the bytes that a process sends to other nodes.
	TrafficMeter = traffic.Meter
	// TrafficPurpose says why bytes were sent.
	TrafficPurpose = traffic.Purpose
)

// The values of [TrafficPurpose].
const (
	TrafficOther      = traffic.Other
	TrafficPush       = traffic.Push
	TrafficGenerator  = traffic.Generator
	TrafficQuery      = traffic.Query
	TrafficComparison = traffic.Comparison
	TrafficRepair     = traffic.Repair
	TrafficGossip     = traffic.Gossip
)

// The settings of remote write.
type (
	// RemoteWriteConfig names a receiver of samples.
	RemoteWriteConfig = remotewrite.EndpointConfig
	// RemoteWriteQueueConfig bounds requests and retries.
	RemoteWriteQueueConfig = remotewrite.QueueConfig
	// SigV4Config selects credentials of AWS.
	SigV4Config = remotewrite.SigV4Config
	// AzureADConfig selects one identity of Microsoft Entra ID.
	AzureADConfig = remotewrite.AzureADConfig
	// AzureManagedIdentity is the identity of a machine, app or container.
	AzureManagedIdentity = remotewrite.ManagedIdentity
	// AzureWorkloadIdentity is the identity of a pod.
	AzureWorkloadIdentity = remotewrite.AzureWorkloadIdentity
	// AzureApplication is an application with a secret.
	AzureApplication = remotewrite.AzureApplication
	// AzureDefaultIdentity is the identity that Azure's library finds.
	AzureDefaultIdentity = remotewrite.AzureDefaultIdentity
	// GoogleIAMConfig selects credentials of Google Cloud.
	GoogleIAMConfig = remotewrite.GoogleIAMConfig
)

// The limits of a tenant.
type (
	// Limits bounds what one tenant may use.
	Limits = tenant.Limits
	// IngestionLimits limits writes.
	IngestionLimits = tenant.Ingestion
	// RateStrategy selects how distributors share RateLimitBytes.
	RateStrategy = tenant.RateStrategy
	// ReadLimits limits queries.
	ReadLimits = tenant.Read
	// BlockedQuery refuses some queries of a tenant.
	BlockedQuery = tenant.BlockedQuery
	// CompactionLimits configures the retention and compaction of blocks.
	CompactionLimits = tenant.Compaction
	// GlobalLimits holds limits that apply to writes, compaction and reads.
	GlobalLimits = tenant.Global
	// CostAttributionLimits divides the received bytes of a tenant by attributes, in /usage_metrics.
	CostAttributionLimits = tenant.CostAttribution
	// CostDimensions maps attributes to labels.
	CostDimensions = tenant.Dimensions
	// CostDimension is an entry of [CostDimensions].
	CostDimension = tenant.Dimension
	// GeneratorLimits selects and limits the metrics that are made of a tenant's spans.
	GeneratorLimits = tenant.MetricsGenerator
	// Headers are HTTP headers.
	Headers = tenant.Headers
	// GeneratorProcessors holds the settings of the processors.
	GeneratorProcessors = tenant.GeneratorProcessors
	// ServiceGraphs configures the metrics of requests between services.
	ServiceGraphs = tenant.ServiceGraphs
	// SpanMetrics configures the number, size and latency of spans.
	SpanMetrics = tenant.SpanMetrics
	// IntrinsicDimensions selects the labels that do not come from attributes.
	IntrinsicDimensions = tenant.IntrinsicDimensions
	// DimensionMapping makes one label of several attributes.
	DimensionMapping = tenant.DimensionMapping
	// HostInfo configures the metric that connects hosts with traces.
	HostInfo = tenant.HostInfo
	// FilterPolicy selects spans.
	FilterPolicy = tenant.FilterPolicy
	// PolicyMatch matches spans that have all Attributes.
	PolicyMatch = tenant.PolicyMatch
	// PolicyAttribute names an attribute as TraceQL does (resource.x, span.x), or kind, status or name.
	PolicyAttribute = tenant.PolicyAttribute
	// Duration is a time span in the notation of Prometheus or Go: "90s", "1h30m", "14d", "1y", "0".
	Duration = tenant.Duration
	// Switch is a setting that is on, off, or not set.
	Switch = tenant.Switch
)

// The values of [RateStrategy].
const (
	RateLocal  = tenant.RateLocal
	RateGlobal = tenant.RateGlobal
)

// The values of [Switch].
const (
	SwitchOff   = tenant.Off
	SwitchUnset = tenant.Unset
	SwitchOn    = tenant.On
)
