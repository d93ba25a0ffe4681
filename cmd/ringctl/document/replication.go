package document

import (
	"fmt"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
)

// Replication describes the copies of the keys that an instance stores.
type Replication struct {
	Factor int `json:"factor"`
	// Copies counts the healthy copies of the instance's own keys. RingCopies covers all keys of its ring.
	Copies     []model.CopyShare `json:"copies"`
	RingCopies []model.CopyShare `json:"ringCopies"`
	// Peers is the number of instances that share some of its keys.
	Peers int `json:"peers"`
	// Lost is the share of all keys that it stores and that have no quorum while it is down.
	Lost float64 `json:"keysWithoutQuorumPercent"`
	// Critical is set for an instance that serves no writes: the failure of any of these would break a further quorum.
	Critical []string `json:"criticalPeers,omitempty"`
	// CopyingFrom are the ingesters whose spans a tempod ingester has yet to copy.
	CopyingFrom []string `json:"copyingFrom,omitempty"`
}

// AddReplication adds the copies and the peers of each instance to a MemberList, after all other columns.
func AddReplication(d *render.Document, s *model.Snapshot) {
	d.Table.Columns = append(d.Table.Columns, render.Column{Title: "COPIES", Wide: true},
		render.Column{Title: "PEERS", Wide: true, Right: true}, effectiveColumn)
	items, _ := d.Data.([]Member)
	byRing := map[string]map[string]*Replication{}
	for i := range items {
		m, cells := &items[i], make([]render.Cell, 2)
		if r, ok := s.Ring(m.Key); ok && byRing[m.Key] == nil {
			byRing[m.Key] = replicationIn(s, r)
		}
		m.Replication = byRing[m.Key][m.ID]
		if m.Replication != nil {
			cells = []render.Cell{{Text: copiesCell(m.Replication.Copies)}, {Text: fmt.Sprint(m.Replication.Peers)}}
		}
		d.Table.Extend(i, append(cells, ownsCell(&m.Instance))...)
	}
}

// replicationIn returns the replication of each instance by its ID.
func replicationIn(s *model.Snapshot, r *model.Ring) map[string]*Replication {
	out, overlaps := map[string]*Replication{}, s.Overlaps(r)
	for n := 0; overlaps != nil && n < len(r.Instances); n++ {
		i, o := &r.Instances[n], overlaps.Of(n)
		out[i.ID] = &Replication{Factor: r.ReplicationFactor, Copies: o.Copies, RingCopies: r.Copies,
			Peers: len(o.Peers), Lost: o.Lost, CopyingFrom: r.CopyingFrom(i)}
		if !r.IsHealthyCopy(i) {
			out[i.ID].Critical = o.Critical
		}
	}
	return out
}

// copiesCell formats shares without spaces, as in "3:67%,2:33%".
func copiesCell(shares []model.CopyShare) string {
	parts := make([]string, len(shares))
	for n, s := range shares {
		parts[n] = fmt.Sprintf("%d:%s", s.Healthy, strings.ReplaceAll(s.PercentText(), " ", ""))
	}
	return strings.Join(parts, ",")
}

// ReplicationLines states the replication factor and the healthy copies of each ring that places copies.
func ReplicationLines(rings ...model.Ring) (lines []string) {
	for n := range rings {
		r := &rings[n]
		if len(r.Copies) == 0 {
			continue
		}
		line := r.Name + ": " + r.FactorText() + ": " + model.CopiesText(r.Copies)
		var copying []string
		for i := range r.Instances {
			if len(r.CopyingFrom(&r.Instances[i])) > 0 {
				copying = append(copying, r.Instances[i].ID)
			}
		}
		if len(copying) > 0 {
			line += "; still copying spans: " + model.JoinSome(copying)
		}
		lines = append(lines, line)
	}
	return lines
}
