package compactor

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/internal/testing/script"
)

// TestScripts runs scripts with these commands. Times are ages at 12:30.
//
//	config KEY=VALUE ...    start again with a configuration
//	block NAME end=AGE ...  add a block
//	plan, visible, replaced, expired
func TestScripts(t *testing.T) {
	script.Run(t, "testdata/*.txt", func(t *testing.T) func([]string) string {
		var s scene
		return func(args []string) string { return s.do(t, args) }
	})
}

var scriptNow = time.Date(2026, 3, 1, 12, 30, 0, 0, time.UTC)

type scene struct {
	cfg    Config
	stored []catalog.StoredBlock
}

func (s *scene) metas() (out []*block.Meta) {
	for _, b := range s.stored {
		out = append(out, b.Meta)
	}
	return out
}

func (s *scene) do(t *testing.T, args []string) string {
	names := func(list []*block.Meta) string {
		var n []string
		for _, m := range list {
			n = append(n, m.ID)
		}
		return strings.Join(n, " ")
	}
	var out strings.Builder
	switch args[0] {
	case "config":
		*s = scene{cfg: configOf(t, args[1:])}
	case "block":
		s.stored = append(s.stored, scriptBlock(t, args[1], args[2:]))
	case "plan":
		for _, j := range Plan(scriptNow, s.metas(), s.cfg) {
			fmt.Fprintf(&out, "%s: %s", j.String(), names(j.Inputs))
			if len(j.Replaces) > len(j.Inputs) {
				fmt.Fprintf(&out, ", also replaces %s", strings.Join(j.Replaces[len(j.Inputs):], " "))
			}
			fmt.Fprintln(&out)
		}
	case "visible":
		fmt.Fprintln(&out, names(catalog.Visible(s.metas())))
	case "replaced":
		for _, list := range Replaced(scriptNow, s.stored, s.cfg) {
			for _, r := range list {
				fmt.Fprintf(&out, "remove %s, its spans are in %s\n", r.ID, r.By)
			}
		}
	case "expired":
		for _, m := range Expired(scriptNow, s.metas(), s.cfg) {
			fmt.Fprintf(&out, "%s, removable: %v\n", m.ID, Removable(scriptNow, m, s.cfg))
		}
	default:
		t.Fatalf("unknown command %q", args[0])
	}
	return out.String()
}

func configOf(t *testing.T, args []string) (c Config) {
	for _, a := range args {
		key, value, _ := strings.Cut(a, "=")
		switch key {
		case "retention":
			c.Retention = duration(t, value)
		case "delay":
			c.Delay = duration(t, value)
		case "small":
			c.SettleSmall = duration(t, value)
		case "inputs":
			c.MaxInputs = number(t, value)
		case "spans":
			c.MaxSpans = int64(number(t, value))
		default:
			t.Fatalf("config %s", a)
		}
	}
	return c
}

func scriptBlock(t *testing.T, name string, args []string) catalog.StoredBlock {
	m := &block.Meta{Tenant: "t", ID: name, Spans: 1000, Created: scriptNow.Add(-time.Hour)}
	var length time.Duration
	var written time.Time
	for _, a := range args {
		key, value, _ := strings.Cut(a, "=")
		switch key {
		case "end":
			m.End = scriptNow.Add(-duration(t, value))
		case "length":
			length = duration(t, value)
		case "created":
			m.Created = scriptNow.Add(-duration(t, value))
		case "written":
			written = scriptNow.Add(-duration(t, value))
		case "level":
			m.Level = number(t, value)
		case "spans":
			m.Spans = int64(number(t, value))
		case "replaces":
			m.Replaces = strings.Split(value, ",")
		default:
			t.Fatalf("block %s: %s", name, a)
		}
	}
	m.DataBytes, m.Start = 40*m.Spans, m.End.Add(-length)
	if written.IsZero() {
		written = m.Created
	}
	return catalog.StoredBlock{Meta: m, Modified: written}
}

func duration(t *testing.T, s string) time.Duration {
	d, err := time.ParseDuration(s)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func number(t *testing.T, s string) int {
	n, err := strconv.Atoi(s)
	if err != nil {
		t.Fatal(err)
	}
	return n
}
