package doctor_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/ringctl/ringctl/client/doctor"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/judge/load"
	"github.com/ringctl/ringctl/internal/judge/load/loadtest"
	"github.com/ringctl/ringctl/internal/testing/script"
)

// TestLoad runs testdata/load.txt, whose first lines describe the commands.
func TestLoad(t *testing.T) {
	script.RunInside(t, "testdata/load.txt", func(t *testing.T, play func(func([]string) string)) {
		synctest.Test(t, func(t *testing.T) { play((&loadScript{t: t}).run) })
	})
}

type loadScript struct {
	*loadtest.Cluster
	t *testing.T
}

// numbers splits a word such as "a,rate=5" into its name and its values.
func numbers(word string) (name string, values map[string]int) {
	parts, values := strings.Split(word, ","), map[string]int{}
	for _, part := range parts[1:] {
		key, text, _ := strings.Cut(part, "=")
		values[key], _ = strconv.Atoi(text)
	}
	return parts[0], values
}

func (s *loadScript) run(args []string) string {
	switch words := args[1:]; args[0] {
	case "ring":
		s.Cluster = loadtest.New(1)
		fallthrough
	case "add":
		for _, word := range words {
			zone, v := numbers(word)
			s.Add(v["n"], v["tokens"], strings.Trim(zone, "-"))
		}
	case "tenants":
		s.Tenants = nil
		for _, word := range words {
			id, v := numbers(word)
			s.Tenants = append(s.Tenants, loadtest.Tenant{ID: id, Rate: v["rate"], Hot: v["hot"], Refused: v["refused"],
				Shard: v["shard"], Live: v["live"]})
		}
	case "busy":
		s.Busy = words
	case "silent":
		s.Silent = words
	case "old":
		s.Old = words
	case "sticky":
		s.Sticky = true
	case "status":
		return model.HeadlineOf(s.Snapshot()).String()
	case "can-stop":
		return s.canStop(words)
	case "doctor":
		return s.diagnose()
	default:
		s.t.Fatalf("unknown command %s", args[0])
	}
	return ""
}

func (s *loadScript) canStop(ids []string) string {
	view := s.Snapshot()
	if objection := view.Objection("ingester", ids...); objection != "" {
		return "refused: " + objection
	}
	r, err := s.Meter().Read(s.t.Context(), view)
	if err != nil {
		return err.Error()
	}
	return "allowed\n" + strings.Join(r.Predict(model.WhatIf{Ring: "ingester", Lose: ids}).Warnings, "\n")
}

func (s *loadScript) diagnose() string {
	view := s.Snapshot()
	r, err := s.Meter().Diagnose(s.t.Context(), view, load.DefaultWindow)
	if err != nil {
		return err.Error()
	}
	out := "rates:"
	for _, m := range r.Ring("ingester").Instances {
		out += " " + load.Cell(m.Rate, "")
	}
	for _, f := range doctor.Diagnose([]*model.Snapshot{view}, doctor.Options{Load: r}) {
		if doctor.NeedsLoad(f.Rule) || f.Rule == "shard-below-factor" {
			out += fmt.Sprintf("\n%s %s %s: %s\n  %s", f.Severity, f.Rule, f.Subject, f.Cause,
				strings.Join(append(f.Evidence, f.Action), "\n  "))
		}
	}
	return out
}
