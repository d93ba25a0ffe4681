package origin

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/topology"
)

// Part is the instances of a service to which a change is confined.
type Part struct {
	// Kind is "environment", "namespace", "version", "pod", "host" or "instance".
	Kind  string   `json:"kind"`
	Names []string `json:"names"`
	// Of counts the parts of this kind that the sample has during the change.
	Of int `json:"of"`
	// New is true for a version that has appeared with the change.
	New bool `json:"new,omitempty"`

	service  string
	evidence float64
	release  time.Time // of a new version
}

// division is a way to divide the instances of a service. Its kind is "" for the instances themselves.
type division struct {
	kind string
	of   func(*topology.Instance) string
}

var (
	byVersion = division{"version", func(i *topology.Instance) string { return i.Version }}
	// divisions has the largest parts first. The pods of a bad version are all bad, but the version says why.
	divisions = []division{
		{"environment", func(i *topology.Instance) string { return i.Environment }},
		{"namespace", func(i *topology.Instance) string { return i.Namespace }},
		byVersion,
		{"", func(i *topology.Instance) string { return i.Name }},
	}
)

// groups divides observations by the instance of their spans or, with atServer, of the spans that served them.
func (d division) groups(list []observation, atServer bool) map[string][]observation {
	groups := map[string][]observation{}
	for _, o := range list {
		if i := o.instance(atServer); i != nil && d.of(i) != "" {
			groups[d.of(i)] = append(groups[d.of(i)], o)
		}
	}
	return groups
}

// divides reports whether the observations are in several groups. It costs much less than building the groups.
func (d division) divides(list []observation, atServer bool) bool {
	first := ""
	return slices.ContainsFunc(list, func(o observation) bool {
		i := o.instance(atServer)
		if i == nil {
			return false
		}
		first = cmp.Or(first, d.of(i))
		return d.of(i) != first
	})
}

func (o observation) instance(atServer bool) *topology.Instance {
	if !atServer {
		return o.span.instance
	}
	if server := o.span.server(); server != nil {
		return server.instance
	}
	return nil
}

// view is observations of an owner in which a change may be clearer than in all of them.
type view struct {
	list []observation
	// cost is the evidence that the choice among similar views costs.
	cost float64
	// isPart is true if the view only has one part of the service.
	isPart bool
	// cause, unless it is "", is the only kind of failure that the values count.
	cause string
	// release, unless it is zero, is when the version of the view appeared.
	release time.Time
}

// views returns all observations, those of each part of the service, and one view for each kind of failure. A fault
// of one pod is diluted by the other pods, and a new exception by the usual ones.
func views(o owner, list []observation) []view {
	all := []view{{list: list}}
	for _, d := range divisions {
		if o.service == "" || o.kind == Silent || !d.divides(list, o.isAtServer()) {
			continue
		}
		groups := d.groups(list, o.isAtServer())
		for _, name := range slices.Sorted(maps.Keys(groups)) {
			v := view{list: groups[name], cost: math.Log(float64(len(groups))), isPart: true}
			if first := v.list[0].span.start; d.kind == byVersion.kind && indexAt(list, first) >= leastTraces {
				v = view{list: slices.Concat(list[:indexAt(list, first)], v.list), release: first} // it has no past of its own
			}
			if len(v.list) < leastBefore+leastAffected {
				continue
			}
			if d.kind == "" && o.kind.isDelay() {
				v.list = whileOthersAreCalm(v.list, list)
			}
			all = append(all, v)
		}
	}
	if o.kind != Errors {
		return all
	}
	causes := map[string]float64{}
	for _, x := range above(list, 0) {
		causes[x.span.cause]++
	}
	for _, v := range slices.Clone(all) {
		for _, cause := range byCount(causes) {
			if cause != "" && causes[cause] >= leastAffected {
				all = append(all, view{onlyCause(v.list, cause), v.cost, v.isPart, cause, v.release})
			}
		}
	}
	return all
}

// whileOthersAreCalm returns the observations of an instance, without those of the moments in which the other
// instances are slow too. What delays all of them says nothing about this one, and would hide its own fault.
func whileOthersAreCalm(own, all []observation) []observation {
	var others []observation
	for i, next := 0, 0; i < len(all); i++ { // own is a subsequence of all
		if next < len(own) && own[next].span == all[i].span {
			next++
		} else {
			others = append(others, all[i])
		}
	}
	slow := muchSlower*median(others, observation.value) + leastDelay
	return slices.DeleteFunc(slices.Clone(own), func(o observation) bool {
		i := indexAt(others, o.span.start)
		near := others[max(i-leastAffected, 0):min(i+leastAffected, len(others))]
		return 2*len(above(near, slow)) >= len(near)
	})
}

// onlyCause returns observations in which other kinds of failures count as successes. Without a cause, all count.
func onlyCause(list []observation, cause string) []observation {
	list = slices.Clone(list)
	for i := range list {
		if cause != "" && list[i].span.cause != cause {
			list[i].sum = 0
		}
	}
	return list
}

// attribute gives each finding to the smallest part that explains it. A change may have been found in the sample of
// one service, but only all samples together show who else is affected, and whether the same happens at other times.
func (m measures) attribute(found []Finding, whole Window) {
	for i := range found {
		f := &found[i]
		list := onlyCause(m[f.owner], f.change.cause)
		if f.Counted == "" {
			f.locate(f.change, list)
		}
		if !f.restsOnPart(whole) && (f.change.recursIn(list, whole) || f.isCommonIn(list)) {
			f.excuse = recurring
		}
		m.blameShared(f, f.change)
	}
}

// locate sets the smallest part that explains a change, from all observations of its owner. Either end of a slow way
// may have such a part, which then also tells which end is at fault.
func (f *Finding) locate(c *change, list []observation) {
	if f.Kind == Silent {
		return
	}
	if f.owner.service == "" {
		list = slices.DeleteFunc(slices.Clone(list), func(o observation) bool { return o.span.service != f.Service })
	}
	f.Part = c.part(list, f.Service, f.owner.isAtServer())
	if f.Part == nil && f.owner.isAtServer() {
		f.Part = c.part(list, f.owner.caller, false)
	}
	if f.Part.isInstance() {
		f.blamesCaller = f.Part.service == f.owner.caller
	}
	if f.Part != nil && f.Part.New && !c.isNamed {
		f.window.Start = f.Part.release.Truncate(time.Second)
	}
}

func (c *change) part(list []observation, service string, atServer bool) (best *Part) {
	_, during := split(list, c.window)
	var bestEvidence float64
	for _, d := range divisions {
		groups := d.groups(during, atServer)
		names, evidence := confinedTo(groups, c.bound)
		// The noise of the other parts may exceed the bound too, but it seldom comes near the affected values.
		if others, e := confinedTo(groups, max(c.bound, median(c.affected, observation.value)/moreOften)); e > evidence {
			names, evidence = others, e
		}
		if evidence >= bestEvidence+partEvidence { // a smaller part has to explain clearly more
			kind := cmp.Or(d.kind, groups[names[0]][0].instance(atServer).Noun)
			best = &Part{Kind: kind, Names: names, Of: len(groups), service: service, evidence: evidence}
			bestEvidence = evidence
		}
	}
	if version := c.newVersion(list, atServer); version != "" && (best == nil || best.Kind == byVersion.kind) {
		best = &Part{Kind: byVersion.kind, Names: []string{version}, Of: len(byVersion.groups(during, atServer)),
			New: true, service: service, release: c.window.Start}
		if own := byVersion.groups(list, atServer)[version]; len(own) > 0 {
			best.release = own[0].span.start
		}
	}
	return best
}

// confinedTo returns the groups that are affected much more often than the others, with the evidence for that.
func confinedTo(groups map[string][]observation, bound float64) (names []string, evidence float64) {
	shares := map[string]float64{}
	for name, list := range groups {
		shares[name] = shareAbove(list, bound)
	}
	order := byCount(shares)
	t := newTally(len(order), func(i int) (int, int) {
		return len(groups[order[i]]), len(above(groups[order[i]], bound))
	})
	for n := 1; n < len(order); n++ {
		e := t.surprise(0, n) - logChoose(len(order), n)
		if e > evidence && isMuchMore(t.side(0, n).Value, t.side(n, len(order)).Value) {
			names, evidence = slices.Sorted(slices.Values(order[:n])), e
		}
	}
	return names, evidence
}

// newVersion returns the version that has nearly all affected traces and has appeared with the change; "" if there
// is none. A version that had already served well for a while is not to blame.
func (c *change) newVersion(list []observation, atServer bool) string {
	before, _ := split(list, c.window)
	earlier := byVersion.groups(before, atServer)
	for version, affected := range byVersion.groups(c.affected, atServer) {
		own := earlier[version]
		spared := float64(len(own))*shareAbove(c.during, c.bound) - float64(len(above(own, c.bound)))
		hasOthers := len(earlier) > min(len(own), 1) && float64(len(own)) < (1-most)*float64(len(before))
		if hasOthers && spared <= partEvidence && float64(len(affected)) >= nearlyAll*float64(len(c.affected)) {
			return version
		}
	}
	return ""
}

// isInstance reports whether the part consists of single processes. p may be nil.
func (p *Part) isInstance() bool {
	return p != nil && !slices.ContainsFunc(divisions, func(d division) bool { return d.kind == p.Kind })
}

// restsOnPart reports whether the difference between the parts of a service proves a change, which the figures of the
// whole service would then only hide. One of many bursts may hit one pod by chance, so weak evidence only counts at
// the end of the range, where the sample has no gaps.
func (f *Finding) restsOnPart(whole Window) bool {
	return f.Part != nil && (f.Part.New || f.Part.evidence >= strongEvidence || whole.isNearEnd(f.window.Start))
}
