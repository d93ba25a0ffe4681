package model_test

import (
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/partition"
)

// TestLookupNamesEarlierPartitions writes a key while its partition is inactive, activates the partition, and looks the key up.
func TestLookupNamesEarlierPartitions(t *testing.T) {
	d, err := clienttest.Partitions(4, noon.Add(-24*time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	lookup := func() model.Placement {
		s := model.Build(&gossip.View{From: "x", At: noon, Pairs: []wire.Pair{{Key: "collectors/livestore-partitions",
			Codec: partition.Codec, Value: partition.EncodeValue(d)}}}, model.Options{})
		places, err := s.Lookup(model.LookupRequest{Key: 12345678})
		if err != nil {
			t.Fatal(err)
		}
		return places[0]
	}
	home := lookup()
	if len(home.Earlier) > 0 {
		t.Errorf("nothing has changed recently: %v", home.Earlier)
	}
	p := d.Partitions[*home.Partition]
	p.State, p.StateTimestamp = partition.Inactive, noon.Add(-10*time.Minute).Unix()
	d.Partitions[*home.Partition] = p
	written := lookup()
	if *written.Partition == *home.Partition || !slices.Contains(written.Earlier, *home.Partition) {
		t.Errorf("while it is inactive: %d, earlier %v", *written.Partition, written.Earlier)
	}
	p.State, p.StateTimestamp = partition.Active, noon.Add(-time.Minute).Unix()
	d.Partitions[*home.Partition] = p
	if now := lookup(); *now.Partition != *home.Partition {
		t.Errorf("now in %d", *now.Partition)
	} else if !slices.Contains(now.Earlier, *written.Partition) {
		t.Errorf("the key is in %d, which is not among %v", *written.Partition, now.Earlier)
	}
}
