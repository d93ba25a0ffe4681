package command

import (
	"context"
	"errors"
	"maps"
	"net"
	"os"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/settings"
)

// TestContextSavesOrRefuses passes each flag that describes a cluster to context set.
func TestContextSavesOrRefuses(t *testing.T) {
	all := pflag.NewFlagSet("", pflag.ContinueOnError)
	cli.NewFactory(Env{Plugin: true}).Cluster.AddFlags(all)
	values := map[string]string{"bool": "true", "duration": "7s", "product": "loki", "zone-aware": "true", "lease-store": "etcd://localhost:7",
		"etcd": "localhost:7", "consul": "localhost:7", "extend-writes": "true"}
	all.VisitAll(func(f *pflag.Flag) {
		if !strings.Contains(" "+cli.ClusterFlags+" ", " "+f.Name+" ") {
			t.Errorf("--%s is missing in clusterFlags", f.Name)
		}
		value := values[f.Name] + values[f.Value.Type()]
		if value == "" {
			value = "7"
		}
		env, _, stderr := testEnv("context", "set", "prod", "--read-only=false", "--"+f.Name+"="+value)
		home := t.TempDir()
		env.Plugin, env.Getenv = true, func(name string) string { return map[string]string{"HOME": home}[name] }
		code := Run(t.Context(), env)
		saved, _ := os.ReadFile(settings.FindDirs(env.Getenv).Path())
		if !strings.Contains(string(saved), value) && !strings.Contains(stderr.String(), "has no effect") {
			t.Errorf("--%s: exit code %d, %s, saved %q; want %s saved or refused", f.Name, code, stderr, saved, value)
		}
	})
}

// TestFlagRulesNameFlags refuses a rule with a misspelled or renamed flag, which would never apply.
func TestFlagRulesNameFlags(t *testing.T) {
	env, _, _ := testEnv()
	env.Plugin, env.Top = true, func(context.Context, Top) error { return nil }
	checked := 0
	var visit func(c *cobra.Command) (flags map[string]bool)
	visit = func(c *cobra.Command) map[string]bool {
		flags := map[string]bool{} // of c and its subcommands
		for _, set := range []*pflag.FlagSet{c.LocalFlags(), c.InheritedFlags()} {
			set.VisitAll(func(f *pflag.Flag) { flags[f.Name] = true })
		}
		for _, sub := range c.Commands() {
			maps.Copy(flags, visit(sub))
		}
		for _, r := range cli.RulesOf(c) {
			for name := range strings.FieldsSeq(r.Flags + " " + r.With + " " + r.Without) {
				checked++
				if !flags[name] {
					t.Errorf("a rule of %s names --%s, which it does not have", c.CommandPath(), name)
				}
			}
		}
		return flags
	}
	visit(newRootCommand(cli.NewFactory(env)))
	if checked < 100 {
		t.Errorf("got %d names in rules, want at least 100", checked)
	}
}

// TestFlagsWithoutEffectAreRefused needs no cluster, because each command line must fail before it connects.
func TestFlagsWithoutEffectAreRefused(t *testing.T) {
	const id = "2f3e0cee77ae5dc9c17ade3689eb2e54"
	for line, want := range map[string]string{
		"members --gossip --rf 3":              "--rf has no effect with --gossip",
		"members --no-headers -o json":         "--no-headers has no effect with -o json",
		"views --zone-aware true":              "--zone-aware has no effect on ringctl views",
		"status --kafka-config kafka.yaml":     "--kafka-config has no effect on ringctl status",
		"can-stop a --release --strict":        "--strict has no effect with --release",
		"rollout --stable-for 1m":              "--stable-for requires --run",
		"simulate --lose a --loads":            "--loads requires --remove",
		"wait --for converged --ring ingester": "--ring has no effect with --for=converged",
		"explain zone-down --rf 3":             "--rf has no effect on ringctl explain",
		"doctor --rule zone-down --window 5s":  "--window has no effect",
		"plan apply night.plan --yes":          "only --confirm confirms ringctl plan apply",
		"history show a --since 1h --until 2h": "--since is after --until",
		"traces search " + id + " --limit 3":   "--limit has no effect with a trace ID",
		"-o yaml":                              "--output has no effect on ringctl",
	} {
		env, _, stderr := testEnv(strings.Fields(line)...)
		env.Dial = func(context.Context, string) (net.Conn, error) { return nil, errors.New("no network") }
		if code := Run(t.Context(), env); code != 2 || !strings.Contains(stderr.String(), want) {
			t.Errorf("%s: got exit code %d and %q, want 2 and %q", line, code, stderr, want)
		}
	}
}

// TestDurationFlags finds a flag that was added with the durations of pflag.
func TestDurationFlags(t *testing.T) {
	env, _, _ := testEnv()
	checked := 0
	each(newRootCommand(cli.NewFactory(env)), func(c *cobra.Command) {
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if f.Value.Type() != "duration" {
				return
			}
			checked++
			if err := f.Value.Set("1y1w1d1h"); err != nil || f.Value.String() != "8953h0m0s" {
				t.Errorf("%s --%s: got %s, %v; want 8953h0m0s", c.CommandPath(), f.Name, f.Value, err)
			}
			if f.Value.Set("-1s") == nil {
				t.Errorf("%s --%s accepts a negative duration", c.CommandPath(), f.Name)
			}
		})
	})
	if checked < 40 {
		t.Errorf("got %d flags with a duration, want at least 40", checked)
	}
}
