// Package contexts has the commands that save, select and remove contexts, which describe how to reach a cluster.
package contexts

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/traces"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/cmd/ringctl/settings"
	"github.com/ringctl/ringctl/internal/support/secret"
)

// NewCommand returns ringctl context.
func NewCommand(f *cli.Factory) *cobra.Command {
	c := &cobra.Command{
		Use: "context", Short: "Manage saved clusters",
		Long: `A context saves how to connect to a cluster: addresses, label, TLS files, product and settings. The current context is used if no
--seeds, --http or --context is given. Contexts are stored in ` + "`$XDG_CONFIG_HOME/ringctl/config.yaml`" + `. A read-only context refuses
every change.`,
		Example: "  ringctl context set prod --seeds dns+gossip.tempo.svc:7946 --label prod --product tempo --read-only\n  ringctl context use prod\n  ringctl context list",
		RunE:    func(c *cobra.Command, _ []string) error { return c.Help() },
		// Only the output flags are parsed, so that these commands can repair a broken context file.
		PersistentPreRunE: func(c *cobra.Command, _ []string) error {
			return cmp.Or(cli.CheckFlagUse(c), f.Out.ParseFlags())
		},
	}
	c.AddCommand(newContextListCommand(f), newContextUseCommand(f), newContextSetCommand(f), newContextRemoveCommand(f))
	return c
}

// Item is one context: a document of kind ContextList.
type Item struct {
	Name    string `json:"name"`
	Current bool   `json:"current"`
	settings.Context
}

// withoutPasswords returns a context whose URLs can be printed.
func withoutPasswords(x settings.Context) settings.Context {
	x.HTTP = slices.Clone(x.HTTP)
	for i := range x.HTTP {
		x.HTTP[i] = secret.HideInURLs(x.HTTP[i])
	}
	x.Traces.API, x.Traces.OTLP = secret.HideInURLs(x.Traces.API), secret.HideInURLs(x.Traces.OTLP)
	return x
}

func newContextListCommand(f *cli.Factory) *cobra.Command {
	return cli.WithRules(&cobra.Command{
		Use: "list", Short: "List the contexts", Example: "  ringctl context list -o wide",
		RunE: func(*cobra.Command, []string) error {
			file, err := f.Dirs.Load()
			if err != nil {
				return err
			}
			t := &render.Table{Columns: []render.Column{{Title: "CURRENT"}, {Title: "NAME"}, {Title: "ADDRESSES"}, {Title: "LABEL"}, {Title: "PRODUCT"}, {Title: "READ-ONLY"}, {Title: "TLS", Wide: true}}}
			items := []Item{}
			for _, name := range file.Names() {
				x := file.Contexts[name]
				items = append(items, Item{Name: name, Current: name == file.Current, Context: withoutPasswords(x)})
				current := ""
				if name == file.Current {
					current = "*"
				}
				t.Add(current, name, x.Addresses(), x.Label, x.Product, document.YesNo(x.ReadOnly), document.YesNo(x.TLS != settings.TLS{}))
			}
			return f.Out.Print(&render.Document{Kind: "ContextList", Data: items, Table: t, Names: file.Names()})
		},
	}, cli.Unused(cli.ClusterFlags))
}

func newContextUseCommand(f *cli.Factory) *cobra.Command {
	return cli.WithRules(&cobra.Command{
		Use: "use NAME", Short: "Make a context the current one", ValidArgsFunction: f.CompleteContexts,
		Example: "  ringctl context use prod",
		RunE: func(_ *cobra.Command, args []string) error {
			return editContexts(f, "using context "+args[0], func(file *settings.File) error {
				if err := cli.ContextExists(file, args[0]); err != nil {
					return err
				}
				file.Current = args[0]
				return nil
			})
		},
	}, cli.Unused(cli.ClusterFlags), cli.Unused(cli.FormatFlags))
}

func newContextRemoveCommand(f *cli.Factory) *cobra.Command {
	return cli.WithRules(&cobra.Command{
		Use: "remove NAME", Short: "Remove a context", ValidArgsFunction: f.CompleteContexts,
		Example: "  ringctl context remove old",
		RunE: func(_ *cobra.Command, args []string) error {
			return editContexts(f, "", func(file *settings.File) error {
				if err := cli.ContextExists(file, args[0]); err != nil {
					return err
				}
				delete(file.Contexts, args[0])
				if file.Current == args[0] {
					file.Current = ""
				}
				return nil
			})
		},
	}, cli.Unused(cli.ClusterFlags), cli.Unused(cli.FormatFlags))
}

// editContexts loads the context file, changes it and saves it. Only then does it print the message done, if any.
func editContexts(f *cli.Factory, done string, edit func(*settings.File) error) error {
	file, err := f.Dirs.Load()
	if err != nil {
		return err
	}
	if err := edit(file); err != nil {
		return err
	}
	if err := f.Dirs.Save(file); err != nil || done == "" {
		return err
	}
	f.Out.Message("%s", done)
	return nil
}

func newContextSetCommand(f *cli.Factory) *cobra.Command {
	readOnly := false
	c := &cobra.Command{
		Use: "set NAME", Short: "Create or change a context", ValidArgsFunction: f.CompleteContexts,
		Long: `Create or change a context. It saves --read-only and the flags that describe a cluster, such as --seeds,
--label, --tls-*, --rf and --lease-store. Settings that you do not pass keep their values. The first context becomes
the current one.`,
		Example: "  ringctl context set prod --seeds 10.0.0.5:7946,10.0.0.6:7946 --label prod --product tempod\n  ringctl context set prod --read-only",
		RunE: func(c *cobra.Command, args []string) error {
			if selected := f.Cluster.Selected(); len(selected) > 1 {
				return cli.UsageError("a context has only one of %s", strings.Join(selected, " and "))
			}
			if err := f.Cluster.CheckValues(); err != nil {
				return err
			}
			return editContexts(f, "context "+args[0]+" saved to "+f.Dirs.Path(), func(file *settings.File) error {
				x := file.Contexts[args[0]]
				changed, err := traces.Update(c.Flags(), &x.Traces)
				if err != nil {
					return err
				}
				changed = f.Cluster.UpdateContext(c, &x) || changed
				if c.Flags().Changed("read-only") {
					x.ReadOnly, changed = readOnly, true
				}
				if !changed {
					return cli.UsageError("nothing to change in context %s: pass --seeds, --http, --kube or another setting", args[0])
				}
				if err := anchorPaths(c, &x); err != nil {
					return err
				}
				file.Contexts[args[0]] = x
				file.Current = cmp.Or(file.Current, args[0])
				return nil
			})
		},
	}
	c.Flags().BoolVar(&readOnly, "read-only", false, "refuse every change through this context")
	traces.AddFlags(c.Flags(), &settings.Traces{}, "")
	return cli.WithRules(c, cli.Unused(cli.FormatFlags), cli.Unused("context from"))
}

// anchorPaths makes the paths that this command has given absolute, so that the context works in every directory.
func anchorPaths(c *cobra.Command, x *settings.Context) error {
	for flag, path := range map[string]*string{
		"tls-ca": &x.TLS.CA, "tls-cert": &x.TLS.Cert, "tls-key": &x.TLS.Key, "tls-cluster-secret": &x.TLS.SecretFile,
		"kafka-config": &x.KafkaConfig, "token-file": &x.Traces.TokenFile,
	} {
		if !c.Flags().Changed(flag) || *path == "" {
			continue
		}
		absolute, err := filepath.Abs(*path)
		if err != nil {
			return fmt.Errorf("--%s: %w", flag, err)
		}
		*path = absolute
	}
	return nil
}
