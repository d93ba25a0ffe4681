package ringadmin

import (
	"net/http"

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
	Health     model.Health
	Hue, Class string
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
		View    ringapi.Ring
		Ring    *model.Ring
		Timeout string
		Zones   []zoneRow
		Rows    []ringRow
	}{layout: c.layout(req, r.Title, r.Name, r.Key), View: view, Timeout: humanize.Duration(r.Lookup.HeartbeatTimeout)}
	j := &data.judgement
	j.snapshot, j.HeartbeatsOnly = c.snapshotOf(data.State, r, d, nil, nil)
	judged, _ := j.snapshot.Ring(model.Printable(r.Key))
	data.Ring, j.Verdict, j.Problems = judged, judged.Verdict, judged.Problems
	j.picture = tracks.OfRing(j.snapshot, judged, nil)
	j.listAbsent(data.State, r)
	j.describe(req, judged.Key, judged.Unused, c.cfg.WritePath)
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
		row := ringRow{Instance: i, Judged: &judged.Instances[n]}
		row.Health = j.health(row.Judged.Health)
		row.Class = healthClass(row.Health)
		if j.picture != nil {
			row.Hue = hueOf(j.picture, n)
		}
		if !data.ShowTokens {
			row.Tokens = nil
		}
		data.Rows = append(data.Rows, row)
	}
	c.render(w, http.StatusOK, "ring.html", data)
}

// marks names what an instance says about itself beside its state. The other versions only order its own steps.
func marks(versions map[uint64]uint64) (names []string) {
	for _, key := range []uint64{ring.MarkStopping, ring.MarkDrained, ring.MarkExcluded} {
		if versions[key] != 0 {
			names = append(names, ring.MarkName(key))
		}
	}
	return names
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
