package model

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// AssignsPartition reports whether the configuration gives a partition to the block-builder with an ID.
func (c ServerConfig) AssignsPartition(id string, partition int32) bool {
	if all, _ := c.Value("block_builder.assigned_partitions").(map[string]any); len(all) > 0 {
		assigned, _ := all[id].([]any)
		return slices.Contains(assigned, any(int(partition)))
	}
	each, _ := c.Value("block_builder.partitions_per_instance").(int)
	ordinal, err := strconv.Atoi(id[strings.LastIndexByte(id, '-')+1:])
	return each > 0 && err == nil && int(partition)/each == ordinal
}

// BuilderNeeded reports whether a pod is a block-builder with fixed partitions, and why it cannot leave for good; "" if
// it can. It is in no ring, but no other process writes those partitions into blocks. A drain removes a partition from
// its ring only when blocks have all its records, so the ring is the proof. stays selects the pods that remain.
func (s *Snapshot) BuilderNeeded(pod string, stays func(pod string) bool) (isBuilder bool, reason string) {
	const setting = "block_builder.instance_id"
	builders := slices.DeleteFunc(s.Probes().running(ringapi.BuilderGroup), func(p *Process) bool {
		return p.Report != nil || len(p.Roles) != 1 || p.Roles[0] != ringapi.BuilderGroup // tempod's share the work
	})
	set, _ := statefulSetOf(pod)
	for _, p := range builders { // one that does not respond is judged by the settings of another
		if other, _ := statefulSetOf(p.Config.Text(setting)); other != set {
			continue
		}
		isBuilder = true
		for _, r := range s.PartitionRings {
			for _, partition := range r.Partitions {
				takesOver := func(o *Process) bool {
					return stays(o.Config.Text(setting)) && o.Config.AssignsPartition(o.Config.Text(setting), partition.ID)
				}
				if !r.sharded && p.Config.AssignsPartition(pod, partition.ID) && !slices.ContainsFunc(builders, takesOver) {
					return true, fmt.Sprintf("no other block-builder writes partition %d into blocks, so this one must run until "+
						"the partition is drained; scale the owners of the partition down too", partition.ID)
				}
			}
		}
	}
	return isBuilder, ""
}
