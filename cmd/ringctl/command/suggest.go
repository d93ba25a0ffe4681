package command

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/ops/resolve"
	"github.com/ringctl/ringctl/internal/support/shell"
)

// Words of kubectl and other tools, separated by spaces.
const (
	listWords     = "get ls list ps show"
	describeWords = "describe inspect"
	deleteWords   = "delete del rm remove"
	podWords      = "po pod pods member members instance instances"
)

// phrase is a command of another tool, such as "describe pod/ingester-0".
type phrase struct {
	verb, kind string
	names      []string
}

func (p phrase) isAbout(kinds string) bool { return cli.Among(kinds, p.kind) }

// with returns a command for the names of the phrase, or for a placeholder if it has none.
func (p phrase) with(command, placeholder, flags string) string {
	return command + " " + cmp.Or(shell.Join(p.names...), placeholder) + flags
}

// meaning returns the command for what a verb of another tool means, or "". A change is suggested as a dry run.
func meaning(verb string, objects []string) string {
	kind, name, _ := strings.Cut(cli.First(objects), "/")
	p := phrase{verb: verb, kind: kind, names: objects}
	if p.isAbout(podWords + " trace traces partition partitions ring rings context contexts") {
		p.names = append(strings.Fields(name), objects[1:]...)
	}
	switch {
	case cli.Among(listWords+" "+describeWords, verb):
		return p.showing()
	case cli.Among(deleteWords, verb):
		return p.deleting()
	case cli.Among("cordon scale decommission", verb):
		return "drain INSTANCE --dry-run"
	case verb == "uncordon":
		return p.with("drain", "INSTANCE", " --undo --dry-run")
	case cli.Among("stop kill evict", verb):
		return p.with("can-stop", "MEMBER", "")
	}
	return ""
}

// showing returns the command that lists or describes what the phrase is about.
func (p phrase) showing() string {
	namesOne := len(p.names) > 0
	describes := cli.Among(describeWords, p.verb)
	switch p.kind {
	case "trace", "traces":
		if namesOne {
			return p.with("traces get", "", "")
		}
		return "traces search"
	case "partition", "partitions":
		if namesOne {
			return p.with("explain partition", "", "")
		}
		return "partitions"
	case "no", "node", "nodes":
		return "members --gossip"
	case "context", "contexts":
		return "context list"
	case "events":
		return "watch"
	case "all":
		return "status"
	case "ring", "rings":
		if !namesOne {
			return "status"
		}
		if describes {
			return p.with("explain quorum", "", "")
		}
	}
	if describes || (namesOne && p.isAbout(podWords)) {
		return p.with("explain member", "MEMBER", "")
	}
	return strings.TrimSpace(p.with("members", "", ""))
}

// deleting returns the command that removes what the phrase is about.
func (p phrase) deleting() string {
	switch {
	case p.isAbout("trace traces"):
		return p.with("traces delete", "TRACE_ID", " --dry-run")
	case p.isAbout("partition partitions"):
		return p.with("partition remove", "PARTITION", " --dry-run")
	case p.isAbout("context contexts"):
		return p.with("context remove", "NAME", "")
	}
	return p.with("forget", "MEMBER", " --dry-run")
}

// synonyms maps words to the commands that they mean, by the command before them.
var synonyms = map[string]map[string]string{
	"": {"health cluster-info info": "status", "logs log tail follow": "watch", "config ctx use-context": "context",
		"search query find": "traces search", "restart": "rollout RING", "ui tui dashboard": "top",
		"diagnose debug": "doctor", "nodes": "members --gossip", "instances": "members",
		"ps pods": "processes"},
	"traces": {"ls list find query": "traces search", "show describe view cat": "traces get TRACE_ID",
		"del rm remove": "traces delete TRACE_ID --dry-run"},
	"context": {"ls get show current get-contexts current-context": "context list",
		"switch use-context": "context use NAME", "add create set-context": "context set NAME",
		"delete del rm delete-context": "context remove NAME"},
	"partition": {listWords: "partitions", describeWords: "explain partition PARTITION",
		"delete del rm": "partition remove PARTITION --dry-run"},
	"history": {"ls list get events": "history show FILE"},
}

// destructive reports whether a command changes or deletes something.
func destructive(c *cobra.Command) bool {
	return c.Flags().Lookup("dry-run") != nil || cli.Among("rollout remove unpin accept-loss import guard", c.Name())
}

// unknownCommand rejects a word that is not a subcommand of c. It suggests the command that the word means, or else
// those with a similar spelling that destroy nothing.
func unknownCommand(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	hint, word := c.CommandPath()+" --help lists the commands", strings.ToLower(args[0])
	var harmless []string
	for _, sub := range c.Commands() {
		if !sub.Hidden && !destructive(sub) {
			harmless = append(harmless, sub.Name())
		}
	}
	if near := resolve.Misspelt(word, harmless); len(near) > 0 {
		hint = "did you mean " + strings.Join(near, ", ") + "?"
	}
	meant, group := "", c.Name()
	if !c.HasParent() {
		meant, group = meaning(word, args[1:]), ""
	}
	for words, command := range synonyms[group] {
		if cli.Among(words, word) {
			meant = command
		}
	}
	if meant != "" {
		hint = "did you mean ringctl " + meant + "?"
	}
	if meant == "watch" && cli.Among("logs log", word) {
		hint = "ringctl watch prints what happens in the rings; ringctl top shows the log of an instance's pod"
	}
	return model.Fail(model.CodeUsage, "", hint, "unknown command %q", args[0])
}

// warnOfUnknownTopic explains why ringctl help shows another page than the one that its arguments name.
func warnOfUnknownTopic(f *cli.Factory, root *cobra.Command, args []string) {
	if c, rest, err := root.Find(args); err == nil && c.HasSubCommands() && len(rest) > 0 {
		err := unknownCommand(c, rest)
		f.Out.Once("warning: %v; %s", err, model.HintOf(err))
	}
}

// flagSynonyms lists, for flags of other tools, ours with that meaning. The first one that a command has is suggested.
var flagSynonyms = map[string]string{
	"n": "kube", "namespace": "kube", "l": "kube-selector", "selector": "kube-selector", "f": "file watch follow",
	"follow": "watch", "filename": "file", "sort-by": "sort", "format": "output", "from-time": "start", "to": "end",
	"until": "end", "start": "since", "end": "until", "server": "api seeds", "url": "api http", "host": "api seeds",
	"address": "api seeds", "addr": "api seeds", "endpoint": "api seeds", "request-timeout": "timeout",
	"cluster": "context", "org-id": "tenant", "zones": "zone lose-zone", "zone": "lose-zone",
	"replication-factor": "rf",
}

// flagError explains a flag that could not be parsed.
func flagError(c *cobra.Command, err error) error {
	if words := c.Flags().Args(); len(words) > 0 && c.HasSubCommands() { // the first mistake is the command
		if err := c.ValidateArgs(words); err != nil {
			return err
		}
	}
	hint := c.CommandPath() + " --help lists the flags"
	if unknown, ok := errors.AsType[*pflag.NotExistError](err); ok {
		if advice := flagAdvice(c, unknown.GetSpecifiedName()); advice != "" {
			err = fmt.Errorf("%w; %s", err, advice)
		}
	}
	return &model.Error{Code: model.CodeUsage, Err: err, Hint: hint}
}

// flagAdvice returns the replacement of an unknown flag, or "".
func flagAdvice(c *cobra.Command, name string) string {
	for ours := range strings.FieldsSeq(flagSynonyms[name]) {
		if c.Flags().Lookup(ours) != nil {
			return "did you mean --" + ours + "?"
		}
	}
	switch {
	case cli.Among("y yes force dry-run confirm", name) && !destructive(c):
		return c.CommandPath() + " needs no confirmation"
	case cli.Among("y yes", name) && c.Flags().Lookup("confirm") != nil:
		return "only --confirm confirms " + c.CommandPath()
	case cli.Among("json yaml wide csv", name):
		return "did you mean -o " + name + "?"
	case cli.Among("A all-namespaces", name):
		return "ringctl reads one namespace, which --kube names"
	case name == "kubeconfig":
		return "set KUBECONFIG, and select the cluster with --kube [CONTEXT/]NAMESPACE"
	case name == "ring" && strings.Contains(c.Use, "RING"):
		return "the ring is an argument here: " + strings.TrimSuffix(c.UseLine(), " [flags]")
	case len(name) == 1:
		return ""
	}
	var harmless []string
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden && !cli.Among("yes force confirm remove enforce tls-insecure-skip-verify", f.Name) {
			harmless = append(harmless, f.Name)
		}
	})
	if near := resolve.Misspelt(name, harmless); len(near) > 0 {
		return "did you mean --" + near[0] + "?"
	}
	return ""
}
