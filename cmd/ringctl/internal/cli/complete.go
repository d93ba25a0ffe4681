package command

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

func fixed(values ...string) cobra.CompletionFunc {
	return cobra.FixedCompletions(values, cobra.ShellCompDirectiveNoFileComp)
}

// completeList completes the last of several values separated by commas.
func completeList(one cobra.CompletionFunc) cobra.CompletionFunc {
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

// namesFromCluster returns names from one view. It returns none on failure, because a completion must not print errors.
func (f *factory) namesFromCluster(c *cobra.Command, names func(*model.Snapshot) []string) ([]string, cobra.ShellCompDirective) {
	if err := f.parseFlags(c); err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	f.out.quiet = true
	ctx, cancel := context.WithTimeout(context.Background(), completionTimeout)
	defer cancel()
	s, err := f.cluster.snapshot(ctx)
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return names(s), cobra.ShellCompDirectiveNoFileComp
}

func ringNames(s *model.Snapshot) []string {
	var out []string
	for i := range s.Rings {
		out = append(out, s.Rings[i].Name)
	}
	return out
}

func partitionRingNames(s *model.Snapshot) []string {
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
func (f *factory) completeFirst(c *cobra.Command, args []string, names func(*model.Snapshot) []string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return f.namesFromCluster(c, names)
}

func (f *factory) completeRings(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	return f.completeFirst(c, args, ringNames)
}

func (f *factory) completePartitionRings(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	return f.completeFirst(c, args, partitionRingNames)
}

func (f *factory) completeAnyRing(c *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
	return f.namesFromCluster(c, func(s *model.Snapshot) []string { return append(ringNames(s), partitionRingNames(s)...) })
}

// completeRingMembers completes a ring, then its instances.
func (f *factory) completeRingMembers(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(args) == 0 {
		return f.namesFromCluster(c, ringNames)
	}
	return f.namesFromCluster(c, func(s *model.Snapshot) []string { return instanceNames(s, args[0], args[1:]) })
}

// completeMembers completes instances of any ring.
func (f *factory) completeMembers(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	return f.namesFromCluster(c, func(s *model.Snapshot) []string { return instanceNames(s, "", args) })
}

// completeInstances completes a flag with instances of the ring that is the first argument, or of any ring.
func (f *factory) completeInstances(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	return f.namesFromCluster(c, func(s *model.Snapshot) []string { return instanceNames(s, first(args), nil) })
}

// completeZones completes the zones of the ring that is the first argument, or of all rings.
func (f *factory) completeZones(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	return f.namesFromCluster(c, func(s *model.Snapshot) []string {
		var out []string
		for _, r := range resolve.Rings(s, first(args)) {
			for _, z := range r.Zones {
				if z.Name != "" && !slices.Contains(out, z.Name) {
					out = append(out, z.Name)
				}
			}
		}
		return out
	})
}

// completeConditions completes the conditions of ringctl wait, and the instances that some of them name.
func (f *factory) completeConditions(c *cobra.Command, _ []string, partial string) ([]string, cobra.ShellCompDirective) {
	for _, prefix := range []string{"joined=", "gone="} {
		if strings.HasPrefix(partial, prefix) {
			names, directive := f.completeMembers(c, nil, "")
			for i := range names {
				names[i] = prefix + names[i]
			}
			return names, directive
		}
	}
	return []string{"healthy", "converged", "joined=", "gone=", "members=", "partition/"}, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
}

func (f *factory) completePartitions(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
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

func (f *factory) completeOwners(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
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

// completeGossip completes up to two gossip members.
func (f *factory) completeGossip(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 1 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return f.namesFromCluster(c, func(s *model.Snapshot) []string {
		var out []string
		for _, m := range s.Nodes {
			out = append(out, m.Name)
		}
		return out
	})
}

func (f *factory) completeContexts(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	file, err := f.dirs.Load()
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return file.Names(), cobra.ShellCompDirectiveNoFileComp
}
