package doctor

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/model"
)

func describeOffset(ahead time.Duration) string {
	if ahead < 0 {
		return model.FormatAge(-ahead) + " behind"
	}
	return model.FormatAge(ahead) + " ahead of"
}

func clockSkew(p *diagnosis, r Rule, v *model.Snapshot) {
	if cluster := v.Probes().ClusterClock(); cluster.Ahead != 0 {
		p.add(r, v, Finding{Cause: "this machine's clock is " + describeOffset(-cluster.Ahead) + " the cluster"})
	} else if d := time.Duration(v.ClockSkew); d > model.MaxSkew {
		p.add(r, v, Finding{Cause: fmt.Sprintf("heartbeats are %s ahead of this machine's clock", model.FormatAge(d))})
	}
}

func wrongClock(p *diagnosis, r Rule) {
	if p.shown == nil {
		return
	}
	wrong, ids := p.shown.Probes().WrongClocks(), map[*model.Process]string{}
	for n := range p.shown.Rings {
		for k := range p.shown.Rings[n].Instances {
			i := &p.shown.Rings[n].Instances[k]
			ids[i.Process()] = i.ID
		}
	}
	for _, process := range p.shown.Probes().Processes {
		if ahead, ok := wrong[process]; ok {
			p.add(r, nil, Finding{Subject: cmp.Or(ids[process], model.TrimNodeSuffix(process.DisplayName())),
				Cause: "its clock is " + describeOffset(ahead) + " the cluster", Fix: awaitRecovery})
		}
	}
}

// worthWaiting is the time up to which a future heartbeat of a running instance is best left to become the past. It
// fits into the wait of awaitRecovery.
const worthWaiting = 10 * time.Minute

// futureHeartbeat reports each instance once, in the first ring that has such an entry. While its process still has a
// wrong clock, that clock is the finding.
func futureHeartbeat(p *diagnosis, r Rule, v *model.Snapshot, of *model.Ring) {
	for n := range of.Instances {
		i := &of.Instances[n]
		if i.Health != model.Future || (i.Process() != nil && i.Process().Clock.Ahead != 0) {
			continue
		}
		ahead, rings := i.Heartbeat.Sub(v.At), futureRings(v, i.ID)
		if rings[0] != of.Name {
			continue
		}
		f := Finding{Ring: of.Name, Subject: i.ID, Evidence: []string{describeEntry(v, of, i)},
			Cause: fmt.Sprintf("its heartbeat is dated %s in the future, %s", model.FormatAge(ahead),
				i.Heartbeat.Format(time.RFC3339)),
			Fix: model.Command("forget", []string{of.Name, i.ID}, "--force", "--dry-run")}
		for _, other := range rings[1:] {
			f.Evidence = append(f.Evidence, "also in the ring "+other)
			f.Fix = model.Command("forget", []string{i.ID}, "--everywhere", "--force", "--dry-run")
		}
		if process := i.Process(); process != nil && process.Clock.Known && ahead <= worthWaiting {
			f.Action, f.Fix = "Its clock is right again. Wait until that date, and do not restart it before then.", awaitRecovery
		}
		p.add(r, v, f)
	}
}

// futureRings returns the rings in use in which an instance has a future heartbeat, those with data first.
func futureRings(v *model.Snapshot, id string) (names []string) {
	for n := range v.Rings {
		of := &v.Rings[n]
		switch i, ok := of.Instance(id); {
		case !ok || of.Unused || i.Health != model.Future:
		case of.Stateless:
			names = append(names, of.Name)
		default:
			names = slices.Insert(names, 0, of.Name)
		}
	}
	return names
}
