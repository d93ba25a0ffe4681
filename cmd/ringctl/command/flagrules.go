package command

import (
	"encoding/json"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Groups of flags, separated by spaces.
const (
	// reachFlags matter only to commands that connect to a cluster.
	reachFlags = "seeds http kube namespace kube-selector label timeout from http-port assume-ready lease-store kafka-config " +
		"etcd consul kv-prefix tls tls-ca tls-cert tls-key tls-server-name tls-insecure-skip-verify tls-kube-secret tls-cluster-secret"
	clusterFlags = reachFlags + " context product rf zone-aware extend-writes heartbeat-timeout"
	formatFlags  = "output no-headers"
	filterFlags  = "state zone match older-than sort"
	// discoveryFlags only find the servers of traces.
	discoveryFlags = "seeds http kube namespace kube-selector label product from http-port etcd consul kv-prefix"
)

// flagRule names flags that have no effect in a command and its subcommands: always, with one of the flags in With, or
// without all of those in Without. Rules keep a flag from being dropped silently. They apply to the command line only,
// because variables and contexts serve many commands. TestFlagRulesNameFlags refuses a name that is no flag.
type flagRule struct{ Flags, With, Without string }

func unused(flags string) flagRule             { return flagRule{Flags: flags} }
func unusedWith(flags, others string) flagRule { return flagRule{Flags: flags, With: others} }
func requires(flags, oneOf string) flagRule    { return flagRule{Flags: flags, Without: oneOf} }

// rulesAnnotation is the annotation of a command that holds its rules.
const rulesAnnotation = "ringctl flag rules"

// withRules declares the rules of a command, and returns it.
func withRules(c *cobra.Command, rules ...flagRule) *cobra.Command {
	text, _ := json.Marshal(rules) // strings always encode
	if c.Annotations == nil {
		c.Annotations = map[string]string{}
	}
	c.Annotations[rulesAnnotation] = string(text)
	return c
}

// Standalone makes a command of [Env.Extra] refuse the flags that select a cluster or an output format, and returns it.
func Standalone(c *cobra.Command) *cobra.Command {
	return withRules(c, unused(clusterFlags), unused(formatFlags))
}

func rulesOf(c *cobra.Command) (rules []flagRule) {
	_ = json.Unmarshal([]byte(c.Annotations[rulesAnnotation]), &rules) // fails only if there are none
	return rules
}

// checkFlagUse refuses flags that the command would ignore.
func checkFlagUse(c *cobra.Command) (err error) {
	var rules []flagRule
	for outer := c; outer != nil; outer = outer.Parent() {
		rules = append(rulesOf(outer), rules...)
	}
	for _, r := range rules { // first, because no other flag would help
		if flag := firstGiven(c, r.Flags); flag != "" && r.With == "" && r.Without == "" {
			return usageError("--%s has no effect on %s", flag, c.CommandPath())
		}
	}
	for _, r := range rules {
		flag, with := firstGiven(c, r.Flags), firstGiven(c, r.With)
		switch {
		case flag == "":
		case with != "":
			return usageError("--%s has no effect with --%s", flag, with)
		case r.Without != "" && firstGiven(c, r.Without) == "":
			return usageError("--%s requires --%s", flag, strings.ReplaceAll(r.Without, " ", " or --"))
		}
	}
	c.Flags().Visit(func(f *pflag.Flag) {
		if f.Value.Type() == "duration" && strings.HasPrefix(f.Value.String(), "-") && f.Name != "wait" { // which means --no-wait
			err = usageError("invalid --%s %s: it is negative", f.Name, f.Value)
		}
	})
	return err
}

// firstGiven returns the first of the flags that is on the command line and not switched off; "" if there is none.
func firstGiven(c *cobra.Command, flags string) string {
	for name := range strings.FieldsSeq(flags) {
		if f := c.Flags().Lookup(name); f != nil && f.Changed && (f.Value.Type() != "bool" || f.Value.String() == "true") {
			return name
		}
	}
	return ""
}
