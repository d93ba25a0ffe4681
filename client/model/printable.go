package model

import (
	"encoding/hex"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/support/naming"
	"github.com/ringctl/ringctl/internal/support/shell"
)

// Printable escapes the characters of a name that could control a terminal or forge lines, as in `\x1b`. Names of the usual
// characters stay as they are, and so does a name that is already escaped.
func Printable(name string) string {
	if naming.Check(name) == nil {
		return name
	}
	var b strings.Builder
	for len(name) > 0 {
		r, size := utf8.DecodeRuneInString(name)
		if r == utf8.RuneError && size == 1 || !unicode.IsPrint(r) {
			for i := range size {
				fmt.Fprintf(&b, `\x%02x`, name[i])
			}
		} else {
			b.WriteRune(r)
		}
		name = name[size:]
	}
	return b.String()
}

var escapes = regexp.MustCompile(`(\\x[0-9a-f]{2})+`)

// Raw restores a name from its printable form. It leaves sequences alone that [Printable] does not create, so that no name can
// pose as another one of printable characters.
func Raw(name string) string {
	if !strings.Contains(name, `\x`) {
		return name
	}
	return escapes.ReplaceAllStringFunc(name, func(run string) string {
		raw, err := hex.DecodeString(strings.ReplaceAll(run, `\x`, ""))
		if err != nil || Printable(string(raw)) != run {
			return run
		}
		return string(raw)
	})
}

// mapRing applies f to all names of a ring. It returns the same ring if that changes nothing.
func mapRing(d *ring.Desc, f func(string) string) *ring.Desc {
	changed := false
	for id, i := range d.Instances {
		if changed = f(id) != id || f(i.ID) != i.ID || f(i.Addr) != i.Addr || f(i.Zone) != i.Zone; changed {
			break
		}
	}
	if !changed {
		return d
	}
	out := ring.NewDesc()
	for id, i := range d.Instances {
		i.ID, i.Addr, i.Zone = f(i.ID), f(i.Addr), f(i.Zone)
		out.Instances[f(id)] = i
	}
	return out
}

// mapPartitions applies f to all names of a partition ring. It returns the same ring if that changes nothing.
func mapPartitions(d *partition.Desc, f func(string) string) *partition.Desc {
	changed := false
	for id := range d.Owners {
		if changed = f(id) != id; changed {
			break
		}
	}
	if !changed {
		return d
	}
	out := *d
	out.Owners = make(map[string]partition.Owner, len(d.Owners))
	for id, o := range d.Owners {
		out.Owners[f(id)] = o
	}
	return &out
}

// RawRing restores the names of a ring before it is sent, see [Raw].
func RawRing(d *ring.Desc) *ring.Desc { return mapRing(d, Raw) }

// RawPartitions restores the names of a partition ring before it is sent, see [Raw].
func RawPartitions(d *partition.Desc) *partition.Desc { return mapPartitions(d, Raw) }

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
