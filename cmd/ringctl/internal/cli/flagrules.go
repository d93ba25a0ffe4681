package command

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// Groups of flags, separated by spaces.
const (
	// reachFlags matter only to commands that connect to a cluster.
	reachFlags = "seeds http kube namespace kube-selector label timeout from http-port assume-ready lease-store kafka-config " +
		"etcd consul kv-prefix tls tls-ca tls-cert tls-key tls-server-name tls-insecure-skip-verify tls-kube-secret tls-cluster-secret"
	clusterFlags = reachFlags + " context product rf zone-aware extend-writes heartbeat-timeout"
	formatFlags  = "output no-headers"
	filterFlags  = "state zone match older-than sort"
	// quorumFlags matter only to commands that judge what may fail.
	quorumFlags = "rf zone-aware extend-writes"
	// discoveryFlags only find the servers of traces.
	discoveryFlags = "seeds http kube namespace kube-selector label product from http-port etcd consul kv-prefix"
)

// flagRule names flags that have no effect in a command and its subcommands: always, with one of the flags in With, or
// without all of those in Without. Rules keep a flag from being dropped silently. They apply to the command line only,
// because variables and contexts serve many commands. TestFlagRulesNameFlags refuses a name that is no flag.
type flagRule struct {
	Flags, With, Without string
	// Own leaves out the subcommands.
	Own bool
}

func unused(flags string) flagRule             { return flagRule{Flags: flags} }
func unusedWith(flags, others string) flagRule { return flagRule{Flags: flags, With: others} }
func requires(flags, oneOf string) flagRule    { return flagRule{Flags: flags, Without: oneOf} }

func own(r flagRule) flagRule {
	r.Own = true
	return r
}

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

// idleFlags describes the flags that the command would ignore.
func idleFlags(c *cobra.Command) []string {
	var rules []flagRule
	for outer := c; outer != nil; outer = outer.Parent() {
		rules = append(slices.DeleteFunc(rulesOf(outer), func(r flagRule) bool { return r.Own && outer != c }), rules...)
	}
	var always, others []string // the former come first, because no other flag would help
	for _, r := range rules {
		for name := range strings.FieldsSeq(r.Flags) {
			switch with := firstGiven(c, r.With); {
			case firstGiven(c, name) == "":
			case r.With == "" && r.Without == "":
				always = append(always, "--"+name+" has no effect on "+c.CommandPath())
			case with != "":
				others = append(others, "--"+name+" has no effect with --"+with)
			case r.Without != "" && firstGiven(c, r.Without) == "":
				others = append(others, "--"+name+" requires --"+strings.ReplaceAll(r.Without, " ", " or --"))
			}
		}
	}
	return append(always, others...)
}

// checkFlagUse refuses flags that the command would ignore.
func checkFlagUse(c *cobra.Command) error {
	if idle := idleFlags(c); len(idle) > 0 {
		return usageError("%s", idle[0])
	}
	format, _, _ := strings.Cut(c.Flag("output").Value.String(), "=")
	if firstGiven(c, "no-headers") != "" && !among("table wide csv", format) {
		return usageError("--no-headers has no effect with -o %s", format)
	}
	return nil
}

// timeoutWarning explains --timeout to a user who may take it for the limit of a long command; otherwise it is "".
func timeoutWarning(c *cobra.Command) string {
	for limit := range strings.FieldsSeq("max follow for") {
		f := c.Flags().Lookup(limit)
		if firstGiven(c, "timeout") != "" && f != nil && f.Value.Type() == "duration" && !f.Changed {
			return "--timeout limits one request to a node; --" + limit + " limits how long " + c.CommandPath() + " runs"
		}
	}
	return ""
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

func among(words, word string) bool { return slices.Contains(strings.Fields(words), word) }
