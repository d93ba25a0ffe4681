package document

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/judge/load"
)

// Member is an instance and its ring: a document of kind MemberList.
type Member struct {
	Ring string `json:"ring"`
	Key  string `json:"key"`
	model.Instance
	// Load is set with --load, in the rings that take writes.
	Load *load.Member `json:"load,omitempty"`
	// Replication is set in the rings that place copies.
	Replication *Replication `json:"replication,omitempty"`
}

// Members lists instances: kind MemberList. withRing adds a column for the ring.
func Members(s *model.Snapshot, items []Member, withRing bool, sortBy string) (*render.Document, error) {
	if err := sortMembers(items, sortBy); err != nil {
		return nil, err
	}
	pods := slices.ContainsFunc(items, func(m Member) bool { return m.Pod != nil })
	t := &render.Table{Columns: []render.Column{{Title: "RING", Wide: !withRing}, {Title: "ID"}, {Title: "STATE"}, {Title: "HEALTH"}, {Title: "AGE", Right: true},
		{Title: "ZONE"}, {Title: "ADDRESS", Wide: pods}, {Title: "TOKENS", Right: true}, {Title: "OWNS", Right: true}, {Title: "EVIDENCE", Wide: true}, {Title: "READ-ONLY", Wide: true},
		{Title: "WRITE", Wide: true}, {Title: "READ", Wide: true}, {Title: "HEARTBEAT", Wide: true}, {Title: "REGISTERED", Wide: true}, {Title: "VERSIONS", Wide: true}}}
	if pods {
		t.Columns = append(t.Columns, render.Column{Title: "POD"}, render.Column{Title: "RESTARTS", Right: true}, render.Column{Title: "LAST EXIT"}, render.Column{Title: "NODE"})
	}
	t.DropInOrder("NODE", "ADDRESS", "RESTARTS", "TOKENS", "LAST EXIT", "ZONE", "POD", "AGE")
	d := &render.Document{Kind: "MemberList", Data: items, View: ViewOf(s), Table: t}
	for _, m := range items {
		d.Names = append(d.Names, m.ID)
		row := []any{m.Ring, m.ID, memberState(&m.Instance), healthCell(m.Health), ago(s.At, m.Heartbeat), m.Zone,
			m.Addr, m.Tokens, ownsCell(&m.Instance),
			m.Evidence, YesNo(m.ReadOnly), YesNo(m.CountsForWrite), YesNo(m.CountsForRead), model.FormatTime(m.Heartbeat), model.FormatTime(m.Registered), versionsText(m.Versions)}
		if pods {
			row = append(row, podCells(m.Pod, s.At)...)
		}
		t.Add(row...)
	}
	return d, nil
}

// memberState returns the state of an instance, and whether it receives no writes.
func memberState(i *model.Instance) render.Cell {
	cell := stateCell(i.State)
	switch {
	case i.Drained():
		cell.Text += ",drained"
	case i.ReadOnly:
		cell.Text += ",read-only"
	}
	return cell
}

// podCells returns the status of a pod, its restarts, its last exit and its node.
func podCells(p *model.Pod, now time.Time) []any {
	if p == nil {
		return []any{"-", "", "", ""}
	}
	status := render.Cell{Text: p.Status, Tone: render.Good}
	if p.Status != "Running" {
		status.Tone = render.Bad
	}
	return []any{status, p.Restarts, p.LastExitText(now), p.Node}
}

// effectiveColumn is the second name of OWNS in CSV, which matches the name of the field in JSON.
var effectiveColumn = render.Column{Title: "EFFECTIVE-OWNS", OnlyCSV: true}

// ownsCell shows the share of all keys of which an instance holds a copy.
func ownsCell(i *model.Instance) render.Cell {
	if i.Tokens == 0 {
		return render.Cell{}
	}
	return percentCell(i.EffectiveOwnership)
}

func versionsText(v map[uint64]uint64) string {
	keys := slices.Sorted(maps.Keys(v))
	parts := make([]string, len(keys))
	for i, k := range keys {
		parts[i] = fmt.Sprintf("%s:%d", model.VersionName(k), v[k])
	}
	return strings.Join(parts, ",")
}

func sortMembers(items []Member, by string) error {
	less := map[string]func(a, b Member) int{
		"id":        func(a, b Member) int { return strings.Compare(a.ID, b.ID) },
		"age":       func(a, b Member) int { return a.Heartbeat.Compare(b.Heartbeat) },
		"zone":      func(a, b Member) int { return strings.Compare(a.Zone, b.Zone) },
		"state":     func(a, b Member) int { return strings.Compare(a.State, b.State) },
		"tokens":    func(a, b Member) int { return b.Tokens - a.Tokens },
		"ownership": func(a, b Member) int { return cmp.Compare(b.EffectiveOwnership, a.EffectiveOwnership) },
		"load": func(a, b Member) int {
			return load.Descending(cmp.Or(a.Load, &load.Member{}).Rate, cmp.Or(b.Load, &load.Member{}).Rate)
		},
	}[by]
	if less == nil {
		return &model.Error{Code: model.CodeUsage,
			Err: fmt.Errorf("invalid --sort %q: use id, age, zone, state, ownership, tokens or load", by)}
	}
	slices.SortStableFunc(items, less)
	if by != "id" {
		return nil
	}
	slices.SortStableFunc(items, func(a, b Member) int { return strings.Compare(a.Key, b.Key) })
	return nil
}

// GossipMembers lists the nodes of the gossip cluster: kind GossipMemberList.
func GossipMembers(s *model.Snapshot) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "NAME"}, {Title: "STATE"}, {Title: "ADDRESS"}, {Title: "ZONE"}, {Title: "ROLE", Wide: true}, {Title: "IN RINGS"}}}
	d := &render.Document{Kind: "GossipMemberList", Data: s.Nodes, View: ViewOf(s), Table: t}
	for _, m := range s.Nodes {
		state := render.Cell{Text: m.State, Tone: render.Good}
		if m.State != "alive" {
			state.Tone = render.Bad
		}
		rings := strings.Join(m.Instances, " ")
		if m.Guest {
			rings = "(guest)"
		}
		d.Names = append(d.Names, m.Name)
		t.Add(m.Name, state, m.Addr, m.Zone, m.Role, rings)
	}
	return d
}
