// Package escape makes the names in a ring safe to print, and restores them before they are sent back.
package escape

import (
	"encoding/hex"
	"fmt"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/support/naming"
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

// MapRing applies f to all names of a ring. It returns the same ring if that changes nothing.
func MapRing(d *ring.Desc, f func(string) string) *ring.Desc {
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

// MapPartitions applies f to all names of a partition ring. It returns the same ring if that changes nothing.
func MapPartitions(d *partition.Desc, f func(string) string) *partition.Desc {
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
