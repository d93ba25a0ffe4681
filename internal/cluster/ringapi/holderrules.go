package ringapi

import (
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/support/humanize"
)

// This file decides from the records of disks whether acknowledged spans may be out of reach. tempod and ringctl
// share these rules, so that ringctl announces exactly the losses that tempod then records.
//
// docs/decisions/0032-absent-replicas.md explains the design.

// The values of [Holder].Ring.
const (
	HeldByIngesters  = "ingester"
	HeldByLiveStores = "live-store"
	HeldByKafka      = "kafka"
)

// HolderIsOpen reports whether a disk may have taken pushes that its record does not show. A replica cannot write its
// record before each acknowledgement, and must take spans while the bucket is down. So only a replica that has stopped
// in good order can say which times its spans have.
func HolderIsOpen(h *Holder) bool { return !h.Stopped && !h.InKafka && h.Ring != HeldByKafka }

// HolderOverlaps reports whether a holder may have spans between two times. The times of records that Kafka has lost
// say only when they were written. Nothing has read them, so their spans may have any timestamp.
func HolderOverlaps(h *Holder, from, to time.Time) bool {
	return HolderIsOpen(h) || h.Ring == HeldByKafka || (!h.From.After(to) && !h.To.Before(from))
}

// HolderIsNeeded is the rule by which replicas, queriers and ringctl decide whether a result is complete. unheard has
// all disks that the result has done without, and h is one of them. The result is complete if none of them is needed.
// A forgotten disk is never needed, because it cannot be brought back, but it still makes its partners needed.
func HolderIsNeeded(h *Holder, unheard []Holder) bool {
	return h.State != HolderForgotten && HolderQuorum(h, unheard) != nil
}

// HolderQuorum returns the holders with which h may have all copies of a span, including h. It returns nil if every
// span of h also has a copy on a disk outside away.
//
// For example, with three replicas for each key, two of them have acknowledged each span, so Copies is 2. One absent
// disk is then no quorum. Two are a quorum if their times overlap, unless the copies were in different zones and both
// disks are in one zone. Any disks may have shared keys, because the ring may have changed since.
func HolderQuorum(h *Holder, away []Holder) []Holder {
	for size := max(h.Copies, 1); size <= len(away); size++ {
		group, places := []Holder{*h}, map[string]bool{placeOf(h, h): true}
		if size == 1 {
			return group
		}
		larger := false
		for i := range away {
			other := &away[i]
			if other.Disk == h.Disk || !mayShare(h, other) {
				continue
			}
			if other.Copies > size {
				larger = true
			} else if place := placeOf(other, h); place != placeOf(h, h) {
				group, places[place] = append(group, *other), true
			}
		}
		if len(places) >= size {
			return group
		}
		if !larger {
			break
		}
	}
	return nil
}

func mayShare(a, b *Holder) bool {
	return a.Ring == b.Ring && a.Partition == b.Partition && (HolderIsOpen(b) || HolderOverlaps(a, b.From, b.To))
}

// placeOf returns the unit that has at most one copy of a span which two holders share.
func placeOf(h, other *Holder) string {
	if h.ZoneAware && other.ZoneAware && h.Zone != "" {
		return "zone " + h.Zone
	}
	return "disk " + h.Disk
}

// LostHolders returns the disks in gone that may have the only copies of spans, if no disk in gone returns.
func LostHolders(gone []Holder) (lost []Holder) {
	for i := range gone {
		if h := &gone[i]; !h.InKafka && h.State != HolderUploaded && HolderQuorum(h, gone) != nil {
			lost = append(lost, *h)
		}
	}
	return lost
}

// HolderExtent describes the spans of some holders, such as "from 2030-01-02 10:00 to 10:20 UTC, for up to 50 % of the
// keys".
func HolderExtent(all ...Holder) string {
	from, to, percent := all[0].From, all[0].To, 0
	for _, h := range all {
		from, to = slices.MinFunc([]time.Time{from, h.From}, time.Time.Compare),
			slices.MaxFunc([]time.Time{to, h.To}, time.Time.Compare)
		percent += h.KeysPercent
	}
	const dayAndTime = "2006-01-02 15:04"
	from, to = from.UTC(), to.UTC()
	end := to.Format(dayAndTime)
	if from.Format(time.DateOnly) == to.Format(time.DateOnly) {
		end = to.Format("15:04")
	}
	text := fmt.Sprintf("from %s to %s UTC", from.Format(dayAndTime), end)
	switch first := all[0]; {
	case first.Ring != HeldByIngesters && first.Partition >= 0 && !slices.ContainsFunc(all, func(h Holder) bool {
		return h.Ring != first.Ring || h.Partition != first.Partition
	}):
		return fmt.Sprintf("%s, in partition %d", text, first.Partition)
	case percent > 0: // each lost key is on at least as many of the disks as it has copies
		copies := slices.MinFunc(all, func(a, b Holder) int { return a.Copies - b.Copies }).Copies
		copies = max(1, min(copies, len(all)))
		return fmt.Sprintf("%s, for up to %d %% of the keys", text, min(100, (percent+copies-1)/copies))
	}
	return text
}

// AbsentNames returns the names of some absences, sorted and each once.
func AbsentNames(all []Absence) (names []string) {
	for i := range all {
		names = append(names, all[i].Name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// AbsentHolders returns the records of some absences.
func AbsentHolders(all []Absence) (records []Holder) {
	for i := range all {
		records = append(records, all[i].Holder)
	}
	return records
}

// DescribeAbsences names some absent disks, and the spans that depend on them.
func DescribeAbsences(all []Absence) string {
	return fmt.Sprintf("%s, with spans %s", humanize.List(AbsentNames(all), 5), HolderExtent(AbsentHolders(all)...))
}

// GiveUp returns the request that forgets some disks, whatever that loses.
func GiveUp(all []Absence) ForgetDisks {
	req := ForgetDisks{Versions: map[string]int64{}, AcceptLoss: true}
	for i := range all {
		req.Versions[all[i].Disk] = all[i].Version
	}
	return req
}
