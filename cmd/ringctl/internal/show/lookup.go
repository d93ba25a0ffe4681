package show

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
)

// lookupOptions are the flags of ringctl lookup.
type lookupOptions struct {
	cli.ShowOptions
	tenant, key, ring string
	shardSize         *int // nil unless it is given
	find              bool
	tokenFile         string
}

func newLookupCommand(f *cli.Factory) *cobra.Command {
	o := lookupOptions{ShowOptions: cli.ShowOptions{Factory: f}}
	c := &cobra.Command{
		Use:   "lookup [TRACE_ID]",
		Short: "Show the partition and replicas that a trace is written to",
		Long: `Show where a trace is written in each ring that distributes data by key: its token, the partition, the replicas and their health,
and whether it can be written and read now. The exit code is 1 if it cannot.

--key looks up any 32-bit key instead. A tenant with a shard size uses only a part of the ring. tempod reports that size;
for other products, pass --shard-size.

--find lists the tempod ingesters and live-stores that store the trace now. After a ring change, they can differ
from the replicas that it would be written to. ringctl finds the instances in their rings and uses the HTTP ports of
their pods or --http-port. With --http, it queries the given URLs instead. Spans that are only in blocks are not
listed.`,
		Example: "  ringctl lookup 2f3e0cee77ae5dc9c17ade3689eb2e54\n  ringctl lookup 2f3e0cee77ae5dc9c17ade3689eb2e54 --tenant team-a --shard-size 3\n  ringctl lookup --key 0xdeadbeef -o json\n  ringctl --kube tracing lookup 2f3e0cee77ae5dc9c17ade3689eb2e54 --find",
		RunE: func(c *cobra.Command, args []string) (err error) {
			o.shardSize, err = cli.GivenShardSize(c)
			if err != nil {
				return err
			}
			return o.run(c.Context(), args)
		},
	}
	c.Flags().StringVar(&o.tenant, "tenant", model.DefaultTenant, "the trace's `tenant`")
	c.Flags().StringVar(&o.key, "key", "", "look up this 32-bit `number` instead of a trace id")
	c.Flags().StringVar(&o.ring, "ring", "", "only in this `ring`")
	cli.AddShardSizeFlag(c)
	c.Flags().BoolVar(&o.find, "find", false, "list the tempod instances that store recent spans of the trace")
	c.Flags().StringVar(&o.tokenFile, "token-file", "", "with --find: `file` with the tenant's token, if the cluster has tokens")
	_ = c.RegisterFlagCompletionFunc("ring", f.CompleteAnyRing)
	return cli.WithRules(c, cli.Requires("token-file", "find"), cli.UnusedWith("ring shard-size", "find"),
		cli.UnusedWith(cli.QuorumFlags, "find"), cli.Unused("kafka-config"))
}

func (o *lookupOptions) run(ctx context.Context, args []string) error {
	token, err := o.token(args)
	if err != nil {
		return err
	}
	if o.find {
		if len(args) == 0 {
			return cli.UsageError("--find needs a trace id")
		}
		return o.findTrace(ctx, args[0])
	}
	problem := ""
	err = o.Show(ctx, func(s *model.Snapshot) (*render.Document, error) {
		size, _ := s.ResolveShardSize(o.tenant, o.shardSize) // unknown: the whole ring
		ring := o.NamesIn(s).Ring(o.ring)
		places, err := s.Lookup(model.LookupRequest{Key: token, Ring: ring, Tenant: o.tenant, ShardSize: size})
		if err != nil {
			return nil, err
		}
		for _, p := range places {
			if len(p.Earlier) > 0 {
				o.Out.Message("%s: partitions changed recently, so an older trace may be in %s", p.Ring,
					strings.Trim(fmt.Sprint(p.Earlier), "[]"))
			}
			if !p.WriteOK || !p.ReadOK {
				problem = p.Ring + ": " + cmp.Or(p.WriteError, p.ReadError)
			}
		}
		return document.Placements(s, places), nil
	})
	if err == nil && problem != "" {
		return &model.Error{Code: model.CodeNo, Err: errors.New(problem)}
	}
	return err
}

// findTrace lists where a trace is now.
func (o *lookupOptions) findTrace(ctx context.Context, id string) error {
	cl, urls, err := o.Cluster.Servers(ctx, "ingester", "live-store")
	if err != nil {
		return err
	}
	token, err := cli.ReadToken(o.tokenFile)
	if err != nil {
		return err
	}
	if err := o.Cluster.CheckTokenURLs(cl.Config(), token, urls, "--http"); err != nil {
		return err
	}
	copies, err := cl.FindTrace(ctx, o.tenant, id, token, urls)
	var some *client.UnreachableError
	if errors.As(err, &some) {
		for _, n := range some.Names() {
			o.Out.Message("%s did not answer: %v", n, some.Nodes[n])
		}
		if len(some.Nodes) == len(urls) {
			return &model.Error{Code: model.CodeNoView, Op: "find trace " + id, Err: errors.New("no instance answered")}
		}
	}
	copies = slices.DeleteFunc(copies, func(c client.TraceCopy) bool { return c.Spans == 0 })
	if err := o.Out.Print(document.TraceCopies(copies)); err != nil {
		return err
	}
	if len(copies) == 0 {
		return &model.Error{Code: model.CodeNo, Err: errors.New("no instance that answered stores recent spans of this trace"), Hint: "older traces are only in blocks"}
	}
	return nil
}

// token returns the key to look up.
func (o *lookupOptions) token(args []string) (uint32, error) {
	switch {
	case len(args) == 1 && o.key != "":
		return 0, cli.UsageError("pass either a trace id or --key")
	case len(args) == 1:
		return model.TraceToken(o.tenant, args[0])
	case o.key == "":
		return 0, cli.UsageError("missing trace id (or --key)")
	}
	n, err := strconv.ParseUint(o.key, 0, 32)
	if err != nil {
		return 0, cli.UsageError("invalid --key %q: use a 32-bit number", o.key)
	}
	return uint32(n), nil
}
