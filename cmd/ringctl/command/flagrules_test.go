package command

import (
	"context"
	"maps"
	"os"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ringctl/ringctl/cmd/ringctl/settings"
)

// TestContextSavesOrRefuses passes each flag that describes a cluster to context set.
func TestContextSavesOrRefuses(t *testing.T) {
	all := pflag.NewFlagSet("", pflag.ContinueOnError)
	(&connection{env: Env{Plugin: true}}).addFlags(all)
	values := map[string]string{"bool": "true", "duration": "7s", "product": "loki", "zone-aware": "true", "lease-store": "etcd://localhost:7",
		"etcd": "localhost:7", "consul": "localhost:7", "extend-writes": "true"}
	all.VisitAll(func(f *pflag.Flag) {
		if !strings.Contains(" "+clusterFlags+" ", " "+f.Name+" ") {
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
		for _, r := range rulesOf(c) {
			for name := range strings.FieldsSeq(r.Flags + " " + r.With + " " + r.Without) {
				checked++
				if !flags[name] {
					t.Errorf("a rule of %s names --%s, which it does not have", c.CommandPath(), name)
				}
			}
		}
		return flags
	}
	visit(newRootCommand(newFactory(env)))
	if checked < 100 {
		t.Errorf("got %d names in rules, want at least 100", checked)
	}
}
