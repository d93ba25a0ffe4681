package membership

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/support/durable"
)

// savedPartition holds the state and the lock of a partition. A ring in gossip is lost when all processes stop, so each
// owner keeps this in [PartitionConfig].StateFile.
type savedPartition struct {
	Partition int32 `json:"partition"`
	Inactive  bool  `json:"inactive"`
	Locked    bool  `json:"locked"`
	// At is the time at which the owner first saw this state, in Unix seconds.
	At int64 `json:"at"`
}

func (s savedPartition) isSet() bool { return s.Inactive || s.Locked }

// loadPartition returns the zero value if the file is missing or damaged, or is of another partition.
func loadPartition(path string, id int32) (s savedPartition) {
	if text, err := os.ReadFile(path); err != nil || json.Unmarshal(text, &s) != nil || s.Partition != id {
		return savedPartition{}
	}
	return s
}

// restore gives the partition its saved state at the first look of this owner, if the ring was lost in the meantime.
// Another owner may have created the partition again, on a new disk that knows nothing.
//
// A ring that has an entry from before the saving was not lost, so an operator has changed or removed the partition
// while this owner was down. Nor does it touch a partition whose lock has a time: an operator has set that, or an owner
// that was back earlier, and the operator may have changed the state since.
func (s savedPartition) restore(d *partition.Desc, now time.Time) (changed bool) {
	p := d.Partitions[s.Partition]
	for _, other := range d.Partitions {
		if other.State != partition.Deleted && other.StateTimestamp <= s.At && other.StateTimestamp < now.Unix() {
			return false
		}
	}
	for _, o := range d.Owners {
		if o.UpdatedTimestamp <= s.At && o.UpdatedTimestamp < now.Unix() {
			return false
		}
	}
	if p.StateChangeLockedTimestamp != 0 {
		return false
	}
	state := partition.Active
	if s.Inactive {
		state = partition.Inactive
	}
	if p.State != state {
		p.State, p.StateTimestamp = state, max(now.Unix(), p.StateTimestamp+1)
	}
	p.StateChangeLocked, p.StateChangeLockedTimestamp = s.Locked, now.Unix()
	d.Partitions[s.Partition] = p
	return true
}

// save follows the partition with the file. After an error, the next call tries again.
func (p *Partition) save(removed bool) {
	last, saved := p.state.last, &p.state.saved
	if p.cfg.StateFile == "" || !p.state.seen {
		return
	}
	next := savedPartition{Partition: p.cfg.Partition, At: saved.At}
	if !removed && last.State != partition.Pending {
		next.Inactive, next.Locked = last.State == partition.Inactive, last.StateChangeLocked
	}
	if next == *saved || (!next.isSet() && !saved.isSet()) {
		return
	}
	next.At = time.Now().Unix()
	text, err := json.Marshal(next)
	if err == nil && next.isSet() {
		err = durable.WriteFile(p.cfg.StateFile, text)
	} else if err == nil {
		err = os.Remove(p.cfg.StateFile)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		p.log.Warn("cannot save the state of the partition for a restart of all processes", "err", err)
		return
	}
	*saved = next
}
