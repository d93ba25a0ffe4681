package ringapi

import "time"

// Holder is the record of a replica's disk. It says whether the disk may hold acknowledged spans that are not in the
// bucket.
type Holder struct {
	// Disk identifies the disk by twelve hexadecimal digits. An instance that starts on an empty disk gets a new ID.
	Disk string `json:"disk"`
	// Version grows with each change that the replica makes, and with each of its starts.
	Version int64       `json:"version"`
	State   HolderState `json:"state"`
	// Ring is "ingester" or "live-store". It is "kafka" for records that Kafka has deleted too early.
	Ring     string `json:"ring"`
	Instance string `json:"instance"`
	Zone     string `json:"zone,omitempty"`
	// Partition is the partition of a live-store, or of deleted records. It is -1 if a whole topic is gone.
	Partition int32 `json:"partition,omitempty"`
	// From and To bound the timestamps of the spans. For deleted records, they bound the time of their writing.
	From time.Time `json:"from,omitzero"`
	To   time.Time `json:"to,omitzero"`
	// Stopped says that the replica has stopped in good order. Otherwise it may have taken further spans of any time.
	Stopped bool `json:"stopped,omitempty"`
	// Copies is the lowest number of disks that have any of the spans. ZoneAware says that they are in different zones.
	Copies    int  `json:"copies,omitempty"`
	ZoneAware bool `json:"zoneAware,omitempty"`
	// InKafka says that Kafka has the spans too, so queries need the replica only until block-builders have read them.
	InKafka bool `json:"inKafka,omitempty"`
	// KeysPercent is the share of all keys of which the disk holds a copy, rounded up. It is 0 if that is unknown.
	KeysPercent int `json:"keysPercent,omitempty"`
	// UploadedAt is set in the state [HolderUploaded].
	UploadedAt time.Time `json:"uploadedAt,omitzero"`
	// Gossip is the address at which the process of the replica has gossiped.
	Gossip string `json:"gossip,omitempty"`
}

// HolderState names the place of the spans of a [Holder].
type HolderState string

// The states of a [Holder].
const (
	// HolderHolds means that the disk may have spans that are not in the bucket.
	HolderHolds HolderState = "holds"
	// HolderForgotten means the same, but an operator has said that the disk will not return.
	HolderForgotten HolderState = "forgotten"
	// HolderLost means that all disks that may have had some spans are forgotten, and that the other replicas have
	// copied the remaining spans.
	HolderLost HolderState = "lost"
	// HolderUploaded means that the spans are in blocks that some queries may not have found yet.
	HolderUploaded HolderState = "uploaded"
	// HolderCopied means that the other replicas have all the spans.
	HolderCopied HolderState = "copied"
	// HolderEmpty means that queries find all the spans in the bucket.
	HolderEmpty HolderState = "empty"
)

// Absence is a [Holder] with spans that queries cannot read from it.
type Absence struct {
	Holder
	// Name is the ID of the instance. It is INSTANCE@DISK if the instance is back with another disk.
	Name string `json:"name"`
	// InRing says that the ring still has the entry of the disk.
	InRing bool `json:"inRing,omitempty"`
	// Needed says that some of the spans may be on no replica that serves. Queries about their time then fail.
	Needed bool `json:"needed,omitempty"`
}

// ForgetDisks says that the disks of some holders will not return.
type ForgetDisks struct {
	// Versions has the version of the record that the operator has seen, for each disk. A later record stays as it is
	// if its replica has run again.
	Versions map[string]int64 `json:"versions"`
	// AcceptLoss says that the operator has confirmed a loss. Otherwise the request has no effect if it would cause one.
	AcceptLoss bool `json:"acceptLoss,omitempty"`
}
