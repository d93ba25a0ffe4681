package screen

import (
	"slices"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/tui/viewmodel"
)

// Partitions shows where each partition of a ring is in its life, and the selected one in detail.
type Partitions struct {
	table
	ordering
	key   string
	marks map[int32]bool
	feed  *viewmodel.Feed
	// all are the partitions, and the removed ones that still have owners.
	all []model.Partition
}

// Show sets the data to draw.
func (p *Partitions) Show(s *viewmodel.Scene, feed *viewmodel.Feed) {
	p.scene, p.feed = s, feed
	if p.ring() == nil && s != nil && len(s.Snap.PartitionRings) > 0 {
		p.key = s.Snap.PartitionRings[0].Key
	}
	p.collect()
}

// SetRing selects the partition ring by key.
func (p *Partitions) SetRing(key string) {
	if key != p.key {
		p.key, p.marks = key, nil
		p.list.To(0)
	}
	p.collect()
}

// Key returns the key of the selected partition ring.
func (p *Partitions) Key() string { return p.key }

// SetFilter filters the partitions.
func (p *Partitions) SetFilter(f viewmodel.Filter) { p.filter = f; p.collect() }

func (p *Partitions) ring() *model.PartitionRing { return findPartitionRing(p.scene, p.key) }

func findPartitionRing(s *viewmodel.Scene, key string) *model.PartitionRing {
	if s == nil {
		return nil
	}
	for i := range s.Snap.PartitionRings {
		if s.Snap.PartitionRings[i].Key == key {
			return &s.Snap.PartitionRings[i]
		}
	}
	return nil
}

func (p *Partitions) collect() {
	p.all = nil
	if ring := p.ring(); ring != nil {
		p.all = client.WithRemoved(ring)
	}
	by := p.sortFields().sortedBy(&p.ordering)
	p.update(len(p.all), func(i int) string { return partitionID(&p.all[i]) },
		func(i int) bool { return p.matches(&p.all[i]) },
		func(a, b int) int { return p.apply(by.compare(&p.all[a], &p.all[b])) })
}

// sortFields returns the columns without those of the zones, by which the table cannot be sorted.
func (p *Partitions) sortFields() fields[*model.Partition] {
	return p.partitionFields(&model.PartitionRing{}, time.Time{}, 0)
}

func (p *Partitions) matches(part *model.Partition) bool {
	if p.filter.Empty() {
		return true
	}
	fields := []viewmodel.Field{{Name: "id", Value: strconv.Itoa(int(part.ID))}, {Name: "state", Value: stateName(part)},
		{Value: part.Problem}}
	if part.Locked {
		fields = append(fields, viewmodel.Field{Name: "state", Value: "locked"})
	}
	for i := range part.Owners {
		o := &part.Owners[i]
		fields = append(fields, viewmodel.Field{Name: "owner", Value: o.ID}, viewmodel.Field{Name: "zone", Value: o.Zone},
			viewmodel.Field{Name: "health", Value: string(o.Health)})
	}
	return p.filter.Match(fields...)
}

// markedOr returns the marked partitions, or the given one if there are none.
func (p *Partitions) markedOr(id int32) []string {
	var out []string
	for _, part := range p.ring().Partitions {
		if p.marks[part.ID] {
			out = append(out, strconv.Itoa(int(part.ID)))
		}
	}
	if out == nil {
		return []string{strconv.Itoa(int(id))}
	}
	return out
}

// HandleKey moves, sorts, marks and proposes changes.
func (p *Partitions) HandleKey(key string) (Action, bool) {
	switch {
	case p.list.HandleKey(key):
	case key == "e" || key == "E":
		return p.nextProblem(key == "e", func(i int) bool {
			return p.all[i].Verdict != model.OK || p.all[i].State != "ACTIVE"
		}), true
	case p.handleKey(key, len(p.sortFields().sortable())):
		p.collect()
	case key == "n" || key == "N":
		if p.scene != nil && len(p.scene.Snap.PartitionRings) > 0 {
			var keys []string
			for i := range p.scene.Snap.PartitionRings {
				keys = append(keys, p.scene.Snap.PartitionRings[i].Key)
			}
			p.SetRing(neighbor(keys, p.key, key == "n"))
		}
	default:
		i := p.selected()
		if i < 0 {
			return nil, false
		}
		return p.partitionKey(key, &p.all[i])
	}
	return nil, true
}

func (p *Partitions) partitionKey(key string, part *model.Partition) (Action, bool) {
	if a := partitionChange(key, p.ring(), part, p.markedOr(part.ID)); a != nil {
		return a, true
	}
	id := strconv.Itoa(int(part.ID))
	switch key {
	case "space", " ":
		toggle(&p.marks, part.ID)
		p.list.Move(1)
		return nil, true
	case "enter":
		return Open{Screen: "partition", Ring: p.key, ID: id}, true
	case "y":
		return Copy{What: "partition " + id, Text: jsonText(part)}, true
	}
	return nil, false
}

// Hints returns the keys of this screen.
func (p *Partitions) Hints() []Hint {
	var changes []Hint
	if i := p.selected(); i >= 0 {
		changes = partitionHints(p.scene.Snap, p.ring(), &p.all[i])
	}
	return slices.Concat([]Hint{{"enter", "details"}}, changes,
		[]Hint{{"e", "next problem"}, {"n", "next ring"}, {"space", "mark"}, {"s", "sort"}})
}
