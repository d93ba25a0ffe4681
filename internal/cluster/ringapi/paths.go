package ringapi

import (
	"net/url"
	"strconv"
)

// Prefix is the path prefix of the ring API. It uses GET to read and POST to change.
const Prefix = "/api/ring/v1"

// Patterns for net/http.ServeMux, without the method. {ring} is a ring's key or short name,
// path-escaped ("collectors%2Fring" or "ingester"). Every POST returns a [Change].
const (
	PatternRings           = Prefix + "/rings"               // GET returns a [RingList]
	PatternRing            = Prefix + "/rings/{ring}"        // GET returns a [Ring], with tokens for ?tokens=true
	PatternForget          = Prefix + "/rings/{ring}/forget" // POST a [ForgetRequest]
	PatternPartitionRing   = Prefix + "/partition-rings/{ring}"
	PatternPartition       = Prefix + "/partition-rings/{ring}/partitions/{partition}"
	PatternPartitionRemove = Prefix + "/partition-rings/{ring}/partitions/{partition}/remove" // POST a [PartitionRemoveRequest]
	PatternPartitionDrain  = Prefix + "/partition-rings/{ring}/partitions/{partition}/drain"
	PatternOwnerRemove     = Prefix + "/partition-rings/{ring}/remove-owner" // POST an [OwnerRemoveRequest]
	PatternSpanLog         = Prefix + "/span-log"
	PatternTrace           = Prefix + "/tenants/{tenant}/traces/{trace}"
)

// PathPartitionRing returns the path of a partition ring: GET returns a [PartitionRing], with tokens for ?tokens=true.
func PathPartitionRing(ring string) string {
	return Prefix + "/partition-rings/" + url.PathEscape(ring)
}

// PathPartition returns the path of a partition: GET returns a [Partition], POST a [PartitionRequest] returns a [Change].
func PathPartition(ring string, partition int32) string {
	return PathPartitionRing(ring) + "/partitions/" + strconv.FormatInt(int64(partition), 10)
}

// PathPartitionDrain returns the path of the progress of a scale-down: GET returns a [DrainStatus].
func PathPartitionDrain(ring string, partition int32) string {
	return PathPartition(ring, partition) + "/drain"
}

// PathTrace returns the path of a trace in the recent data of a process: GET returns a [TraceCopy].
func PathTrace(tenant, trace string) string {
	return Prefix + "/tenants/" + url.PathEscape(tenant) + "/traces/" + url.PathEscape(trace)
}

// PathSpanLog returns the path of the Kafka topic and its consumers: GET returns a [SpanLog].
func PathSpanLog() string { return PatternSpanLog }
