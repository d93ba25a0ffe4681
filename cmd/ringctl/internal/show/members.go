package show

import (
	"context"
	"slices"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/judge/load"
)

// membersOptions are the flags of ringctl members.
type membersOptions struct {
	cli.ShowOptions
	cli.Selector
	cli.LoadOptions
	withLoad bool
	sortBy   string
	gossip   bool
	tokens   bool
	ringMap  bool
	tenant   string
	// shardSize is nil unless it is given.
	shardSize *int
	// hasZones is true once a view has had the selected zones. --watch goes on if they empty later.
	hasZones bool
}

func newMembersCommand(f *cli.Factory) *cobra.Command {
	o := membersOptions{ShowOptions: cli.ShowOptions{Factory: f}}
	c := &cobra.Command{
		Use:   "members [RING]",
		Short: "List the instances of a ring: state, health, heartbeat age, zone, ownership",
		Long: `List the instances of a ring, or of all rings. STATE is what the instance reports; HEALTH is judged by its heartbeat, gossip
and failed connections. With --gossip, list the nodes of the gossip cluster instead.

A line below the table states the replication factor, and what share of the keys has how many healthy copies. -o
wide shows the same for each instance, and counts its peers: the instances that store some of the same keys.

OWNS is the share of all keys of which an instance holds a copy. With three copies, the shares add up to 300 %.

--tokens shows how evenly the keys of one ring are distributed. RELATIVE compares a share with the mean, which in a
zone-aware ring is the mean of the zone: 1.20x is a fifth more than average.

--tenant lists the instances that receive the writes of a tenant: its shuffle shard. If no distributor reports the
shard size, pass --shard-size.

--load measures the write rate of each instance, compares it with the mean, and shows how close the instance is to
its nearest limit. To see which tenants cause the load, run ringctl tenants --instance.`,
		Example: "  ringctl members ingester\n  ringctl members --state unhealthy --older-than 15m\n  ringctl members ingester --zone zone-a --sort age -o wide\n" +
			"  ringctl members ingester --load\n" +
			"  ringctl members ingester --tokens\n  ringctl members ingester --ring-map\n  ringctl members ingester --tenant team-a\n  ringctl members --gossip",
		ValidArgsFunction: f.CompleteRings,
		RunE: func(c *cobra.Command, args []string) (err error) {
			o.shardSize, err = cli.GivenShardSize(c)
			if err != nil {
				return err
			}
			return o.run(c.Context(), args)
		},
	}
	o.Selector.AddFlags(c)
	c.Flags().StringVar(&o.sortBy, "sort", "id", "sort by id, age, zone, state, ownership, tokens or load")
	c.Flags().BoolVar(&o.withLoad, "load", false, "measure the load and the nearest limit of each instance")
	o.AddWindowFlag(c, false)
	c.Flags().BoolVar(&o.gossip, "gossip", false, "list the nodes of the gossip cluster")
	c.Flags().BoolVar(&o.tokens, "tokens", false, "show how keys are distributed; JSON, YAML and CSV include every token")
	c.Flags().BoolVar(&o.ringMap, "ring-map", false, "draw the key space, one line per zone")
	c.Flags().StringVar(&o.tenant, "tenant", "", "only the instances in the shard of this `tenant`")
	cli.AddShardSizeFlag(c)
	o.ShowOptions.AddFlags(c)
	c.MarkFlagsMutuallyExclusive("gossip", "tokens", "ring-map")
	return cli.WithRules(c,
		cli.Requires("join observe interval", "watch"),
		cli.Requires("advertise", "join"),
		cli.UnusedWith(cli.FilterFlags+" tenant load", "gossip tokens ring-map"),
		cli.Requires("window", "load"),
		cli.Requires("shard-size", "tenant"),
		cli.UnusedWith(cli.QuorumFlags+" heartbeat-timeout", "gossip"),
		cli.Unused("kafka-config"))
}

func (o *membersOptions) run(ctx context.Context, args []string) error {
	if err := o.Validate(); err != nil {
		return err
	}
	if o.gossip && len(args) > 0 {
		return cli.UsageError("--gossip lists nodes and takes no ring")
	}
	o.Cluster.ShowsLoad = o.withLoad || o.sortBy == "load"
	return o.Show(ctx, func(s *model.Snapshot) (*render.Document, error) {
		if o.gossip {
			return document.GossipMembers(s), nil
		}
		if o.tokens || o.ringMap {
			r, err := o.NamesIn(s).OptionalRing(cli.MainRing, cli.First(args))
			if err != nil {
				return nil, err
			}
			d := document.Tokens(s, r, !o.Out.Format.ForPeople() || o.Out.Format.Wide())
			if o.ringMap {
				d.Text = document.DrawRing(r, 72) + "\n"
			}
			return d, nil
		}
		return o.list(ctx, s, args)
	})
}

// list returns the selected instances with their load, if that is requested, and their replication.
func (o *membersOptions) list(ctx context.Context, s *model.Snapshot, args []string) (*render.Document, error) {
	items, err := o.instances(s, args)
	if err != nil {
		return nil, err
	}
	var measured *load.Report
	if o.Cluster.ShowsLoad {
		if measured, err = o.Measure(ctx, o.Factory, s, (*load.Meter).Measure); err != nil {
			return nil, err
		}
		for i := range items {
			items[i].Load = measured.Member(items[i].Key, items[i].ID)
		}
	}
	d, err := document.Members(s, items, len(args) == 0, o.sortBy)
	if err != nil {
		return nil, err
	}
	if o.Cluster.ShowsLoad {
		document.AddLoad(d, measured)
	}
	if !o.Out.Format.ForPeople() || o.Out.Format.Wide() { // it visits every token range
		document.AddReplication(d, s)
	}
	for _, r := range s.Rings {
		if slices.ContainsFunc(items, func(m document.Member) bool { return m.Key == r.Key }) {
			d.Notes = append(d.Notes, document.ReplicationLines(r)...)
		}
	}
	ringName := "" // all rings, also one to which no replica has returned
	if r, ok := s.Ring(cli.First(args)); ok {
		ringName = r.Name
	}
	d.Notes = append(d.Notes, s.AbsentLines(ringName)...)
	return d, nil
}

// instances returns the selected instances of the named ring, or of all rings.
func (o *membersOptions) instances(s *model.Snapshot, args []string) ([]document.Member, error) {
	rings := s.Rings
	if len(args) > 0 {
		r, err := cli.FindRing(s, args[0])
		if err != nil {
			return nil, err
		}
		rings = []model.Ring{*r}
	}
	ring := o.NamesIn(s).Ring(cli.First(args))
	if !o.hasZones {
		if err := o.CheckZones(s, ring); err != nil {
			return nil, err
		}
		o.hasZones = true
	}
	o.ResolveNames(o.NamesIn(s), ring)
	items := []document.Member{}
	for i := range rings {
		var shard []string
		if o.tenant != "" {
			size, err := s.ResolveShardSize(o.tenant, o.shardSize)
			if err != nil {
				return nil, err
			}
			var sharded bool
			if shard, sharded = s.Shard(&rings[i], o.tenant, size); !sharded && len(args) > 0 {
				return nil, cli.UsageError("tenants have no shards in ring %s", rings[i].Name)
			}
		}
		for _, in := range rings[i].Instances {
			if o.Selects(&in) && (o.tenant == "" || slices.Contains(shard, in.ID)) {
				items = append(items, document.Member{Ring: rings[i].Name, Key: rings[i].Key, Instance: in})
			}
		}
	}
	return items, nil
}
