package screen

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/tui/viewmodel"
)

// Overview shows the vital signs, the rings with their verdicts, and the processes.
type Overview struct {
	table
	processes processList
	rings     []ringRow
	feed      *viewmodel.Feed
	moved     bool // whether the user has moved the cursor; before, it stays on the worst ring
}

// ringRow is an instance ring, a partition ring, a component without a ring, or another key.
type ringRow struct {
	key, name, product string
	verdict            model.Verdict
	problem            string
	ring               *model.Ring
	partitions         *model.PartitionRing
	component          *model.Component
	opaque             *model.Opaque
	// isRepeated is true if problem only refers to another ring, which names the same processes.
	isRepeated bool
}

// Show sets the data to draw.
func (o *Overview) Show(s *viewmodel.Scene, f *viewmodel.Feed) {
	o.scene, o.feed = s, f
	o.processes.show(s)
	o.rings = o.rings[:0]
	if s == nil {
		o.collect()
		return
	}
	for i := range s.Snap.Rings {
		r := &s.Snap.Rings[i]
		row := ringRow{key: r.Key, name: r.Name, product: r.Product, verdict: r.Verdict, problem: r.Problem, ring: r}
		if other := s.Repeated[r.Key]; other != "" {
			row.problem = "see " + other
			row.isRepeated = true
		}
		o.rings = append(o.rings, row)
	}
	for i := range s.Snap.PartitionRings {
		r := &s.Snap.PartitionRings[i]
		o.rings = append(o.rings, ringRow{key: r.Key, name: r.Name, product: r.Product, verdict: r.Verdict, problem: r.Problem, partitions: r})
	}
	for i := range s.Snap.Components {
		if c := &s.Snap.Components[i]; !c.Unseen || len(c.Processes) > 0 {
			o.rings = append(o.rings, ringRow{key: c.Name, name: c.Name, verdict: c.Verdict, problem: c.Problem, component: c})
		}
	}
	for i := range s.Snap.Opaque {
		k := &s.Snap.Opaque[i]
		o.rings = append(o.rings, ringRow{key: k.Key, name: k.Key, verdict: model.Unknown, problem: opaqueText(k), opaque: k})
	}
	o.collect()
}

// SetFilter filters the rings and the processes.
func (o *Overview) SetFilter(f viewmodel.Filter) {
	o.filter = f
	o.collect()
	o.processes.filter = f
	o.processes.isStale = true
}

func (o *Overview) collect() {
	o.update(len(o.rings), func(i int) string { return o.rings[i].key }, func(i int) bool {
		r := &o.rings[i]
		if o.filter.Empty() { // a filter also finds the rings that no tenant uses
			return !r.isUnused() || r.verdict != model.OK
		}
		return o.filter.Match(viewmodel.Field{Name: "ring", Value: r.name}, viewmodel.Field{Name: "id", Value: r.key},
			viewmodel.Field{Name: "state", Value: string(r.verdict)}, viewmodel.Field{Value: r.problem}, viewmodel.Field{Value: r.product})
	}, func(a, b int) int {
		return cmp.Or(o.rings[b].verdict.Rank()-o.rings[a].verdict.Rank(),
			o.rings[b].weight(o.scene)-o.rings[a].weight(o.scene))
	})
	if !o.moved {
		o.list.To(0)
	}
}

func (r *ringRow) isUnused() bool {
	return (r.ring != nil && r.ring.Unused) || (r.partitions != nil && r.partitions.Unused)
}

// weight sorts partition rings next to the rings that store data.
func (r *ringRow) weight(s *viewmodel.Scene) int {
	switch {
	case r.isUnused():
		return 0
	case r.ring != nil:
		return weight(s, r.ring)
	case r.partitions != nil:
		return partitionsWeight
	}
	return -1
}

func opaqueText(k *model.Opaque) string {
	if k.Error != "" {
		return "cannot be decoded: " + k.Error
	}
	return "not a ring (codec " + k.Codec + ")"
}

func (o *Overview) selectedRing() *ringRow {
	if i := o.selected(); i >= 0 {
		return &o.rings[i]
	}
	return nil
}

// Click selects the ring or the process at a position on the screen.
func (o *Overview) Click(x, y int) bool {
	switch {
	case o.list.Click(x, y):
		o.moved = true
		o.processes.isFocused = false
	case o.processes.Click(x, y):
		o.processes.isFocused = true
	default:
		return false
	}
	return true
}

// HandleKey moves the cursor, switches between the two tables, and opens rings and processes.
func (o *Overview) HandleKey(key string) (Action, bool) {
	o.processes.refresh()
	leavesProcesses := key == "esc" && o.processes.isFocused && o.filter.Empty()
	if key == "v" || leavesProcesses {
		o.processes.isFocused = !o.processes.isFocused
		o.processes.list.To(0)
		return nil, true
	}
	if o.processes.isFocused {
		return o.processes.handleListKey(key)
	}
	if o.list.HandleKey(key) {
		o.moved = true
		return nil, true
	}
	r := o.selectedRing()
	if r == nil {
		return nil, false
	}
	switch key {
	case "enter":
		return r.open(), true
	case "y":
		return Copy{What: "ring " + r.name, Text: jsonText(r.value())}, true
	}
	return nil, false
}

func (r *ringRow) open() Action {
	if r.opaque != nil || r.component != nil {
		return Notify{Text: r.key + " is not a ring"}
	}
	return Open{Screen: "ring", Ring: r.key}
}

func (r *ringRow) value() any {
	switch {
	case r.partitions != nil:
		return r.partitions
	case r.ring != nil:
		return r.ring
	case r.component != nil:
		return r.component
	}
	return r.opaque
}

// Hints returns the keys of this screen.
func (o *Overview) Hints() []Hint {
	if o.processes.isFocused {
		return []Hint{{"enter", "open"}, {"v", "view rings"}, {"s", "sort"}, {"/", "filter"}, {"y", "copy"}}
	}
	return []Hint{{"enter", "open"}, {"v", "view processes"}, {"/", "filter"}, {"y", "copy"}}
}

// problems returns the problems of the row, the worst first. It sums up what repeats: partitions with the same
// problem are counted, and instances are not listed as unhealthy after a lost quorum has named them.
func (r *ringRow) problems() (out []string) {
	var texts []string
	var reasons []model.Reason
	switch {
	case r.ring != nil:
		texts, reasons = r.ring.Problems, r.ring.Reasons
	case r.partitions != nil:
		texts, reasons = r.partitions.Problems, r.partitions.Reasons
	case r.problem != "":
		texts = []string{r.problem}
	}
	if len(reasons) != len(texts) {
		return texts
	}
	for n, reason := range reasons {
		alike := func(o model.Reason) bool { return o.Code == reason.Code && len(o.Partitions) > 0 }
		namesThem := func(o model.Reason) bool { return len(o.Instances) > 0 && slices.Equal(o.Instances, reason.Instances) }
		if slices.ContainsFunc(reasons[:n], alike) ||
			(reason.Code == model.ReasonUnhealthy && slices.ContainsFunc(reasons[:n], namesThem)) {
			continue
		}
		others := len(slices.DeleteFunc(slices.Clone(reasons[n+1:]), func(o model.Reason) bool { return !alike(o) }))
		out = append(out, texts[n]+ternary(others > 0, "; likewise "+count(others, "more partition"), ""))
	}
	return out
}

// facts returns the settings behind a verdict.
func (r *ringRow) facts(scene *viewmodel.Scene) []string {
	switch {
	case r.ring != nil:
		replication := fmt.Sprintf("replication factor %d, %s, ", r.ring.ReplicationFactor,
			ternary(r.ring.ZoneAware, "zone-aware", "not zone-aware"))
		if r.ring.Stateless {
			replication = ""
		}
		return []string{
			replication + "heartbeat timeout " + humanize.Duration(time.Duration(r.ring.HeartbeatTimeout)),
			"states: " + states(r.ring.States) + tombstones(len(r.ring.Tombstones)),
		}
	case r.partitions != nil:
		return []string{
			fmt.Sprintf("%s, instances from %s", count(r.partitions.Owners, "owner"),
				zone(scene.RingName(r.partitions.InstanceRing))),
			"states: " + states(r.partitions.States) + tombstones(r.partitions.Tombstones),
		}
	case r.component != nil:
		lines := []string{"in no ring; requests need one of its processes"}
		for _, p := range r.component.Processes {
			lines = append(lines, p.ID+": "+cmp.Or(p.Evidence, "ready"))
		}
		return lines
	}
	return []string{fmt.Sprintf("codec %s, %s", r.opaque.Codec, size(r.opaque.Bytes))}
}
