package cli

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/resolve"
)

// Fixed completes a list of values that does not depend on the cluster.
func Fixed(values ...string) cobra.CompletionFunc {
	return cobra.FixedCompletions(values, cobra.ShellCompDirectiveNoFileComp)
}

// CompleteList completes the last of several values separated by commas.
func CompleteList(one cobra.CompletionFunc) cobra.CompletionFunc {
	return func(c *cobra.Command, args []string, partial string) ([]cobra.Completion, cobra.ShellCompDirective) {
		done := partial[:strings.LastIndexByte(partial, ',')+1]
		values, directive := one(c, args, partial[len(done):])
		out := make([]cobra.Completion, 0, len(values))
		for _, v := range values {
			if !strings.Contains(","+done, ","+v+",") {
				out = append(out, done+v)
			}
		}
		return out, directive
	}
}

// completionTimeout bounds how long a completion waits for the cluster.
const completionTimeout = 2 * time.Second

// NamesFromCluster returns names from one view. It returns none on failure, because a completion must not print errors.
func (f *Factory) NamesFromCluster(
	c *cobra.Command, names func(*model.Snapshot) []string,
) ([]string, cobra.ShellCompDirective) {
	if err := f.ParseFlags(c); err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	f.Out.Quiet = true
	ctx, cancel := context.WithTimeout(context.Background(), completionTimeout)
	defer cancel()
	s, err := f.Cluster.Snapshot(ctx)
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return names(s), cobra.ShellCompDirectiveNoFileComp
}

// RingNames returns the names of the instance rings.
func RingNames(s *model.Snapshot) []string {
	var out []string
	for i := range s.Rings {
		out = append(out, s.Rings[i].Name)
	}
	return out
}

// PartitionRingNames returns the names of the partition rings.
func PartitionRingNames(s *model.Snapshot) []string {
	var out []string
	for i := range s.PartitionRings {
		out = append(out, s.PartitionRings[i].Name)
	}
	return out
}

// instanceNames returns the instances of the named ring, or of all rings, without those already given.
func instanceNames(s *model.Snapshot, ring string, given []string) []string {
	var out []string
	for _, r := range resolve.Rings(s, ring) {
		for _, i := range r.Instances {
			if !slices.Contains(given, i.ID) && !slices.Contains(out, i.ID) {
				out = append(out, i.ID)
			}
		}
	}
	return out
}

// completeFirst completes only the first argument.
func (f *Factory) completeFirst(
	c *cobra.Command, args []string, names func(*model.Snapshot) []string,
) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return f.NamesFromCluster(c, names)
}

// CompleteRings completes the first argument with an instance ring.
func (f *Factory) CompleteRings(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	return f.completeFirst(c, args, RingNames)
}

// CompletePartitionRings completes the first argument with a partition ring.
func (f *Factory) CompletePartitionRings(
	c *cobra.Command, args []string, _ string,
) ([]string, cobra.ShellCompDirective) {
	return f.completeFirst(c, args, PartitionRingNames)
}

// CompleteAnyRing completes a ring of either kind.
func (f *Factory) CompleteAnyRing(c *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
	return f.NamesFromCluster(c, func(s *model.Snapshot) []string {
		return append(RingNames(s), PartitionRingNames(s)...)
	})
}

// CompleteRingMembers completes a ring, then its instances.
func (f *Factory) CompleteRingMembers(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(args) == 0 {
		return f.NamesFromCluster(c, RingNames)
	}
	return f.NamesFromCluster(c, func(s *model.Snapshot) []string { return instanceNames(s, args[0], args[1:]) })
}

// CompleteMembers completes instances of any ring.
func (f *Factory) CompleteMembers(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	return f.NamesFromCluster(c, func(s *model.Snapshot) []string { return instanceNames(s, "", args) })
}

// CompleteInstances completes a flag with instances of the ring that is the first argument, or of any ring.
func (f *Factory) CompleteInstances(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	return f.NamesFromCluster(c, func(s *model.Snapshot) []string { return instanceNames(s, First(args), nil) })
}

// CompleteZones completes the zones of the ring that is the first argument, or of all rings.
func (f *Factory) CompleteZones(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	return f.NamesFromCluster(c, func(s *model.Snapshot) []string {
		var out []string
		for _, r := range resolve.Rings(s, First(args)) {
			for _, z := range r.Zones {
				if z.Name != "" && !slices.Contains(out, z.Name) {
					out = append(out, z.Name)
				}
			}
		}
		return out
	})
}

// CompleteConditions completes the conditions of ringctl wait, and the instances that some of them name.
func (f *Factory) CompleteConditions(
	c *cobra.Command, _ []string, partial string,
) ([]string, cobra.ShellCompDirective) {
	for _, prefix := range []string{"joined=", "restarted=", "gone="} {
		if strings.HasPrefix(partial, prefix) {
			names, directive := f.CompleteMembers(c, nil, "")
			for i := range names {
				names[i] = prefix + names[i]
			}
			return names, directive
		}
	}
	conditions := []string{"healthy", "converged", "joined=", "restarted=", "release=", "gone=", "members=", "partition/"}
	return conditions, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
}

// CompletePartitions completes the first argument with a partition, and shows its state.
func (f *Factory) CompletePartitions(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	return f.completeFirst(c, args, func(s *model.Snapshot) []string {
		var out []string
		for i := range s.PartitionRings {
			for _, p := range s.PartitionRings[i].Partitions {
				out = append(out, strconv.Itoa(int(p.ID))+"\t"+p.State)
			}
		}
		return out
	})
}

// CompleteOwners completes the first argument with an owner, and shows its partition.
func (f *Factory) CompleteOwners(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	return f.completeFirst(c, args, func(s *model.Snapshot) []string {
		var out []string
		for i := range s.PartitionRings {
			r := &s.PartitionRings[i]
			for _, o := range r.Orphans {
				out = append(out, o.ID+"\torphan")
			}
			for _, p := range r.Partitions {
				for _, o := range p.Owners {
					out = append(out, o.ID+"\tpartition "+strconv.Itoa(int(p.ID)))
				}
			}
		}
		return out
	})
}

// CompleteGossip completes up to two gossip members.
func (f *Factory) CompleteGossip(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 1 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return f.NamesFromCluster(c, func(s *model.Snapshot) []string {
		var out []string
		for _, m := range s.Nodes {
			out = append(out, m.Name)
		}
		return out
	})
}

// CompleteContexts completes the name of a saved context.
func (f *Factory) CompleteContexts(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	file, err := f.Dirs.Load()
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return file.Names(), cobra.ShellCompDirectiveNoFileComp
}
