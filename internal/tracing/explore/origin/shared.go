package origin

import "slices"

// blameShared makes a database, an outside address or a queue the origin if most of its clients suffer at once. If
// one client alone suffers, its statements, its network or its CPU are as likely to be at fault, so the finding stays
// with that client.
func (m measures) blameShared(f *Finding, c *change) {
	if f.Target == "" || (f.Kind != Dependency && f.Kind != Errors && f.Kind != Queue) {
		return
	}
	var affected []observation
	var suffering []string
	healthy, least := 0, shareAbove(c.during, c.bound)/clientFactor
	if f.Counted != "" {
		least = float64(f.After.Affected) / float64(f.After.Total) / clientFactor
	}
	for service, x := range m.clients(f, c) {
		switch hits := float64(len(x.hits)); {
		case hits >= max(moreOften*x.expected, least*x.calls, 1):
			suffering, affected = append(suffering, service), append(affected, x.hits...)
		case least*x.calls >= 1: // otherwise it may have been spared by chance
			healthy++
		}
	}
	others := slices.DeleteFunc(slices.Clone(affected), func(o observation) bool { return o.span.service == f.Service })
	if len(suffering) <= max(healthy, 1) || len(others) < leastBefore {
		return
	}
	slices.Sort(suffering)
	f.Service, f.Outside, f.Clients, f.Callers, f.Part = f.Target, true, len(suffering)+healthy, suffering, nil
	f.Operation, f.Victims = "", victims(affected, owner{kind: f.Kind})
	if f.Kind == Dependency { // no statement is to blame
		f.Detail = ""
	}
}

// client sums up the calls of one service during a change. expected is the hits that it would have had before.
type client struct {
	hits            []observation
	calls, expected float64
}

// clients returns the services that call the target of a finding. Statements differ in their usual time, so each
// operation is compared with its own past.
func (m measures) clients(f *Finding, c *change) map[string]client {
	all := map[string]client{}
	for _, o := range m.owners() {
		before, during := split(m[o], c.window)
		if o.kind != f.Kind || o.target != f.Target || o.service == "" || len(before) == 0 {
			continue
		}
		bound, x := 0.0, all[o.service]
		if f.Kind != Errors {
			bound = median(before, observation.value) + (f.After.Value-f.Before.Value)/moreOften
		}
		calls := float64(len(during))
		x.hits, x.calls = append(x.hits, above(during, bound)...), x.calls+calls
		x.expected += calls * shareAbove(before, bound)
		all[o.service] = x
	}
	return all
}
