package cli

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// Groups of flags, separated by spaces.
const (
	// ReachFlags matter only to commands that connect to a cluster.
	ReachFlags = "seeds http kube namespace kube-selector label timeout from http-port assume-ready lease-store " +
		"kafka-config etcd consul kv-prefix tls tls-ca tls-cert tls-key tls-server-name " +
		"tls-insecure-skip-verify tls-kube-secret tls-cluster-secret assume-flushed"
	ClusterFlags = ReachFlags + " context product rf zone-aware extend-writes heartbeat-timeout"
	FormatFlags  = "output no-headers"
	FilterFlags  = "state zone match older-than sort"
	// QuorumFlags matter only to commands that judge what may fail.
	QuorumFlags = "rf zone-aware extend-writes"
	// DiscoveryFlags only find the servers of traces.
	DiscoveryFlags = "seeds http kube namespace kube-selector label product from http-port etcd consul kv-prefix"
)

// FlagRule names flags that have no effect in a command and its subcommands: always, with one of the flags in With, or
// without all of those in Without. Rules keep a flag from being dropped silently. They apply to the command line only,
// because variables and contexts serve many commands. TestFlagRulesNameFlags refuses a name that is no flag.
type FlagRule struct {
	Flags, With, Without string
	// Own leaves out the subcommands.
	Own bool
	// WithFile applies the rule only if the command has an argument, which is a file.
	WithFile bool
}

// Unused refuses flags that never have an effect in a command.
func Unused(flags string) FlagRule { return FlagRule{Flags: flags} }

// UnusedWith refuses flags together with one of the others.
func UnusedWith(flags, others string) FlagRule { return FlagRule{Flags: flags, With: others} }

// UnusedWithFile refuses flags together with the optional file of a command.
func UnusedWithFile(flags string) FlagRule { return FlagRule{Flags: flags, WithFile: true} }

// Requires refuses flags unless one of the others is given too.
func Requires(flags, oneOf string) FlagRule { return FlagRule{Flags: flags, Without: oneOf} }

// Own limits a rule to its command, without the subcommands.
func Own(r FlagRule) FlagRule {
	r.Own = true
	return r
}

// rulesAnnotation is the annotation of a command that holds its rules.
const rulesAnnotation = "ringctl flag rules"

// WithRules declares the rules of a command, and returns it.
func WithRules(c *cobra.Command, rules ...FlagRule) *cobra.Command {
	text, _ := json.Marshal(rules) // strings always encode
	if c.Annotations == nil {
		c.Annotations = map[string]string{}
	}
	c.Annotations[rulesAnnotation] = string(text)
	return c
}

// Standalone makes a command of [Env.Extra] refuse the flags that select a cluster or an output format, and returns it.
func Standalone(c *cobra.Command) *cobra.Command {
	return WithRules(c, Unused(ClusterFlags), Unused(FormatFlags))
}

// RulesOf returns the rules that [WithRules] has declared for a command.
func RulesOf(c *cobra.Command) (rules []FlagRule) {
	_ = json.Unmarshal([]byte(c.Annotations[rulesAnnotation]), &rules) // fails only if there are none
	return rules
}

// idleFlags describes the flags that the command would ignore.
func idleFlags(c *cobra.Command) []string {
	var rules []FlagRule
	for outer := c; outer != nil; outer = outer.Parent() {
		rules = append(slices.DeleteFunc(RulesOf(outer), func(r FlagRule) bool { return r.Own && outer != c }), rules...)
	}
	var always, others []string // the former come first, because no other flag would help
	for _, r := range rules {
		for name := range strings.FieldsSeq(r.Flags) {
			switch with := FirstGiven(c, r.With); {
			case FirstGiven(c, name) == "", r.WithFile && c.Flags().NArg() == 0:
			case r.WithFile:
				always = append(always, "--"+name+" has no effect with a file")
			case r.With == "" && r.Without == "":
				always = append(always, "--"+name+" has no effect on "+c.CommandPath())
			case with != "":
				others = append(others, "--"+name+" has no effect with --"+with)
			case r.Without != "" && FirstGiven(c, r.Without) == "":
				others = append(others, "--"+name+" requires --"+strings.ReplaceAll(r.Without, " ", " or --"))
			}
		}
	}
	return append(always, others...)
}

// CheckFlagUse refuses flags that the command would ignore.
func CheckFlagUse(c *cobra.Command) error {
	if idle := idleFlags(c); len(idle) > 0 {
		return UsageError("%s", idle[0])
	}
	format, _, _ := strings.Cut(c.Flag("output").Value.String(), "=")
	if FirstGiven(c, "no-headers") != "" && !Among("table wide csv", format) {
		return UsageError("--no-headers has no effect with -o %s", format)
	}
	return nil
}

// timeoutWarning returns a warning if --timeout could be mistaken for the limit of a long command, and otherwise "".
func timeoutWarning(c *cobra.Command) string {
	for limit := range strings.FieldsSeq("max follow for") {
		f := c.Flags().Lookup(limit)
		// Beside --lift, --for is the duration of an override, and not of the command.
		isLimit := f != nil && f.Value.Type() == "duration" && c.Flags().Lookup("lift") == nil
		if FirstGiven(c, "timeout") != "" && isLimit && !f.Changed {
			return "--timeout limits one request to a node; --" + limit + " limits how long " + c.CommandPath() + " runs"
		}
	}
	return ""
}

// FirstGiven returns the first of the flags that is on the command line and not switched off; "" if there is none.
func FirstGiven(c *cobra.Command, flags string) string {
	for name := range strings.FieldsSeq(flags) {
		if f := c.Flags().Lookup(name); f != nil && f.Changed && (f.Value.Type() != "bool" || f.Value.String() == "true") {
			return name
		}
	}
	return ""
}

// Among reports whether a word is in a list that is separated by spaces.
func Among(words, word string) bool { return slices.Contains(strings.Fields(words), word) }
