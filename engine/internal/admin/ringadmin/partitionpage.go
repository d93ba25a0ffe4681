package ringadmin

import (
	"net/http"
	"slices"
	"strconv"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/ops/tracks"
)

// partitionRow is one partition on the page, with its owners by zone.
type partitionRow struct {
	ringapi.Partition
	// Judged has its traffic and its margin, and Next its next step, as ringctl shows them.
	Judged        *model.Partition
	CanLose, Next string
	Class         string
	Cells         [][]ownerCell
	Moves         []move
	Removable     bool
	Gone          []string // owners without instance
}

type ownerCell struct {
	ringapi.Owner
	Judged model.Health
	Class  string
}

type move struct{ Value, Text string }

func (c *Console) partitionPage(w http.ResponseWriter, req *http.Request, r *PartitionRing) {
	d, instances, err := c.loadPartitions(req.Context(), r)
	if err != nil {
		c.fail(w, req, r.Title, err)
		return
	}
	view := c.viewOf(r, d, instances, true)
	if wantsJSON(req) {
		writeJSON(w, http.StatusOK, view.Page())
		return
	}
	data := struct {
		layout
		judgement
		View            ringapi.PartitionRing
		Zones           []string
		Healthy, Owners int
		Rows            []partitionRow
	}{layout: c.layout(req, r.Title, r.Name, r.Key), View: view, Zones: ownerZones(view)}
	j := &data.judgement
	j.snapshot, j.HeartbeatsOnly = c.snapshotOf(data.State, c.rings[r.Instances], instances, r, d)
	judged, _ := j.snapshot.PartitionRing(model.Printable(r.Key))
	j.Verdict, j.Problems, j.picture = judged.Verdict, judged.Problems, tracks.OfPartitions(j.snapshot, judged)
	j.describe(req, judged.Key, judged.Write, judged.Read)
	outlooks := c.outlooks(req.Context(), j)
	for _, p := range view.Partitions {
		part, ok := judged.Partition(p.ID)
		if !ok {
			continue
		}
		data.Healthy, data.Owners = data.Healthy+part.HealthyOwners, data.Owners+len(part.Owners)
		row := newPartitionRow(p, part, data.Zones, data.ShowTokens)
		row.Next, _ = outlooks.Of(j.snapshot, judged, part).Describe(data.Now)
		data.Rows = append(data.Rows, row)
	}
	c.render(w, http.StatusOK, "partition.html", data)
}

// canLose returns the number of further owners that a partition can lose.
func canLose(p *model.Partition) string {
	switch {
	case p.Verdict == model.Unknown:
		return "unknown"
	case p.CanLose == nil:
		return "–"
	case *p.CanLose < 0:
		return "failing"
	}
	return strconv.Itoa(*p.CanLose)
}

func newPartitionRow(p ringapi.Partition, judged *model.Partition, zones []string, tokens bool) partitionRow {
	row := partitionRow{Partition: p, Judged: judged, CanLose: canLose(judged),
		Removable: p.State == "INACTIVE" && len(p.Owners) == 0 && !p.Locked}
	if p.State == "ACTIVE" {
		row.Class = "ok"
	}
	if !tokens {
		row.Tokens = nil
	}
	row.Cells = make([][]ownerCell, len(zones))
	for _, o := range p.Owners {
		cell := ownerCell{Owner: o, Judged: model.NoInstance}
		if n := slices.IndexFunc(judged.Owners, func(j model.Owner) bool { return j.ID == model.Printable(o.ID) }); n >= 0 {
			cell.Judged = judged.Owners[n].Health
		}
		cell.Class = healthClass(cell.Judged)
		if o.Health == ringapi.Missing {
			row.Gone = append(row.Gone, o.ID)
		}
		z := slices.Index(zones, o.Zone)
		row.Cells[z] = append(row.Cells[z], cell)
	}
	if p.Locked {
		return row
	}
	switch p.State {
	case "PENDING":
		row.Moves = []move{{"Active", "change to ACTIVE"}, {"Inactive", "change to INACTIVE"}}
	case "ACTIVE":
		row.Moves = []move{{"Inactive", "change to INACTIVE"}}
	case "INACTIVE":
		row.Moves = []move{{"Active", "change to ACTIVE"}}
	}
	return row
}

func ownerZones(v ringapi.PartitionRing) []string {
	zones := []string{}
	for _, p := range v.Partitions {
		for _, o := range p.Owners {
			zones = append(zones, o.Zone)
		}
	}
	slices.Sort(zones)
	if zones = slices.Compact(zones); len(zones) == 0 {
		return []string{""}
	}
	return zones
}
