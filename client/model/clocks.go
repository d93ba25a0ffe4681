package model

import (
	"slices"
	"time"
)

// Heartbeats cannot tell a clock that is behind from a network that is slow, or say which of two clocks is wrong. So
// processes also report their time, and the majority decides.

// Clock is the time of a process, as compared with the clock of this machine.
type Clock struct {
	// Known is false if the process does not report its time.
	Known bool
	// Ahead is negative for a clock that is behind, and 0 for one that agrees to within [MaxSkew].
	Ahead time.Duration
}

// ClockOf compares the time that a process has reported with the time at which its report has arrived.
func ClockOf(reported, arrived time.Time) Clock {
	ahead := reported.Sub(arrived).Round(time.Second)
	if reported.IsZero() || ahead.Abs() <= MaxSkew {
		return Clock{Known: !reported.IsZero()}
	}
	return Clock{Known: true, Ahead: ahead}
}

// isMisdated reports whether the heartbeat of an instance looks old, or is in the future, because the clock of its
// process differs from the clock of this machine.
func (i *Instance) isMisdated(r *Ring) bool {
	if i.process == nil || i.Heartbeat.IsZero() {
		return false
	}
	ahead := i.process.Clock.Ahead
	isPostdated := ahead > 0 && time.Duration(i.HeartbeatAge) < -MaxSkew
	isBackdated := ahead < 0 && i.HeartbeatAge > r.HeartbeatTimeout
	return isPostdated || isBackdated
}

// ClusterClock returns the clock that most processes have. This machine has a vote too, if any process agrees with it.
// So Ahead is 0 unless the clock of this machine is wrong.
func (p *Probes) ClusterClock() Clock {
	var all []time.Duration
	for _, process := range p.Processes {
		if process.Clock.Known {
			all = append(all, process.Clock.Ahead)
		}
	}
	if slices.Contains(all, 0) {
		all = append(all, 0)
	}
	slices.Sort(all)
	best := Clock{}
	most := 0
	to := 0
	for from := 0; from < len(all); from = to {
		for to < len(all) && all[to]-all[from] <= MaxSkew {
			to++
		}
		if to-from > most || (to-from == most && all[from] == 0) {
			best = Clock{Known: true, Ahead: all[from]}
			most = to - from
		}
	}
	return best
}

// WrongClocks returns the processes whose clocks differ from [Probes.ClusterClock], and by how much they are ahead.
func (p *Probes) WrongClocks() map[*Process]time.Duration {
	wrong := map[*Process]time.Duration{}
	cluster := p.ClusterClock()
	for _, process := range p.Processes {
		if ahead := process.Clock.Ahead - cluster.Ahead; process.Clock.Known && ahead.Abs() > MaxSkew {
			wrong[process] = ahead
		}
	}
	return wrong
}

// ThisMachine is the name of the [Cause] for a wrong clock of the machine that reads the cluster.
const ThisMachine = "this machine"

// blameOwnClock makes one cause of the processes that seem to have a wrong clock, if this machine has one instead.
func (s *Snapshot) blameOwnClock(causes []Cause) []Cause {
	isAffected := func(c Cause) bool { return c.Trouble == WrongClock }
	if !slices.ContainsFunc(causes, isAffected) || s.Probes().ClusterClock().Ahead == 0 {
		return causes
	}
	own := Cause{Scope: OfProcess, Name: ThisMachine, Trouble: WrongClock}
	for _, c := range causes {
		if isAffected(c) {
			own.add(c.Processes, c.Parts)
		}
	}
	return append(slices.DeleteFunc(causes, isAffected), own)
}
