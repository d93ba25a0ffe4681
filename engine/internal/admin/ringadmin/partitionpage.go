package ringadmin

import (
	"net/http"
	"net/url"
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
	Changes       []changeLink
}

type ownerCell struct {
	ringapi.Owner
	Judged model.Health
	Class  string
}

// changeLink leads to the form of a change.
type changeLink struct{ Text, Link string }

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
	j.listAbsent(data.State, c.rings[r.Instances])
	j.describe(req, judged.Key, judged.Unused, c.cfg.WritePath)
	outlooks := c.outlooks(req.Context(), j)
	for _, p := range view.Partitions {
		part, ok := judged.Partition(p.ID)
		if !ok {
			continue
		}
		data.Healthy, data.Owners = data.Healthy+part.HealthyOwners, data.Owners+len(part.Owners)
		row := j.partitionRow(p, part, data.Zones, data.ShowTokens)
		row.CanLose, row.Changes = j.canLose(judged, part), changesOf(part, relative(data.Root, j.ForgetPath))
		row.Next, _ = outlooks.Of(j.snapshot, judged, part).Describe(data.Now)
		data.Rows = append(data.Rows, row)
	}
	c.render(w, http.StatusOK, "partition.html", data)
}

// canLose returns the number of further owners that a partition can lose.
func (j *judgement) canLose(r *model.PartitionRing, p *model.Partition) string {
	switch n := j.snapshot.OwnersToSpare(r, p); {
	case n == nil && p.Verdict != model.Unknown:
		return "–"
	case p.Verdict == model.Unknown, *n > 0 && j.HeartbeatsOnly:
		return "unknown"
	case *n < 0:
		return "failing"
	default:
		return strconv.Itoa(*n)
	}
}

// changesOf lists the changes that a partition offers. Their forms have the checks. ownersPage shows its owners' ring.
func changesOf(p *model.Partition, ownersPage string) (links []changeLink) {
	add := func(text, action string, more ...string) {
		fields := url.Values{"action": {action}, "partition_id": {strconv.Itoa(int(p.ID))}}
		if len(more) == 2 {
			fields.Set(more[0], more[1])
		}
		links = append(links, changeLink{text, "?" + fields.Encode()})
	}
	if p.State != "ACTIVE" && !p.Locked {
		add("Activate", "change_state", "partition_state", "PartitionActive")
	}
	if p.State != "INACTIVE" && !p.Locked {
		add("Deactivate", "change_state", "partition_state", "PartitionInactive")
	}
	if p.Locked {
		add("Unlock", "state_change_lock", "locked", "false")
	} else {
		add("Lock", "state_change_lock", "locked", "true")
	}
	if p.State == "INACTIVE" {
		add("Remove", "remove_partition")
	}
	for _, o := range p.Owners {
		if o.Health == model.NoInstance || o.Health == model.Unhealthy {
			fields := url.Values{"forget": {o.Instance}, "everywhere": {"true"}}
			links = append(links, changeLink{"Forget " + o.Instance, ownersPage + "?" + fields.Encode()})
		}
	}
	return links
}

func (j *judgement) partitionRow(p ringapi.Partition, judged *model.Partition, zones []string,
	tokens bool) partitionRow {
	row := partitionRow{Partition: p, Judged: judged}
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
			cell.Judged = j.health(judged.Owners[n].Health)
		}
		cell.Class = healthClass(cell.Judged)
		z := slices.Index(zones, o.Zone)
		row.Cells[z] = append(row.Cells[z], cell)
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
