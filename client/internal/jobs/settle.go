package jobs

import (
	"slices"
	"strconv"

	"github.com/ringctl/ringctl/client/internal/cluster"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// lagging returns the processes that read the ingester ring and do not fulfil a condition.
func lagging(r *cluster.Views, ok func(*ringapi.IngesterView) bool) []string {
	var names []string
	for _, p := range r.Probes().Processes {
		if p.Report == nil || p.Report.Ingesters == nil || p.Report.Ingesters.Owners != "" && !ok(p.Report.Ingesters) {
			names = append(names, p.DisplayName())
		}
	}
	return names
}

// unsettled describes why keys are still moving; "" when all processes use the owners of this view and the ingesters
// have copied the spans of their keys: from one instance, or from all for "".
func unsettled(r *cluster.Views, v *model.Snapshot, key, from string) string {
	if silent := r.Silent(); silent != "" {
		return silent
	}
	owners := strconv.FormatUint(ring.New(model.RawRing(v.Desc(key)), ring.Config{}).OwnersHash(), 16)
	if names := lagging(r, func(i *ringapi.IngesterView) bool { return i.Owners == owners }); len(names) > 0 {
		return "the change has not reached " + model.JoinSome(names)
	}
	if names := lagging(r, func(i *ringapi.IngesterView) bool {
		return i.Own == nil || len(i.Own.Uncopied) == 0 || from != "" &&
			!slices.Contains(i.Own.Uncopied, model.Raw(from))
	}); len(names) > 0 {
		return "spans are being copied to " + model.JoinSome(names)
	}
	return ""
}

// UnhealthyIn returns the instances of a ring that are needed and do not serve, except one. Each has its reason, so
// that an operator can tell an instance that is starting from one that is down.
func UnhealthyIn(instances []model.Instance, except string) []string {
	var out []string
	for n := range instances {
		switch i := &instances[n]; {
		case i.ID == except, i.Drained():
		case i.Health != model.Healthy:
			out = append(out, i.ID+" ("+i.Evidence+")")
		case i.State != "ACTIVE":
			out = append(out, i.ID+" ("+i.State+")")
		}
	}
	return out
}
