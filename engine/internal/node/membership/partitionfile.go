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

// restore gives a partition that this owner has just created its saved state, if the ring was lost. A ring that has
// an older partition was not lost. An operator has then removed the partition, and its new life begins as PENDING.
func (s savedPartition) restore(d *partition.Desc, now time.Time) {
	for id, other := range d.Partitions {
		if id != s.Partition && other.State != partition.Deleted && other.StateTimestamp <= s.At {
			return
		}
	}
	p := d.Partitions[s.Partition]
	if s.Inactive {
		p.State = partition.Inactive
	} else {
		p.State = partition.Active
	}
	if s.Locked {
		p.StateChangeLocked, p.StateChangeLockedTimestamp = true, now.Unix()
	}
	d.Partitions[s.Partition] = p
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
