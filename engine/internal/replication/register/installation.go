package register

import (
	"cmp"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// An installation is a cluster with its label, or a single process with its disk. Several may use one bucket, as while
// a new process replaces an old one, and a copy of a bucket has the records of the installation that uses the original.

// installation has the fields of a record that say whose record it is. Release 0.8.0 writes none of them.
type installation struct {
	Label  string `json:"label,omitempty"`  // of its cluster
	Bucket string `json:"bucket,omitempty"` // see [Config].BucketName
	// Began is the start of its first process, in Unix milliseconds. Each new disk of a cluster takes it over from the
	// other records, so it survives restarts and rollouts.
	Began int64 `json:"began,omitempty"`
}

// completedBy fills in what a record lacks. A ring entry, for example, does not say when its cluster has begun.
func (i installation) completedBy(other installation) installation {
	i.Label = cmp.Or(i.Label, other.Label)
	i.Bucket = cmp.Or(i.Bucket, other.Bucket)
	if i.Began == 0 || (other.Began != 0 && other.Began < i.Began) {
		i.Began = other.Began
	}
	return i
}

// isForeign reports whether a record belongs to another installation. The caller holds mu.
func (r *Register) isForeign(rec *record) bool {
	switch {
	case r.isOwn(rec.Disk), rec.Ring == ringapi.HeldByKafka:
		return false
	case r.single != nil, rec.Ring == heldAlone:
		return true
	case rec.memberAddr != "":
		return false
	case r.isCopied(rec):
		return true
	case rec.Label == "", r.cfg.IsOwnLabel == nil:
		return false
	}
	return !r.cfg.IsOwnLabel(rec.Label)
}

// isCopied reports whether a record was written to another bucket, of which this one is a copy.
func (r *Register) isCopied(rec *record) bool {
	return rec.Bucket != "" && rec.Bucket != r.cfg.BucketName
}

// standing classifies the process of another installation whose disk has spans outside the bucket.
type standing int

const (
	// senior is a process that runs, in an installation that was there before this one. The old pod of a Deployment is
	// senior to the new pod.
	senior standing = iota
	// junior is a process that runs, in an installation that has come later, such as a laptop beside production.
	junior
	// ended is a process that has stopped renewing its record, such as one that was killed and has lost its disk.
	ended
	// ofOriginal is a process that uses the bucket of which this one is a copy, such as production seen from staging.
	ofOriginal
)

// standingOf judges the record of another installation as it was at a time. The caller holds mu.
//
// A wrong clock can only turn a failed query into a marked result, or the other way round.
func (r *Register) standingOf(rec *record, at time.Time) standing {
	period := countPeriod
	if rec.Ring == heldAlone {
		period = renewPeriod
	}
	silence := max(at.Sub(rec.learnedAt), at.Sub(time.UnixMilli(rec.Version)))
	switch {
	case r.isCopied(rec):
		return ofOriginal
	case rec.Stopped, silence > 2*period:
		return ended
	case rec.Began < r.installation.Began:
		return senior
	}
	return junior
}
