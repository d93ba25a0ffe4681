package ringapi

import (
	"fmt"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// A replica publishes its record in its ring entry too, so that the record survives while the bucket is down.
// docs/formats/ring.md describes the marks.

// HolderStep is the unit of the times in a record. It is coarse, so that the record seldom changes.
const HolderStep = 10 * time.Minute

const (
	stepSeconds  = int64(HolderStep / time.Second)
	zoneAwareBit = 1 << 8
	inKafkaBit   = 1 << 9
	percentShift = 16
	// partitionShift leaves 32 bits for the partition.
	partitionShift = 24
)

// HolderMarks returns the marks that publish a record.
func HolderMarks(h *Holder) map[uint64]uint64 {
	disk, _ := strconv.ParseUint(h.Disk, 16, 64) // a replica checks the ID when it reads it
	marks := map[uint64]uint64{ring.MarkDisk: disk, ring.MarkRecord: uint64(h.Version)}
	if h.State != HolderHolds {
		return marks
	}
	copies := uint64(min(h.Copies, 0xFF)) | uint64(h.KeysPercent)<<percentShift | uint64(h.Partition)<<partitionShift
	if h.ZoneAware {
		copies |= zoneAwareBit
	}
	if h.InKafka {
		copies |= inKafkaBit
	}
	marks[ring.MarkHeld] = uint64(h.From.Unix()/stepSeconds)<<32 | uint64(h.To.Unix()/stepSeconds)
	marks[ring.MarkCopies] = copies
	return marks
}

// DiskOf returns the disk that an instance publishes. It is "" for an instance that publishes none.
func DiskOf(i *ring.Instance) string {
	if disk := i.Versions[ring.MarkDisk]; disk != 0 {
		return fmt.Sprintf("%012x", disk)
	}
	return ""
}

// PublishedHolder returns the record in the entry of an instance; ok is false if the entry has none.
func PublishedHolder(ringName string, i *ring.Instance) (h Holder, ok bool) {
	h = Holder{
		Disk: DiskOf(i), Version: int64(i.Versions[ring.MarkRecord]), State: HolderEmpty,
		Ring: ringName, Instance: i.ID, Zone: i.Zone,
	}
	held, copies := i.Versions[ring.MarkHeld], i.Versions[ring.MarkCopies]
	if held == 0 || i.Drained() {
		return h, h.Disk != ""
	}
	at := func(steps uint64) time.Time { return time.Unix(int64(steps)*stepSeconds, 0).UTC() }
	h.State, h.From, h.To = HolderHolds, at(held>>32), at(held&0xFFFFFFFF)
	h.Copies, h.ZoneAware, h.InKafka = int(copies&0xFF), copies&zoneAwareBit != 0, copies&inKafkaBit != 0
	h.KeysPercent, h.Partition = int(copies>>percentShift&0xFF), int32(copies>>partitionShift)
	return h, h.Disk != ""
}
