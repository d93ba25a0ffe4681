package ringapi

import "time"

// BuilderGroup is the consumer group of block-builders. In Kafka, the groups of tempod also have a prefix.
const BuilderGroup = "block-builder"

// SpanLog describes the Kafka topic with the spans of the Kafka write path, and how far its consumers are.
type SpanLog struct {
	Topic      string         `json:"topic"`
	Now        time.Time      `json:"now"`
	Partitions []LogPartition `json:"partitions"`
	// Unavailable lists the partitions that no broker could describe, usually because they have no leader.
	Unavailable []int32 `json:"unavailable,omitempty"`
	// FromMetrics is true if the lags are those that Tempo's consumers last measured. Offsets and rates are then unknown.
	FromMetrics bool `json:"fromMetrics,omitempty"`
	// BuilderCycle is the time for which Tempo's block-builders collect records, in seconds; 0 for tempod.
	BuilderCycle float64 `json:"builderCycleSeconds,omitempty"`
}

// LogPartition is one partition of the topic.
type LogPartition struct {
	ID int32 `json:"id"`
	// Begin is the offset of the oldest record, End the one behind the newest.
	Begin int64 `json:"begin"`
	End   int64 `json:"end"`
	// Rate is the number of records per second during the last minute.
	Rate      float64       `json:"recordsPerSecond"`
	Consumers []LogConsumer `json:"consumers"`
}

// LogConsumer is a consumer group, and the instance that reads the partition for it.
type LogConsumer struct {
	Group string `json:"group"`
	// Instance is empty if no instance reads the partition.
	Instance string `json:"instance,omitempty"`
	// Offset is the committed offset, Lag the number of records behind it.
	Offset int64 `json:"offset"`
	Lag    int64 `json:"lag"`
	// LagUnknown is true if no consumer reports the lag, or Kafka does not permit reading it.
	LagUnknown bool `json:"lagUnknown,omitempty"`
	// Behind is the minimum age of the oldest record that was not read, in seconds; 0 below ten seconds.
	// For a block-builder of tempod, the wait for the end of a long section does not count.
	Behind float64 `json:"behindSeconds"`
	// Committed is the time of the last commit. It is missing if the group belongs to Tempo.
	Committed time.Time `json:"committed,omitzero"`
}

// Unbuilt returns the number of records of a partition that are in no block yet.
func (l *SpanLog) Unbuilt(partition int32) int64 {
	for i := range l.Partitions {
		for _, c := range l.Partitions[i].Consumers {
			if l.Partitions[i].ID == partition && c.Group == BuilderGroup {
				return c.Lag
			}
		}
	}
	return 0
}
