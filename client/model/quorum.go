package model

import (
	"errors"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// QuorumOf judges a ring for ring.Write or ring.Read; nil means that it has no such quorum. In a ring of KindQuorum, a write
// needs the replicas of its key, and a query needs the whole ring: one range without a quorum fails some writes, but every
// query.
func QuorumOf(kind Kind, r *ring.Ring, op ring.Operation, now time.Time) *Quorum {
	if !kind.hasReplicas() || r.TokenCount() == 0 {
		return nil
	}
	if kind == KindReads {
		if op == ring.Write {
			return nil
		}
		return anyReplica(r, now)
	}
	q := &Quorum{Operation: "write", ZoneMargin: -1}
	if op == ring.Read {
		q.Operation = "read"
		r = r.Undrained()
	} else {
		r = r.Writable()
	}
	report := r.Quorum(op, now)
	q.Ranges = report.Ranges
	q.Margin = report.Worst
	for _, l := range report.Lost {
		q.RangesWithout += l.Ranges
		q.Blocking = append(q.Blocking, l.Unhealthy...)
	}
	q.Without = float64(report.LostKeys()) / (1 << 32) * 100
	q.OK = report.Ranges > 0 && len(report.Lost) == 0
	if report.Ranges == 0 {
		q.Margin = -1
		q.Error = ring.ErrEmptyRing.Error()
		return q
	}
	if op == ring.Read {
		q.readMargin(&report)
	}
	if r.Config().ZoneAwareness {
		q.ZoneMargin = max(q.Margin, -1)
	}
	slices.Sort(q.Blocking)
	q.Blocking = slices.Compact(q.Blocking)
	return q
}

// anyReplica judges a ring in which one healthy replica of a key is enough.
func anyReplica(r *ring.Ring, now time.Time) *Quorum {
	q := &Quorum{Operation: "read", ZoneMargin: -1, OK: true}
	q.Margin = min(r.Config().ReplicationFactor, len(r.Instances())) - 1
	healthy := map[string]bool{}
	var tokens []uint32
	for _, i := range r.Instances() {
		tokens = append(tokens, i.Tokens...)
		if i.IsHealthy(ring.Read, r.Config().HeartbeatTimeout, now) {
			healthy[i.ID] = true
		}
	}
	q.Ranges = len(tokens)
	if len(healthy) == len(r.Instances()) {
		return q
	}
	slices.Sort(tokens)
	all := allHealthy(r)
	lost := uint32(0)
	for n, token := range tokens {
		replicas := replicasOf(all, token-1, ring.Reporting)
		alive := 0
		for _, id := range replicas {
			if healthy[id] {
				alive++
			}
		}
		q.Margin = min(q.Margin, alive-1)
		if alive == 0 {
			q.RangesWithout++
			lost += token - tokens[(n+len(tokens)-1)%len(tokens)]
			q.Blocking = append(q.Blocking, replicas...)
		}
	}
	q.OK = q.RangesWithout == 0
	if q.Without = float64(lost) / (1 << 32) * 100; q.RangesWithout == q.Ranges {
		q.Without = 100
	}
	slices.Sort(q.Blocking)
	q.Blocking = slices.Compact(q.Blocking)
	return q
}

// readMargin replaces the margin of the worst range by the margin of the whole ring.
func (q *Quorum) readMargin(report *ring.QuorumReport) {
	q.Margin = report.Whole
	q.OK = report.WholeErr == nil
	if q.OK {
		q.Without = 0
		q.RangesWithout = 0
		q.Blocking = nil
		return
	}
	q.Without = 100
	var u *ring.UnhealthyError
	if errors.As(report.WholeErr, &u) {
		q.Margin = u.Live - u.Need
		q.Blocking = append(q.Blocking, u.Unhealthy...)
		return
	}
	q.Error = report.WholeErr.Error()
}
