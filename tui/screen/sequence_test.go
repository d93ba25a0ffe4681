package screen

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/testing/testsize"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// pane contains the methods that all screens have.
type pane interface {
	Show(*viewmodel.Scene, *viewmodel.Feed)
	HandleKey(key string) (Action, bool)
	View(c widget.Canvas, env Env)
}

// TestScreensShowTheLatestSnapshot shows random sequences of snapshots to every screen: rings grow, shrink, and appear
// and disappear, while random keys are pressed at random sizes. No screen may panic. Each must look like one that
// is new and knows the latest snapshot only.
func TestScreensShowTheLatestSnapshot(t *testing.T) {
	for seed := range testsize.Pick[uint64](3, 100) {
		c := &sequence{Rand: rand.New(rand.NewPCG(seed, 3)), now: time.Unix(1_700_000_000, 0), pairs: map[string]wire.Pair{}}
		for step := range 12 {
			c.next()
			for name, p := range c.panes() {
				p.Show(c.scene, &c.feed)
				w, h := 60+c.IntN(160), 16+c.IntN(45)
				for range c.IntN(6) {
					c.press(p)
					got, want := c.draw(p, w, h), c.draw(c.renewed(p), w, h)
					for y := range got {
						if got[y] != want[y] {
							t.Fatalf("seed %d step %d: %s shows an earlier snapshot in line %d\ngot  %q\nwant %q", seed, step, name, y, got[y], want[y])
						}
					}
				}
			}
		}
	}
}

// sequence is a cluster that changes at random, and the screens that show it.
type sequence struct {
	*rand.Rand
	now      time.Time
	pairs    map[string]wire.Pair // latest value by key
	scene    *viewmodel.Scene
	timeline model.Timeline
	feed     viewmodel.Feed

	overview   Overview
	ring       Ring
	partitions Partitions
	views      Views
	doctor     Doctor
	events     Events
	whatif     WhatIf
	detail     Detail
}

func (c *sequence) panes() map[string]pane {
	return map[string]pane{"overview": &c.overview, "ring": &c.ring, "partitions": &c.partitions, "views": &c.views,
		"doctor": &c.doctor, "events": &c.events, "whatif": &c.whatif, "detail": &c.detail}
}

// renewed returns a new screen with the choices that the user made on p.
func (c *sequence) renewed(p pane) pane {
	// The scene has the same zone colors, but no drawing of an earlier snapshot.
	scene := viewmodel.Build(c.scene.Snap, viewmodel.Build(&model.Snapshot{}, c.scene))
	list := func(t *table) table { return table{filter: t.filter, list: t.list} }
	var fresh pane
	var to, from *table
	switch p := p.(type) {
	case *Overview:
		n := &Overview{table: list(&p.table), moved: p.moved}
		fresh, to, from = n, &n.table, &p.table
	case *Ring:
		n := &Ring{table: list(&p.table), ordering: p.ordering, key: p.key, marks: p.marks, onMap: p.onMap, byToken: p.byToken, slot: p.slot}
		fresh, to, from = n, &n.table, &p.table
	case *Partitions:
		n := &Partitions{table: list(&p.table), ordering: p.ordering, key: p.key, marks: p.marks}
		fresh, to, from = n, &n.table, &p.table
	case *Views:
		n := &Views{list(&p.table)}
		fresh, to, from = n, &n.table, &p.table
	case *Doctor:
		n := &Doctor{list(&p.table)}
		fresh, to, from = n, &n.table, &p.table
	case *Events:
		n := &Events{table: list(&p.table), detached: p.detached}
		fresh, to, from = n, &n.table, &p.table
	case *WhatIf:
		n := &WhatIf{table: list(&p.table), key: p.key, stopped: maps.Clone(p.stopped)}
		fresh, to, from = n, &n.table, &p.table
	case *Detail:
		n := &Detail{key: p.key, id: p.id, isPartition: p.isPartition, top: p.top}
		n.Show(scene, &c.feed)
		return n
	}
	fresh.Show(scene, &c.feed)
	to.list = from.list
	return fresh
}

func (c *sequence) draw(p pane, w, h int) []string {
	canvas := widget.NewCanvas(w, h, widget.Dark())
	p.View(canvas, Env{Now: c.now})
	return strings.Split(canvas.String(), "\n")
}

// press presses a random key and carries out what the screen asks for.
func (c *sequence) press(p pane) {
	keys := strings.Fields("j k g G ctrl+d ctrl+u s S n N left right { } e m o space a u i enter y D I A X F")
	action, _ := p.HandleKey(keys[c.IntN(len(keys))])
	switch a := action.(type) {
	case Open:
		if a.ID != "" {
			c.detail.SetSubject(a.Ring, a.ID, a.Screen == "partition")
		}
	case Simulate:
		c.whatif.SetRing(a.Ring, a.IDs)
	}
}

// next changes the cluster.
func (c *sequence) next() {
	c.now = c.now.Add(time.Duration(c.IntN(60)) * time.Second)
	views := []*model.Snapshot{c.snapshot("node-0")}
	if c.IntN(3) == 0 {
		views = append(views, c.snapshot("node-1"))
	}
	c.scene = viewmodel.Build(views[0], c.scene)
	c.feed.Add(c.timeline.Add(views[0]))
	if c.IntN(2) == 0 {
		var findings []viewmodel.Finding
		for i := range c.IntN(4) {
			findings = append(findings, viewmodel.Finding{Rule: "rule", Severity: model.Warning, Ring: "ring", Subject: fmt.Sprint(i), Cause: "cause"})
		}
		c.scene = c.scene.WithPoll(viewmodel.NewPoll(c.now, views, findings))
	}
}

// snapshot returns a random view, in which every ring can be missing.
func (c *sequence) snapshot(from string) *model.Snapshot {
	v := &gossip.View{At: c.now, From: from}
	zones := 1 + c.IntN(6)
	for _, key := range []string{"collectors/ring", "collectors/live-store", "collectors/distributor"} {
		if c.IntN(3) == 0 {
			tokens := c.IntN(12) * (len(key) % 2) // none for distributors
			c.pairs[key] = wire.Pair{Key: key, Codec: ring.Codec, Value: ring.EncodeValue(c.instances(zones, tokens))}
		}
	}
	if key := "collectors/livestore-partitions"; c.IntN(3) == 0 {
		c.pairs[key] = wire.Pair{Key: key, Codec: partition.Codec, Value: partition.EncodeValue(c.owned())}
	}
	for _, key := range slices.Sorted(maps.Keys(c.pairs)) {
		if c.IntN(9) > 0 {
			v.Pairs = append(v.Pairs, c.pairs[key])
		}
	}
	for i := range c.IntN(5) {
		v.Nodes = append(v.Nodes, wire.Node{Name: fmt.Sprintf("node-%d", i), Addr: fmt.Sprintf("10.0.0.%d:7946", i)})
	}
	return model.Build(v, model.Options{Now: c.now, Mode: model.Observe, ReplicationFactor: 1 + c.IntN(4), Previous: c.before()})
}

func (c *sequence) before() *model.Snapshot {
	if c.scene == nil {
		return nil
	}
	return c.scene.Snap
}

func (c *sequence) instances(zones, tokens int) *ring.Desc {
	d := ring.NewDesc()
	for i := range 14 {
		if c.IntN(2) == 0 {
			continue
		}
		in := ring.Instance{ID: fmt.Sprintf("instance-%d", i), Zone: fmt.Sprintf("zone-%d", i%zones), State: ring.State(max(c.IntN(8)-3, 0)),
			Timestamp: c.now.Add(-time.Duration(c.IntN(3)) * 4 * time.Minute).Unix()}
		for range tokens {
			in.Tokens = append(in.Tokens, c.Uint32())
		}
		slices.Sort(in.Tokens)
		d.Instances[in.ID] = in
	}
	return d
}

func (c *sequence) owned() *partition.Desc {
	d := &partition.Desc{Partitions: map[int32]partition.Partition{}, Owners: map[string]partition.Owner{}}
	for id := range int32(c.IntN(8)) {
		d.Partitions[id] = partition.Partition{ID: id, State: partition.State(1 + c.IntN(3)), StateTimestamp: c.now.Unix() - 100, Tokens: []uint32{c.Uint32()}}
	}
	for i := range 14 {
		d.Owners[fmt.Sprintf("instance-%d", i)] = partition.Owner{OwnedPartition: int32(c.IntN(8)), State: partition.OwnerActive, UpdatedTimestamp: c.now.Unix() - 50}
	}
	return d
}
