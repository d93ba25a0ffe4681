// Package census describes the disks that a query may need, and what its result lacks without them. Package register
// collects them, and a querier judges its responses by them.
package census

import (
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/support/shell"
)

// Disk is a disk that may have spans which a query does not find in its list of blocks.
type Disk struct {
	ringapi.Absence
	Mark uint64 // its ID as a number
	// Serves says that it is a healthy member. Responds says that its process has answered a call just now.
	Serves, Responds bool
	// UploadAge is set in the state [ringapi.HolderUploaded]. A list of blocks that is no older has the disk's spans.
	UploadAge time.Duration
}

// Holders returns the records of some disks.
func Holders(disks []Disk) []ringapi.Holder { return ringapi.AbsentHolders(Absences(disks)) }

// Absences returns some disks as ringctl sees them.
func Absences(disks []Disk) (all []ringapi.Absence) {
	for i := range disks {
		all = append(all, disks[i].Absence)
	}
	return all
}

// Needed returns the disks without which a result may lack acknowledged spans, given all disks that it has not heard.
func Needed(unheard []Disk) []Disk {
	records := Holders(unheard)
	return slices.DeleteFunc(slices.Clone(unheard), func(d Disk) bool {
		return !ringapi.HolderIsNeeded(&d.Holder, records)
	})
}

// Gaps describes what a result lacks without some needed disks, and how to get it back.
func Gaps(needed []Disk) (gaps []gap.Gap) {
	var unseen, members, absent, down []Disk
	for _, d := range needed {
		switch {
		case d.Ring == ringapi.HeldByKafka:
			gaps = append(gaps, gap.New(gap.Unreadable, "lost spans %s, which Kafka has deleted before they were in a "+
				"block; accept that with: ringctl forget %s --force", ringapi.HolderExtent(d.Holder), shell.Quote(d.Name)))
		case !d.InRing && d.Responds:
			unseen = append(unseen, d)
		case !d.InRing:
			absent = append(absent, d)
		case !d.Serves && !d.Responds && !d.To.IsZero():
			down, members = append(down, d), append(members, d)
		default:
			members = append(members, d)
		}
	}
	names := func(disks []Disk) []string { return ringapi.AbsentNames(Absences(disks)) }
	switch {
	case len(unseen) > 0:
		gaps = append(gaps, gap.New(gap.OtherView, "recent spans of replicas that run, but that the ring of this querier "+
			"lacks: %s; see: ringctl doctor", Names(unseen)))
	case len(absent) > 0:
		absent = append(absent, down...)
		gaps = append(gaps, gap.New(gap.Unreachable, "recent spans of absent replicas: %s; %s",
			ringapi.DescribeAbsences(Absences(absent)), wayOut(names(absent))))
		members = slices.DeleteFunc(members, func(d Disk) bool { return slices.Contains(names(down), d.Name) })
	}
	if len(members) > 0 {
		gaps = append(gaps, gap.New(gap.Unreachable, "recent spans of replicas that are unhealthy or do not respond: %s; "+
			"see: ringctl status", Names(members)))
	}
	return gaps
}

// wayOut returns the advice for a query that needs disks whose processes are down.
func wayOut(names []string) string {
	if len(names) > 5 {
		return "see: ringctl doctor"
	}
	for i := range names {
		names[i] = shell.Quote(names[i])
	}
	return "bring them back with their disks, or give the spans up with: ringctl forget --everywhere " +
		strings.Join(names, " ") + " --force"
}

// Names lists the first names of some disks.
func Names(disks []Disk) string { return humanize.List(ringapi.AbsentNames(Absences(disks)), 5) }
