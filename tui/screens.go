package tui

import (
	"slices"
	"strconv"

	"github.com/ringctl/ringctl/tui/screen"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// pane is one screen.
type pane interface {
	Show(*viewmodel.Scene, *viewmodel.Feed)
	HandleKey(key string) (screen.Action, bool)
	Click(x, y int) bool
	View(c widget.Canvas, env screen.Env)
	Hints() []screen.Hint
	SetFilter(viewmodel.Filter)
	Filter() viewmodel.Filter
}

// tabs are the numbered screens, in order.
var tabs = [...]struct{ name, title string }{
	{"overview", "Overview"},
	{"ring", "Ring"},
	{"partitions", "Partitions"},
	{"views", "Views"},
	{"doctor", "Doctor"},
	{"events", "Events"},
	{"whatif", "What-if"},
	{"traces", "Traces"},
	{"tenants", "Tenants"}, // the last one, because it is left out without a source of load
}

// screens holds all screens and the path of the user through them.
type screens struct {
	overview   screen.Overview
	ring       screen.Ring
	partitions screen.Partitions
	views      screen.Views
	doctor     screen.Doctor
	events     screen.Events
	whatif     screen.WhatIf
	detail     screen.Detail
	log        screen.Log
	traces     screen.Traces
	waterfall  screen.Waterfall
	owners     screen.Owners
	tenants    screen.Tenants
	queries    screen.Queries

	services, operations screen.Services
	differences          screen.Differences
	origins              screen.Origins

	hasLoad  bool
	current  string
	back     []string
	scene    *viewmodel.Scene
	revision int // of the event feed that is shown
}

func (s *screens) panes() map[string]pane {
	return map[string]pane{
		"overview": &s.overview, "ring": &s.ring, "partitions": &s.partitions, "views": &s.views,
		"doctor": &s.doctor, "events": &s.events, "whatif": &s.whatif, "instance": &s.detail, "partition": &s.detail, "log": &s.log,
		"traces": &s.traces, "trace": &s.waterfall, "owners": &s.owners, "tenants": &s.tenants, "queries": &s.queries,
		"services": &s.services, "operations": &s.operations, "differences": &s.differences, "origins": &s.origins,
	}
}

func (s *screens) pane() pane { return s.panes()[s.current] }

// showsRings is false for the screens of traces and queries, which do not depend on the rings.
func (s *screens) showsRings() bool {
	return s.tab() != "traces" && s.current != "trace" && s.current != "queries"
}

// tab returns the name of the current tab, or that of a screen without one.
func (s *screens) tab() string {
	if slices.Contains([]string{"services", "operations", "differences", "origins"}, s.current) {
		return "traces"
	}
	return s.current
}

// enterTab shows a tab. That of the traces begins with the services, and from their screens on it shows the search.
func (s *screens) enterTab(index int) {
	name := tabs[index].name
	if name == "tenants" {
		s.tenants.SetInstance("", "")
	}
	if name == "traces" && s.traces.Explores && (s.tab() != name || s.current == name) {
		name = "services"
	}
	s.enter(name)
}

// show passes a scene and the event feed to all screens, if they have changed.
func (s *screens) show(scene *viewmodel.Scene, feed *viewmodel.Feed) {
	if scene == nil || scene == s.scene && feed.Revision == s.revision {
		return
	}
	s.scene, s.revision = scene, feed.Revision
	for name, p := range s.panes() {
		if name != "partition" { // the same pane as "instance"
			p.Show(scene, feed)
		}
	}
}

// enter shows a screen and remembers the previous one.
func (s *screens) enter(name string) {
	if name == s.current {
		return
	}
	s.back = append(s.back, s.current)
	if len(s.back) > 32 {
		s.back = s.back[1:]
	}
	s.current = name
}

// leave returns to the previous screen.
func (s *screens) leave() {
	if n := len(s.back); n > 0 {
		s.current, s.back = s.back[n-1], s.back[:n-1]
		return
	}
	s.current = "overview"
}

// cycle shows the next or previous tab.
func (s *screens) cycle(by int) {
	for i, t := range tabs {
		if t.name == s.tab() {
			s.enterTab((i + by + s.tabCount()) % s.tabCount())
			return
		}
	}
	s.leave()
}

// open shows a ring, or the instance or partition with the id.
func (s *screens) open(a screen.Open) {
	key := s.ringKey(a.Ring)
	if a.Screen == "ring" {
		a.Screen = s.screenOf(key, a.ID)
	}
	switch a.Screen {
	case "ring":
		s.ring.SetRing(key)
	case "partitions":
		s.partitions.SetRing(key)
	case "instance", "partition":
		s.detail.SetSubject(key, a.ID, a.Screen == "partition")
	}
	s.enter(a.Screen)
}

// screenOf returns the screen for an instance or partition if it exists, or else for
// its ring.
func (s *screens) screenOf(key, id string) string {
	if s.hasPartitionRing(key) {
		if _, err := strconv.Atoi(id); err == nil {
			return "partition"
		}
		return "partitions"
	}
	if s.scene != nil {
		if r, ok := s.scene.Snap.Ring(key); ok {
			if _, ok := r.Instance(id); ok {
				return "instance"
			}
		}
	}
	return "ring"
}

// ringKey returns the key of a ring by its name or key.
func (s *screens) ringKey(name string) string {
	if s.scene != nil {
		if r, ok := s.scene.Snap.Ring(name); ok {
			return r.Key
		}
		if r, ok := s.scene.Snap.PartitionRing(name); ok {
			return r.Key
		}
	}
	return name
}

func (s *screens) hasPartitionRing(name string) bool {
	if s.scene == nil {
		return false
	}
	_, ok := s.scene.Snap.PartitionRing(name)
	return ok
}
