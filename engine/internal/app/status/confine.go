package status

import (
	"encoding/json"
	"fmt"
	"maps"

	"github.com/ringctl/ringctl/engine/internal/app/server"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// confine returns a description without the names of the tenants that a viewer may not see. What it hides must not
// look absent, or ringctl would take an instance for drained, or a cluster for healthy.
func confine(whole ringapi.Node, v server.Viewer) (n ringapi.Node, err error) {
	if v.SeesAll() {
		return whole, nil
	}
	// The description shares its lists with the components of the process, so only a deep copy may change.
	text, err := json.Marshal(whole)
	if err != nil {
		return n, err
	}
	if err := json.Unmarshal(text, &n); err != nil {
		return n, err
	}
	for _, message := range messagesOf(&n) {
		*message = v.Text(*message)
	}
	for ring, reason := range n.CannotStore {
		n.CannotStore[ring] = v.Text(reason)
	}
	if n.Admission != nil {
		confineAdmission(n.Admission, v)
	}
	if n.Ingesters != nil {
		confineIngesters(n.Ingesters, v)
	}
	return n, nil
}

// messagesOf returns the fields of a description that quote errors.
func messagesOf(n *ringapi.Node) []*string {
	all := []*string{&n.NotReady, &n.LostSpans}
	for i := range n.Risks {
		all = append(all, &n.Risks[i].Text)
	}
	for i := range n.Progress {
		all = append(all, &n.Progress[i].Stalled)
	}
	if n.Queries != nil {
		all = append(all, &n.Queries.Error)
	}
	if t := n.Traffic; t != nil {
		all = append(all, &t.Writes.Error)
		for _, list := range [][]ringapi.Outcomes{t.Paths, t.Calls} {
			for i := range list {
				all = append(all, &list[i].Error)
			}
		}
	}
	if n.Ingesters != nil && n.Ingesters.Own != nil {
		all = append(all, &n.Ingesters.Own.UploadError)
	}
	return all
}

// confineAdmission numbers the hidden tenants, so that they can still be counted.
func confineAdmission(a *ringapi.Admission, v server.Viewer) {
	aliases := map[string]string{}
	for _, list := range [][]string{a.Limited, a.Surplus} {
		for i, id := range list {
			if v.Sees(id) {
				continue
			}
			if aliases[id] == "" {
				aliases[id] = fmt.Sprintf("<hidden %d>", len(aliases)+1)
			}
			list[i] = aliases[id]
		}
	}
}

func confineIngesters(view *ringapi.IngesterView, v server.Viewer) {
	before := len(view.ShardSizes)
	maps.DeleteFunc(view.ShardSizes, func(id string, _ int) bool { return !v.Sees(id) })
	view.ShardsHidden = len(view.ShardSizes) < before
	if view.Own == nil {
		return
	}
	for i, u := range view.Own.Uploads {
		if !v.Sees(u.Tenant) {
			view.Own.Uploads[i] = ringapi.Upload{Age: u.Age} // stands for blocks that are not listed
		}
	}
}
