package processes

import (
	"cmp"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/model"
)

// A timeline remembers at most mostRemembered processes that have left, each for rememberFor. The bound is for
// clusters in which every deploy gives the processes new names.
const (
	rememberFor    = time.Hour
	mostRemembered = 20
)

// Timeline follows the processes of a cluster. The zero value is ready. It is not safe for concurrent use.
type Timeline struct {
	last  []model.ProcessSummary
	lives map[string]*Lives // by process; nil before the first snapshot
}

// Processes returns the processes of the last snapshot by their IDs, and the processes that have left before it. The
// cluster itself forgets a departed process within minutes.
func (t *Timeline) Processes() []model.ProcessSummary { return t.last }

// Add returns one event for each process whose state has changed, however many rings it is in. The first snapshot has
// no events.
func (t *Timeline) Add(s *model.Snapshot) []model.Event {
	if s.IsUnrecorded() {
		return nil
	}
	before := map[string]model.ProcessSummary{}
	for _, p := range t.last {
		before[p.ID] = p
	}
	current := s.Processes()
	earlier := keepNames(current, t.last)
	t.last = withDeparted(current, earlier, s.At)
	isFirst := t.lives == nil
	lives := make(map[string]*Lives, len(t.last))
	var events []model.Event
	for _, p := range t.last {
		lives[p.ID] = cmp.Or(t.lives[p.ID], &Lives{})
		hasRestarted := lives[p.ID].Add(p.Node, p.State == model.ProcessUp, s.At)
		was, isKnown := before[p.ID]
		e := model.Event{At: s.At, Kind: model.ProcessChanged, ID: p.ID}
		switch {
		case isFirst, !isKnown && p.State == model.ProcessLeft: // or a tombstone has arrived late
		case p.State != was.State:
			e.From = cmp.Or(StateName(was.State), "new")
			e.To = StateName(p.State)
			e.Bad = Verdict(p.State) == model.Critical
			events = append(events, e)
		case hasRestarted:
			e.To = "restarted"
			events = append(events, e)
		}
	}
	t.lives = lives
	return events
}

// keepNames keeps one process from appearing as two. A process without gossip is known only by its URL while it is in
// no ring, as Tempo is during its start and its shutdown. So such a current process gets its earlier name, and such an
// earlier one is dropped when it has a name. keepNames returns the remaining earlier processes.
func keepNames(current, earlier []model.ProcessSummary) []model.ProcessSummary {
	isNameless := func(p model.ProcessSummary) bool { return p.Process != nil && p.ID == p.Process.URL }
	nameAt := func(all []model.ProcessSummary, url string) string {
		for _, p := range all {
			if p.Process != nil && p.Process.URL == url && !isNameless(p) {
				return p.ID
			}
		}
		return ""
	}
	for n, p := range current {
		if !isNameless(p) {
			continue
		}
		name := nameAt(earlier, p.ID)
		isTaken := slices.ContainsFunc(current, func(other model.ProcessSummary) bool { return other.ID == name })
		if name != "" && !isTaken {
			current[n].ID = name
		}
	}
	slices.SortFunc(current, byID)
	return slices.DeleteFunc(slices.Clone(earlier), func(p model.ProcessSummary) bool {
		return isNameless(p) && nameAt(current, p.ID) != ""
	})
}

func byID(a, b model.ProcessSummary) int { return cmp.Compare(a.ID, b.ID) }

// withDeparted adds the earlier processes that the current ones lack, as processes that have left.
func withDeparted(current, earlier []model.ProcessSummary, now time.Time) []model.ProcessSummary {
	var departed []model.ProcessSummary
	for _, p := range earlier {
		if _, isListed := slices.BinarySearchFunc(current, p, byID); isListed {
			continue
		}
		since := cmp.Or(p.Since, now)
		if p.State != model.ProcessLeft || now.Sub(since) < rememberFor {
			departed = append(departed, model.ProcessSummary{ID: p.ID, Zone: p.Zone, Roles: p.Roles, Ring: p.Ring,
				State: model.ProcessLeft, Since: since})
		}
	}
	if len(departed) == 0 {
		return current
	}
	// Each departure needs its event, so only those that were told before give way.
	told := 0
	slices.SortStableFunc(departed, func(a, b model.ProcessSummary) int { return b.Since.Compare(a.Since) })
	for _, p := range departed {
		at, _ := slices.BinarySearchFunc(earlier, p, byID)
		if earlier[at].State == model.ProcessLeft {
			told++
		}
		if earlier[at].State != model.ProcessLeft || told <= mostRemembered {
			current = append(current, p)
		}
	}
	slices.SortFunc(current, byID)
	return current
}

// Verdict returns how bad a state is. The steps of an orderly start or stop are warnings at most.
func Verdict(state model.ProcessState) model.Verdict {
	switch state {
	case model.ProcessUp, model.ProcessLeft:
		return model.OK
	case model.ProcessStopped, model.ProcessState(model.Stopping), model.ProcessState(model.Starting),
		model.ProcessState(model.CatchesUp), model.ProcessState(model.Unready):
		return model.Warning
	case model.ProcessState(model.NoResponse):
		return model.Unknown
	default:
		return model.Critical
	}
}

// IsEcho reports whether events of a kind only repeat, for one ring or for gossip, that a process has started, stopped
// or failed. A process in five rings causes a dozen of them when it dies.
func IsEcho(kind model.EventKind) bool {
	return slices.Contains([]model.EventKind{
		model.InstanceJoined, model.InstanceGone, model.InstanceState, model.InstanceHealth, model.InstanceAddr,
		model.InstanceTokens, model.PartitionOwnerHealth, model.RingVerdict,
		model.NodeJoined, model.NodeGone, model.NodeStateChanged,
	}, kind)
}

// IsDetail reports whether an event in the ring with a key is an echo, or concerns partitions that no tenant uses.
func IsDetail(s *model.Snapshot, kind model.EventKind, key string) bool {
	r, isOfPartitions := s.PartitionRing(key)
	return IsEcho(kind) || (isOfPartitions && r.Unused)
}
