package ringadmin

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/ops/tracks"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// ringRow is one instance on the page.
type ringRow struct {
	ringapi.Instance
	// Judged has its health and its ownership as ringctl shows them.
	Judged     *model.Instance
	Hue, Class string
	// Alive is true if its heartbeat is fresh, so that forgetting it needs force.
	Alive bool
}

// zoneRow is one zone on the page.
type zoneRow struct {
	model.Zone
	Owns string
}

func (c *Console) ringPage(w http.ResponseWriter, req *http.Request, r *Ring) {
	d, err := r.load(req.Context())
	if err != nil {
		c.fail(w, req, r.Title, err)
		return
	}
	view := ringapi.BuildRing(d, r.options(true), c.now())
	if wantsJSON(req) {
		writeJSON(w, http.StatusOK, view.Page())
		return
	}
	data := struct {
		layout
		judgement
		View     ringapi.Ring
		Ring     *model.Ring
		Timeout  string
		Versions bool
		Zones    []zoneRow
		Rows     []ringRow
	}{layout: c.layout(req, r.Title, r.Name, r.Key), View: view, Timeout: humanize.Duration(r.Lookup.HeartbeatTimeout)}
	j := &data.judgement
	j.snapshot, j.HeartbeatsOnly = c.snapshotOf(data.State, r, d, nil, nil)
	judged, _ := j.snapshot.Ring(model.Printable(r.Key))
	data.Ring, j.Verdict, j.Problems = judged, judged.Verdict, judged.Problems
	j.picture = tracks.OfRing(j.snapshot, judged, nil)
	if judged.Unused {
		j.describe(req, judged.Key, nil, nil)
	} else {
		j.describe(req, judged.Key, judged.Write, judged.Read)
	}
	for _, z := range judged.Zones {
		data.Zones = append(data.Zones, zoneRow{z, ownsRange(z.EffectiveSpread)})
	}
	index := map[string]int{}
	for n := range judged.Instances {
		index[judged.Instances[n].ID] = n
	}
	for _, i := range view.Instances {
		n, ok := index[model.Printable(i.ID)]
		if !ok {
			continue
		}
		row := ringRow{Instance: i, Judged: &judged.Instances[n], Alive: i.Health == ringapi.Healthy}
		row.Class = healthClass(row.Judged.Health)
		if j.picture != nil {
			row.Hue = hueOf(j.picture, n)
		}
		if !data.ShowTokens {
			row.Tokens = nil
		}
		data.Versions = data.Versions || versions(i.Versions) != ""
		data.Rows = append(data.Rows, row)
	}
	c.render(w, http.StatusOK, "ring.html", data)
}

// versions describes the versions of an instance by name. It leaves out the marks that only order its own steps.
func versions(all map[uint64]uint64) string {
	var texts []string
	for _, key := range slices.Sorted(maps.Keys(all)) {
		switch key {
		case ring.MarkZones, ring.MarkFactor, ring.MarkNew:
		case ring.MarkStopping, ring.MarkDrained, ring.MarkExcluded:
			if all[key] != 0 {
				texts = append(texts, ring.MarkName(key))
			}
		default:
			texts = append(texts, fmt.Sprintf("%d:%d", key, all[key]))
		}
	}
	return strings.Join(texts, " ")
}

// ownsRange describes the smallest and the largest ownership in a zone.
func ownsRange(s model.Spread) string {
	switch least, most := percent(s.Min), percent(s.Max); {
	case s.Max == 0:
		return "–"
	case least == most:
		return most
	default:
		return least + " to " + most
	}
}
