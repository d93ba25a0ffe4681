package partition

import (
	"slices"
	"testing"
	"time"
)

func TestRemoveInvalid(t *testing.T) {
	d := NewDesc()
	d.Partitions[1] = Partition{ID: 1, StateTimestamp: 10_000}
	d.Partitions[2] = Partition{ID: 2, StateTimestamp: 10_001}
	d.Partitions[3] = Partition{ID: 3, StateChangeLockedTimestamp: 10_001}
	d.Partitions[-4] = Partition{ID: 4}
	d.Owners["fine/1"] = Owner{OwnedPartition: 1, UpdatedTimestamp: 10_000}
	d.Owners["ahead"] = Owner{UpdatedTimestamp: 10_001}
	d.Owners["x\xff"] = Owner{}
	d.Owners["none"] = Owner{OwnedPartition: -1}
	refused := d.RemoveInvalid(time.Unix(10_000, 0))
	if got := d.EntryNames(); !slices.Equal(got, []string{"1", "fine/1"}) || len(refused) != 6 {
		t.Errorf("left %q, refused %v", got, refused)
	}
}
