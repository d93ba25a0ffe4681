package model

import (
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/internal/escape"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/support/shell"
)

// Printable escapes the characters of a name that could control a terminal or forge lines, as in `\x1b`. Names of the usual
// characters stay as they are, and so does a name that is already escaped.
func Printable(name string) string { return escape.Printable(name) }

// Raw restores a name from its printable form. It leaves sequences alone that [Printable] does not create, so that no name can
// pose as another one of printable characters.
func Raw(name string) string { return escape.Raw(name) }

// RawRing restores the names of a ring before it is sent, see [Raw].
func RawRing(d *ring.Desc) *ring.Desc { return escape.MapRing(d, Raw) }

// RawPartitions restores the names of a partition ring before it is sent, see [Raw].
func RawPartitions(d *partition.Desc) *partition.Desc { return escape.MapPartitions(d, Raw) }

// Command returns a ringctl command to paste into a shell. Flags follow the names, or precede them if a name looks like a flag.
func Command(command string, names []string, flags ...string) string {
	command = "ringctl " + command
	options := strings.Join(append([]string{""}, flags...), " ")
	if slices.ContainsFunc(names, func(n string) bool { return strings.HasPrefix(n, "-") }) {
		return command + options + " -- " + shell.Join(names...)
	}
	return command + " " + shell.Join(names...) + options
}

// OnCluster returns a ringctl command with the flags that select a cluster. A command that selects one itself stays as it is.
func OnCluster(flags []string, command string) string {
	args, ok := strings.CutPrefix(command, "ringctl ")
	if !ok || len(flags) == 0 || strings.Contains(args, "--seeds") {
		return command
	}
	return "ringctl " + shell.Join(flags...) + " " + args
}
