package screen

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// replicationLines states the replication factor, the healthy copies of all keys, what else the ring can lose, the
// absent replicas, and the copying in progress. pic may be nil.
func replicationLines(t *widget.Theme, s *viewmodel.Scene, ring *model.Ring, pic *picture, w int) []line {
	var out []line
	if pic != nil && (len(ring.Copies) > 0 || pic.OfPartitionRing()) {
		copies, head := pic.CopiesFact(), ternary(pic.OfPartitionRing(), "Its partitions", ring.FactorText())+": "
		_, st := verdict(t, copies.Verdict)
		st.Attr &^= widget.Underline
		for n, l := range wrapClauses(head+copies.Text, w) {
			if rest, ok := strings.CutPrefix(l, head); ok && n == 0 {
				out = append(out, line{{Style: t.Strong, Text: head}, {Style: st, Text: rest}})
			} else {
				out = append(out, line{{Style: st, Text: l}})
			}
		}
		margin := pic.MarginFact()
		_, st = verdict(t, margin.Verdict)
		out = append(out, wrapped(st, "", st, margin.Text, w)...)
	}
	for _, text := range s.Snap.AbsentLines(ring.Name) {
		out = append(out, wrapped(t.Warn, "", t.Warn, "A"+strings.TrimPrefix(text, "a"), w)...)
	}
	if text := copyingText(s, ring, ring.Instances...); text != "" {
		out = append(out, line{{Style: t.Info, Text: "Copying: " + text}})
	}
	return out
}

// copyingText describes the spans that some instances of tempod are copying from others; "" if there are none.
func copyingText(s *viewmodel.Scene, ring *model.Ring, instances ...model.Instance) string {
	var lacking, comparing []string
	var missing int64
	var longest client.ReplicaStatus
	for i := range instances {
		in := &instances[i]
		status := s.Details.Replica(ring, in)
		if status.SecondsLeft > longest.SecondsLeft {
			longest = status
		}
		if n := status.SpansLeft(); n > 0 {
			lacking, missing = append(lacking, in.ID), missing+n
		} else if len(ring.CopyingFrom(in)) > 0 {
			comparing = append(comparing, in.ID)
		}
	}
	switch {
	case missing > 0 && longest.SecondsLeft > 0:
		return count(int(missing), "span") + " left to copy to " + humanize.List(lacking, 2) + ", " + longest.TimeLeft()
	case missing > 0:
		return count(int(missing), "span") + " left to copy to " + humanize.List(lacking, 2)
	case len(comparing) > 0:
		return "not yet complete on " + humanize.List(comparing, 2)
	}
	return ""
}

// selection is the selected instance with the keys that it shares.
type selection struct {
	model.Overlap
	ring *model.Ring
	in   *model.Instance
	// objection is the reason of can-stop against its stop, if any.
	objection string
	// anyMayStop is the number of instances that can-stop allows to stop together, whichever they are.
	anyMayStop int
}

// peerMark returns the mark of an instance that has failed, or that shares keys with the selected one; "" for others.
func (s *selection) peerMark(t *widget.Theme, in *model.Instance) (widget.Style, string) {
	switch {
	case in.Health != model.Healthy:
		sym, _, st := health(t, in.Health)
		return st, sym
	case slices.Contains(s.Peers, in.ID):
		return t.Accent, t.Glyph.Bullet
	}
	return t.Text, ""
}

// peersRemark counts the marked instances, for the edge of a box.
func (s *selection) peersRemark(t *widget.Theme) string {
	if len(s.Peers) == 0 {
		return ""
	}
	return t.Glyph.Bullet + " shares keys with " + count(len(s.Peers), "instance")
}

// quorumLines tells which further failure would break a quorum.
func (s *selection) quorumLines(t *widget.Theme, w int) []line {
	up, kind := s.ring.IsHealthyCopy(s.in), ternary(s.ring.Write == nil, "read", "write")
	queriesFail := s.QueryMargin != nil && *s.QueryMargin < 0
	switch {
	case len(s.Copies) == 0:
		return wrapped(t.Dim, "", t.Dim, "It stores no keys for new writes.", w)
	case s.Lost > 0 || queriesFail:
		var effects []string
		if s.Lost > 0 {
			effects = append(effects, percent(s.Lost)+" of all keys "+ternary(up, "lose their ", "have no ")+kind+" quorum")
		}
		if queriesFail {
			effects = append(effects, "queries fail")
		}
		text := ternary(up, "If it fails, ", "Without it, ") + strings.Join(effects, " and ") + "."
		return wrapped(t.Bad, ternary(up, "", t.Glyph.Bad+" "), t.Text, text, w)
	case up && s.objection != "":
		return wrapped(t.Warn, t.Glyph.Warn+" ", t.Text, "It cannot stop now: "+s.objection+".", w)
	}
	var next []string
	if n := len(s.Critical); n > 0 {
		who := "any of " + humanize.List(s.Critical, 3)
		switch {
		case n == 1:
			who = s.Critical[0]
		case n == len(s.Peers):
			who = fmt.Sprintf("any of its %d peers", n)
		}
		next = append(next, who+" breaks a "+kind+" quorum")
	}
	if s.QueryMargin != nil && *s.QueryMargin == 0 {
		next = append(next, ternary(s.ring.ZoneAware, "any instance in another zone", "any instance")+" breaks queries")
	}
	text := ternary(up, "The ring can lose it. After that, losing ", "Now losing ") + strings.Join(next, ", and ") + "."
	switch {
	case len(next) > 0:
	case s.anyMayStop < ternary(up, 2, 1):
		text = ternary(up, "The ring can lose it.", "The ring keeps its quorums without it.")
	default:
		text = "The ring can " + ternary(up, "lose it, and", "still lose") + " any one other instance."
	}
	safe := up || len(next) == 0
	return wrapped(ternary(safe, t.Good, t.Warn), ternary(safe, t.Glyph.Good, t.Glyph.Warn)+" ", t.Text, text, w)
}

// selectionLines describes the selected instance, the most important first.
func (r *Ring) selectionLines(t *widget.Theme, s *selection, replicates bool, env Env, w int) (out []line) {
	in := s.in
	if replicates {
		out = s.quorumLines(t, w)
	}
	add := func(name string, st widget.Style, text string) {
		if text != "" {
			out = append(out, wrapped(t.Dim, fmt.Sprintf("%-*s", labelWidth, name), st, text, w)...)
		}
	}
	if in.Health != model.Healthy {
		_, _, st := health(t, in.Health)
		add("health", st, in.Evidence)
	}
	add("copying", t.Info, copyingText(r.scene, s.ring, *in))
	add("its keys", t.Text, model.CopiesText(s.Copies))
	add("load", t.Text, loadText(r.scene.Load.Member(r.key, in.ID)))
	if len(s.Copies) > 0 {
		out = append(out, append(label(t, "ranges"), r.ranges(t, w-labelWidth)...))
	}
	add("peers", t.Text, humanize.List(s.Peers, 12))
	registered := ternary(in.Registered.IsZero(), "", ", registered "+since(env.Now, in.Registered)+" ago")
	add("address", t.Text, in.Addr+registered)
	for n, l := range changeLines(t, r.feed, func(en *viewmodel.Entry) bool {
		return en.Key == r.key && slices.Contains(en.IDs, in.ID)
	}) {
		out = append(out, append(label(t, ternary(n == 0, "changes", "")), l...))
	}
	return out
}

// ranges draws the key space from left to right, and marks a sample of the keys that the selected instance stores.
func (r *Ring) ranges(t *widget.Theme, w int) (out line) {
	ring, m := findRing(r.scene, r.key)
	style := t.Zone(r.scene.Zone(ring.Instances[r.selected()].Zone))
	for x := range w {
		stored := 0
		slots := m.Points[x*viewmodel.Slots/w : max((x+1)*viewmodel.Slots/w, x*viewmodel.Slots/w+1)]
		for i := range slots {
			if slices.Contains(slots[i].Replicas[:], int32(r.selected())) {
				stored++
			}
		}
		if stored == 0 {
			out = append(out, widget.Span{Style: t.Faint, Text: t.Glyph.Separator})
		} else {
			out = append(out, widget.Span{Style: style, Text: t.Glyph.Spark[stored*(len(t.Glyph.Spark)-2)/len(slots)]})
		}
	}
	return out
}

// maxChanges is the number of recent changes that are listed for the selected row.
const maxChanges = 12

// changeLines lists the matching entries of the feed, the newest first.
func changeLines(t *widget.Theme, feed *viewmodel.Feed, matches func(*viewmodel.Entry) bool) (out []line) {
	if feed == nil {
		return nil
	}
	for i := len(feed.Entries) - 1; i >= 0 && len(out) < maxChanges; i-- {
		if en := &feed.Entries[i]; matches(en) {
			text := kindText(en.Kind) + " " + transition(t, en)
			switch en.Kind {
			case model.PartitionOwnerAdded, model.PartitionOwnerGone:
				text = kindText(en.Kind) + ": " + en.Subject()
			case model.PartitionOwnerHealth:
				text = en.Subject() + ": " + transition(t, en)
			default: // it is about the selected row itself
			}
			out = append(out, line{{Style: t.Dim, Text: clock(en.First) + "  "},
				{Style: ternary(en.Bad, t.Warn, t.Text), Text: text}})
		}
	}
	return out
}
