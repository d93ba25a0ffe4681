package doctor

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

func age(i *model.Instance, v *model.Snapshot) string {
	if i.Heartbeat.IsZero() {
		return "never"
	}
	return model.FormatAge(v.At.Sub(i.Heartbeat)) + " ago"
}

// each adds a finding for every instance for which bad returns a cause.
func each(p *diagnosis, r Rule, v *model.Snapshot, of *model.Ring, bad func(*model.Instance) (cause, fix string)) {
	for n := range of.Instances {
		i := &of.Instances[n]
		if p.summedUp[entryKey{v, of.Name, i.ID}] {
			continue
		}
		if cause, fix := bad(i); cause != "" {
			p.add(r, v, Finding{Ring: of.Name, Subject: i.ID, Cause: cause, Fix: fix,
				Evidence: []string{describeEntry(v, of, i)}})
		}
	}
}

func describeEntry(v *model.Snapshot, of *model.Ring, i *model.Instance) string {
	return fmt.Sprintf("%s, %s, heartbeat %s, timeout %s, %d tokens",
		i.State, i.Health, age(i, v), of.HeartbeatTimeout, i.Tokens)
}

// lost reports whether an instance has been silent for so long that forget accepts it.
func lost(v *model.Snapshot, of *model.Ring, i *model.Instance) bool {
	return i.Health == model.Unhealthy && i.Process() == nil && v.At.Sub(i.Heartbeat) > of.ForgetTimeout()
}

// forgetOrExplain returns the command that forgets an instance if ringctl would accept it, and else the one that
// explains its state.
func forgetOrExplain(v *model.Snapshot, of *model.Ring, i *model.Instance) string {
	switch {
	case !forgettable(v, of, i):
		return model.Command("explain member", []string{of.Name, i.ID})
	case forgettableElsewhere(v, of, i.ID):
		return model.Command("forget", []string{i.ID}, "--everywhere", "--dry-run")
	}
	return model.Command("forget", []string{of.Name, i.ID}, "--dry-run")
}

func forgettable(v *model.Snapshot, of *model.Ring, i *model.Instance) bool {
	if i.State == "LEAVING" && !v.EntryNeededUntil(of, i.ID).IsZero() {
		return false
	}
	return lost(v, of, i) && v.Judge(of, model.Hypothesis{Remove: []string{i.ID}, Leases: v.Probes().Leases}).OK()
}

// forgettableElsewhere reports whether a process has entries outside of a ring, and forget accepts all of them.
func forgettableElsewhere(v *model.Snapshot, of *model.Ring, id string) (found bool) {
	for n := range v.Rings {
		other := &v.Rings[n]
		if i, ok := other.Instance(id); ok && other.Key != of.Key {
			if !forgettable(v, other, i) || other.Store != of.Store {
				return false
			}
			found = true
		}
	}
	for n := range v.PartitionRings {
		found = found || slices.ContainsFunc(v.PartitionRings[n].AllOwners(), func(o model.Owner) bool {
			return o.Instance == id
		})
	}
	return found
}

func unhealthy(p *diagnosis, r Rule, v *model.Snapshot, of *model.Ring) {
	each(p, r, v, of, func(i *model.Instance) (string, string) {
		switch {
		case i.Health != model.Unhealthy || i.Heartbeat.IsZero() || (i.State == "LEAVING" && lost(v, of, i)):
			return "", ""
		case lost(v, of, i):
			return "its last heartbeat was " + age(i, v), forgetOrExplain(v, of, i)
		}
		return i.Evidence, forgetOrExplain(v, of, i)
	})
}

func duplicateAddress(p *diagnosis, r Rule, v *model.Snapshot, of *model.Ring) {
	byAddr := map[string][]*model.Instance{}
	for n := range of.Instances {
		// Instances that receive no calls register port 0, and may share a host.
		i := &of.Instances[n]
		if i.Addr != "" && !strings.HasSuffix(i.Addr, ":0") && !p.summedUp[entryKey{v, of.Name, i.ID}] {
			byAddr[i.Addr] = append(byAddr[i.Addr], i)
		}
	}
	for addr, is := range byAddr {
		if len(is) < 2 {
			continue
		}
		slices.SortStableFunc(is, func(a, b *model.Instance) int { return a.Heartbeat.Compare(b.Heartbeat) })
		f := Finding{Ring: of.Name, Subject: addr, Cause: fmt.Sprintf("%d instances have the address %s", len(is), addr),
			Fix: forgetOrExplain(v, of, is[0])}
		if is[0].Process() != nil {
			f.Cause += ", and their processes are running: give each its own address"
		}
		for _, i := range is {
			f.Evidence = append(f.Evidence, fmt.Sprintf("%s: heartbeat %s", i.ID, age(i, v)))
		}
		p.add(r, v, f)
	}
}

func duplicateID(p *diagnosis, r Rule, v *model.Snapshot, of *model.Ring) {
	each(p, r, v, of, func(i *model.Instance) (string, string) {
		if len(i.Namesakes) == 0 {
			return "", ""
		}
		return "the processes at " + model.JoinSome(i.Namesakes) + " have this ID", "ringctl members --gossip"
	})
}

func zeroHeartbeat(p *diagnosis, r Rule, v *model.Snapshot, of *model.Ring) {
	each(p, r, v, of, func(i *model.Instance) (string, string) {
		if !i.Heartbeat.IsZero() {
			return "", ""
		}
		return "it never sent a heartbeat", forgetOrExplain(v, of, i)
	})
}

func stuckLeaving(p *diagnosis, r Rule, v *model.Snapshot, of *model.Ring) {
	each(p, r, v, of, func(i *model.Instance) (string, string) {
		if i.State != "LEAVING" || !lost(v, of, i) {
			return "", ""
		}
		return "it was LEAVING when it sent its last heartbeat, " + age(i, v), forgetOrExplain(v, of, i)
	})
}

func stuckJoining(p *diagnosis, r Rule, v *model.Snapshot, of *model.Ring) {
	each(p, r, v, of, func(i *model.Instance) (string, string) {
		waiting := v.At.Sub(i.Registered)
		if i.State != "JOINING" && i.State != "PENDING" || i.Health != model.Healthy || i.Registered.IsZero() || waiting < 15*time.Minute {
			return "", ""
		}
		return fmt.Sprintf("it is %s, and registered %s ago", i.State, model.FormatAge(waiting)), model.Command("members", []string{of.Name}, "--state unhealthy")
	})
}

// usualTokens returns the most common number of tokens in a ring, and how many instances have it.
func usualTokens(of *model.Ring) (tokens, instances int) {
	count := map[int]int{}
	for _, i := range of.Instances {
		count[i.Tokens]++
	}
	for t, n := range count {
		if n > instances || n == instances && t > tokens {
			tokens, instances = t, n
		}
	}
	return tokens, instances
}

func noTokens(p *diagnosis, r Rule, v *model.Snapshot, of *model.Ring) {
	usual, _ := usualTokens(of)
	each(p, r, v, of, func(i *model.Instance) (string, string) {
		if usual == 0 || i.Tokens > 0 || i.State != "ACTIVE" || i.ReadOnly {
			return "", ""
		}
		return fmt.Sprintf("it is ACTIVE without tokens; others have %d", usual), model.Command("members", []string{of.Name}, "--tokens")
	})
}

func tokenCount(p *diagnosis, r Rule, v *model.Snapshot, of *model.Ring) {
	usual, n := usualTokens(of)
	each(p, r, v, of, func(i *model.Instance) (string, string) {
		if i.Tokens == usual || i.Tokens == 0 || 2*n <= len(of.Instances) {
			return "", ""
		}
		return fmt.Sprintf("it has %d tokens; most instances have %d", i.Tokens, usual), model.Command("members", []string{of.Name}, "--tokens")
	})
}

func duplicateTokens(p *diagnosis, r Rule, v *model.Snapshot, of *model.Ring) {
	pairs := map[string]int{}
	for _, d := range of.DuplicateTokens {
		pairs[strings.Join(d.Instances, " and ")]++
	}
	for holders, n := range pairs {
		p.add(r, v, Finding{Ring: of.Name, Subject: holders, Cause: fmt.Sprintf("they share %d tokens", n), Fix: model.Command("members", []string{of.Name}, "--tokens", "-o json")})
	}
}

func mixedZones(p *diagnosis, r Rule, v *model.Snapshot, of *model.Ring) {
	if len(of.Zones) < 2 || of.Zones[0].Name != "" {
		return
	}
	var without []string
	for _, i := range of.Instances {
		if i.Zone == "" {
			without = append(without, i.ID)
		}
	}
	p.add(r, v, Finding{Ring: of.Name, Cause: fmt.Sprintf("%d of %d instances have no zone", len(without), len(of.Instances)),
		Evidence: without[:min(len(without), 5)], Fix: model.Command("members", []string{of.Name})})
}

// zoneSpelling reports zones whose names differ only in letter case, spaces or punctuation, once for all rings.
func zoneSpelling(p *diagnosis, r Rule, v *model.Snapshot, of *model.Ring) {
	essence := func(name string) string {
		return strings.Map(func(c rune) rune {
			if unicode.IsLetter(c) || unicode.IsDigit(c) {
				return unicode.ToLower(c)
			}
			return -1
		}, name)
	}
	for _, usual := range of.Zones {
		for _, other := range of.Zones {
			isRarer := cmp.Or(cmp.Compare(other.Instances, usual.Instances), cmp.Compare(other.Name, usual.Name)) < 0
			if !isRarer || essence(other.Name) != essence(usual.Name) || essence(usual.Name) == "" {
				continue
			}
			var ids []string
			for n := range of.Instances {
				if of.Instances[n].Zone == other.Name {
					ids = append(ids, of.Instances[n].ID)
				}
			}
			p.add(r, v, Finding{Subject: "zone " + other.Name, Fix: model.Command("members", []string{of.Name}),
				Cause:    fmt.Sprintf("the zones %q and %q are probably the same", other.Name, usual.Name),
				Evidence: []string{fmt.Sprintf("%q is the zone of %s", other.Name, model.JoinSome(ids))}})
		}
	}
}

func zoneImbalance(p *diagnosis, r Rule, v *model.Snapshot, of *model.Ring) {
	if of.Stateless || !of.ZoneAware || len(of.Zones) < 2 {
		return
	}
	least, most := of.Zones[0], of.Zones[0]
	var all []string
	for _, z := range of.Zones {
		if z.Instances < least.Instances {
			least = z
		}
		if z.Instances > most.Instances {
			most = z
		}
		all = append(all, fmt.Sprintf("%s: %d instances", z.Name, z.Instances))
	}
	if most.Instances-least.Instances > max(1, most.Instances/5) {
		p.add(r, v, Finding{Ring: of.Name, Cause: fmt.Sprintf("zone %s has %d instances, zone %s has %d", least.Name, least.Instances, most.Name, most.Instances),
			Evidence: all, Fix: model.Command("members", []string{of.Name}, "--tokens")})
	}
}

func tooFewZones(p *diagnosis, r Rule, v *model.Snapshot, of *model.Ring) {
	if of.ZoneAware && of.Kind == model.KindQuorum && len(of.Zones) < of.ReplicationFactor {
		p.add(r, v, Finding{Ring: of.Name, Cause: fmt.Sprintf("%d zones for replication factor %d", len(of.Zones), of.ReplicationFactor), Fix: model.Command("explain quorum", []string{of.Name})})
	}
}

func tooFewMembers(p *diagnosis, r Rule, v *model.Snapshot, of *model.Ring) {
	if _, ok := reasonOf(of.Reasons, model.LimitFewerCopies); ok {
		p.add(r, v, Finding{Ring: of.Name, Cause: fmt.Sprintf("%s for replication factor %d", model.Plural(len(of.Instances), "instance"), of.ReplicationFactor), Fix: model.Command("explain quorum", []string{of.Name})})
	}
}

func unevenOwnership(p *diagnosis, r Rule, v *model.Snapshot, of *model.Ring) {
	if of.Stateless || of.Spread.MaxOverZoneMean <= 1.5 {
		return
	}
	busiest := &of.Instances[0]
	for n := range of.Instances {
		if of.Instances[n].Ownership > busiest.Ownership {
			busiest = &of.Instances[n]
		}
	}
	cause := fmt.Sprintf("the tokens of the busiest instance cover %.2f times the mean of its zone",
		of.Spread.MaxOverZoneMean)
	evidence := fmt.Sprintf("%s owns %s of the keys, the mean is %s", busiest.ID,
		humanize.Percent(busiest.EffectiveOwnership), humanize.Percent(of.MeanOwnership(busiest)))
	p.add(r, v, Finding{Ring: of.Name, Cause: cause,
		Evidence: []string{evidence}, Fix: model.Command("members", []string{of.Name}, "--tokens")})
}

// tombstoneGrace covers the exchanges in which nodes drop an expired tombstone.
const tombstoneGrace = 5 * time.Minute

func oldTombstone(p *diagnosis, r Rule, v *model.Snapshot, of *model.Ring) {
	for _, t := range of.Tombstones {
		if d := v.At.Sub(t.At); d > v.Probes().TombstoneLife()+tombstoneGrace && v.Mode != model.HTTP {
			p.add(r, v, Finding{Ring: of.Name, Subject: t.ID, Cause: fmt.Sprintf("it was removed %s ago, and its tombstone still spreads", model.FormatAge(d)), Fix: "ringctl views"})
		}
	}
}

func ringDeleted(p *diagnosis, r Rule, v *model.Snapshot, of *model.Ring) {
	if of.Deleted {
		p.add(r, v, Finding{Ring: of.Name, Cause: "the key " + of.Key + " is marked as deleted", Fix: model.Command("wait --for=healthy --ring", []string{of.Name})})
	}
}

func unknownHealth(p *diagnosis, r Rule, v *model.Snapshot, of *model.Ring) {
	each(p, r, v, of, func(i *model.Instance) (string, string) {
		if i.Health != model.HealthUnknown {
			return "", ""
		}
		return i.Evidence, "ringctl members --gossip"
	})
}
