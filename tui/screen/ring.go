package screen

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/tui/viewmodel"
)

// Ring shows the instances of one ring as a table, and the ring as a drawing.
type Ring struct {
	table
	ordering
	key   string
	marks map[string]bool
	feed  *viewmodel.Feed
	// onMap is true if the drawing has the focus. In token order, keys then move its pointer, whose position is slot.
	onMap, byToken bool
	slot           int
}

// Show sets the data to draw.
func (r *Ring) Show(s *viewmodel.Scene, feed *viewmodel.Feed) {
	r.scene, r.feed = s, feed
	if r.ring() == nil && s != nil && len(s.Snap.Rings) > 0 {
		r.key = mainRing(s)
	}
	r.collect()
}

// mainRing returns the key of the ring that stores the most data.
func mainRing(s *viewmodel.Scene) string {
	return slices.MaxFunc(s.Snap.Rings, func(a, b model.Ring) int {
		return cmp.Or(weight(s, &a)-weight(s, &b), strings.Compare(b.Key, a.Key))
	}).Key
}

// partitionsWeight is the weight of partition rings.
const partitionsWeight = 2 << 20

// weight orders rings by importance: first those that store data, then those that
// distribute work, then those that only list instances.
func weight(s *viewmodel.Scene, r *model.Ring) int {
	switch {
	case r.Unused:
		return 0
	case r.Write != nil && r.ReplicationFactor > 1:
		return 2*partitionsWeight + len(r.Instances)
	case r.Tokens > 0 && product.Named(r.Product).Ring(r.Key).TakesWrites:
		return partitionsWeight + 1 + len(r.Instances)
	case ownedPartitions(s, r.Key) != nil:
		return partitionsWeight - 1
	case r.Tokens > 0:
		return partitionsWeight/2 + len(r.Instances)
	default:
		return 1 + len(r.Instances)
	}
}

// SetRing selects the ring by key.
func (r *Ring) SetRing(key string) {
	if key != r.key {
		r.key, r.marks, r.slot = key, nil, 0
		r.list.To(0)
	}
	r.collect()
}

// Key returns the key of the selected ring.
func (r *Ring) Key() string { return r.key }

// SetFilter filters the instances.
func (r *Ring) SetFilter(f viewmodel.Filter) { r.filter = f; r.collect() }

func (r *Ring) ring() *model.Ring {
	ring, _ := findRing(r.scene, r.key)
	return ring
}

// findRing returns the ring with this key and its drawing; both can be nil.
func findRing(s *viewmodel.Scene, key string) (*model.Ring, *viewmodel.Map) {
	if s == nil {
		return nil, nil
	}
	for i := range s.Snap.Rings {
		if s.Snap.Rings[i].Key == key {
			return &s.Snap.Rings[i], s.Maps[i]
		}
	}
	return nil, nil
}

// ringKeys returns the keys of the rings that are in use, or of all rings if none is.
func ringKeys(s *viewmodel.Scene) []string {
	var used, all []string
	for i := range s.Snap.Rings {
		r := &s.Snap.Rings[i]
		all = append(all, r.Key)
		if !r.Unused {
			used = append(used, r.Key)
		}
	}
	return ternary(len(used) > 0, used, all)
}

func (r *Ring) collect() {
	ring := cmp.Or(r.ring(), &model.Ring{})
	by := r.instanceFields(ring, time.Time{}, false).sortedBy(&r.ordering)
	r.updateInstances(ring.Instances, func(a, b int) int {
		return r.apply(by.compare(&ring.Instances[a], &ring.Instances[b]))
	})
}

// orders returns the number of ways to sort.
func (r *Ring) orders() int {
	return len(r.instanceFields(cmp.Or(r.ring(), &model.Ring{}), time.Time{}, false).sortable())
}

// updateInstances is update for a list of instances.
func (t *table) updateInstances(all []model.Instance, compare func(a, b int) int) {
	t.update(len(all), func(i int) string { return all[i].ID }, func(i int) bool {
		in := &all[i]
		return t.filter.Match(viewmodel.Field{Name: "id", Value: in.ID}, viewmodel.Field{Name: "zone", Value: in.Zone},
			viewmodel.Field{Name: "state", Value: in.State}, viewmodel.Field{Name: "health", Value: string(in.Health)},
			viewmodel.Field{Name: "addr", Value: in.Addr})
	}, compare)
}

// markedOr returns the marked instances, or the given one if there are none.
func (r *Ring) markedOr(id string) []string {
	var ids []string
	for _, in := range r.ring().Instances {
		if r.marks[in.ID] {
			ids = append(ids, in.ID)
		}
	}
	if ids == nil {
		return []string{id}
	}
	return ids
}

// HandleKey moves, sorts, marks and proposes changes.
func (r *Ring) HandleKey(key string) (Action, bool) {
	if r.onMap && r.byToken && r.turn(key) {
		return nil, true
	}
	defer r.pointAtSelected()
	switch {
	case r.list.HandleKey(key):
	case key == "e" || key == "E":
		return r.nextProblem(key == "e", func(i int) bool {
			in := &r.ring().Instances[i]
			return in.Health != model.Healthy || in.State != "ACTIVE"
		}), true
	case r.handleKey(key, r.orders()):
		r.collect()
	case key == "m", key == "esc" && r.onMap:
		r.onMap = !r.onMap
	case key == "o":
		r.byToken = !r.byToken
		r.onMap = r.byToken
	case key == "n" || key == "N":
		if r.scene != nil && len(r.scene.Snap.Rings) > 0 {
			r.SetRing(neighbor(ringKeys(r.scene), r.key, key == "n"))
		}
	default:
		i := r.selected()
		if i < 0 {
			return nil, false
		}
		a, done := r.instanceKey(key, &r.ring().Instances[i])
		if done && a == nil { // marked: continue with the next one
			r.list.Move(1)
		}
		return a, done
	}
	return nil, true
}

// instanceKey handles the keys that apply to an instance.
func (r *Ring) instanceKey(key string, in *model.Instance) (Action, bool) {
	switch key {
	case "space", " ":
		toggle(&r.marks, in.ID)
		return nil, true
	case "a":
		r.toggleZone(in.Zone)
		return Notify{Text: count(len(r.marks), "instance") + " marked"}, true
	case "enter":
		return Open{Screen: "instance", Ring: r.key, ID: in.ID}, true
	case "y":
		return Copy{What: in.ID, Text: jsonText(in)}, true
	case "i":
		return Simulate{Ring: r.key, IDs: r.markedOr(in.ID)}, true
	case "u":
		return tenantsOf(r.scene, r.key, in), true
	case "l":
		return logOf(in), true
	}
	a := instanceChange(key, r.key, in.ID, r.markedOr(in.ID))
	return a, a != nil
}

// toggleZone marks the instances of a zone, or removes their marks if all have one.
func (r *Ring) toggleZone(zone string) {
	all := r.ring().Instances
	mark := slices.ContainsFunc(all, func(in model.Instance) bool { return in.Zone == zone && !r.marks[in.ID] })
	for _, in := range all {
		if in.Zone == zone && r.marks[in.ID] != mark {
			toggle(&r.marks, in.ID)
		}
	}
}

// Chosen returns the instances that a key applies to: the marked ones, or else the selected one.
func (r *Ring) Chosen() []string {
	if r.selected() < 0 {
		return nil
	}
	return r.markedOr(r.ring().Instances[r.selected()].ID)
}

// turn moves the pointer of the drawing in token order, and reports whether the key does that. The cursor of the table
// follows the pointer, so that a change always applies to the highlighted row.
func (r *Ring) turn(key string) bool {
	ring, m := findRing(r.scene, r.key)
	if m == nil {
		return false
	}
	switch key {
	case "right":
		r.slot = (r.slot + 1) % viewmodel.Slots
	case "left":
		r.slot = (r.slot + viewmodel.Slots - 1) % viewmodel.Slots
	case "}", "shift+right":
		r.slot = m.Next(r.slot, 1)
	case "{", "shift+left":
		r.slot = m.Next(r.slot, -1)
	case "e", "E":
		r.slot = m.NextWeak(r.slot, key == "e")
	default:
		return false
	}
	r.Select(ring.Instances[m.Explain(r.slot).Owner].ID)
	return true
}

// pointAtSelected turns the pointer to the next arc of the selected instance, if the drawing has one.
func (r *Ring) pointAtSelected() {
	if _, m := findRing(r.scene, r.key); m != nil && r.byToken && r.selected() >= 0 {
		r.slot = m.NextOf(r.slot, r.selected())
	}
}

// Hints returns the keys of this screen.
func (r *Ring) Hints() []Hint {
	if r.onMap && r.byToken {
		return slices.Concat([]Hint{{"left right", "turn"}, {"{ }", "previous, next owner"}, {"e", "next weak arc"},
			{"o", "by owners"}, {"m", "table"}, {"enter", "details"}}, forgetHints)
	}
	hints := slices.Concat([]Hint{{"enter", "details"}}, forgetHints, []Hint{{"m", ternary(r.onMap, "table", "drawing")},
		{"o", ternary(r.byToken, "by owners", "tokens")}, {"i", "what if"}, {"n", "next ring"}, {"e", "next problem"},
		{"space", "mark"}, {"a", "mark zone"}, {"s", "sort"}})
	if ring := r.ring(); ring != nil && ring.Name == "ingester" {
		hints = slices.Insert(slices.Insert(hints, 7, jobHints[1:]...), 3, jobHints[0])
	}
	if r.scene != nil && r.scene.Load.Ring(r.key) != nil {
		hints = slices.Insert(hints, 1, Hint{"u", "tenants"})
	}
	if r.hasPods() {
		hints = slices.Insert(hints, 1, Hint{"l", "log"})
	}
	return hints
}

// hasPods reports whether the pods of the instances are known.
func (r *Ring) hasPods() bool {
	ring := r.ring()
	return ring != nil && slices.ContainsFunc(ring.Instances, func(in model.Instance) bool { return in.Pod != nil })
}
