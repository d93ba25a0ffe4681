package screen

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/humanize"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// copiesStyle returns the style of keys with a number of healthy copies.
func copiesStyle(t *widget.Theme, ring *model.Ring, healthy int) widget.Style {
	switch {
	case healthy >= ring.ReplicationFactor:
		return t.Good
	case healthy == 0, ring.Write != nil && healthy < ring.WritesNeeded(ring.ReplicationFactor):
		return t.Bad
	}
	return t.Warn
}

// replicationLines states the replication factor, the healthy copies of all keys, and the copying in progress.
func replicationLines(t *widget.Theme, s *viewmodel.Scene, ring *model.Ring, w int) []line {
	var out []line
	if len(ring.Copies) > 0 {
		head, text := ring.FactorText()+": ", model.CopiesText(ring.Copies)
		worst := copiesStyle(t, ring, ring.Copies[len(ring.Copies)-1].Healthy)
		out = []line{{{Style: t.Strong, Text: head}, {Style: worst, Text: text + "  "}}}
		room := w - widget.Width(head+text) - 2
		if room < -2 {
			out, room = append([]line{{{Style: t.Strong, Text: head}}}, wrapped(worst, "", worst, text, w)...), w-len(head)
		}
		if room >= 12 {
			out[0] = append(out[0], copiesBar(t, ring, min(room, 36))...)
		}
	}
	if text := copyingText(s, ring, ring.Instances...); text != "" {
		out = append(out, line{{Style: t.Info, Text: "Copying: " + text}})
	}
	return out
}

// copiesBar draws the shares of the keys side by side. Each has at least one cell.
func copiesBar(t *widget.Theme, ring *model.Ring, w int) (bar line) {
	left := w
	for n, share := range ring.Copies {
		later := len(ring.Copies) - 1 - n
		cells := ternary(later == 0, left, min(max(int(math.Round(share.Percent/100*float64(w))), 1), left-later))
		solid := share.Healthy >= ring.ReplicationFactor || t.Pictures
		glyph := ternary(solid, t.Glyph.Bar[len(t.Glyph.Bar)-1], t.Glyph.Track)
		bar = append(bar, widget.Span{Style: copiesStyle(t, ring, share.Healthy), Text: strings.Repeat(glyph, max(cells, 0))})
		left -= cells
	}
	return bar
}

// copyingText describes the spans that some instances of tempod are copying from others; "" if there are none.
func copyingText(s *viewmodel.Scene, ring *model.Ring, instances ...model.Instance) string {
	var lacking, comparing []string
	var missing int64
	for i := range instances {
		in := &instances[i]
		if n := s.Details.Replica(ring, in).Missing; n > 0 {
			lacking, missing = append(lacking, in.ID), missing+n
		} else if len(ring.CopyingFrom(in)) > 0 {
			comparing = append(comparing, in.ID)
		}
	}
	switch {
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
}

// peerMark returns the mark of an instance that shares keys with the selected one; "" for others.
func (s *selection) peerMark(t *widget.Theme, id string) (widget.Style, string) {
	switch {
	case !s.ring.IsHealthyCopy(s.in) && slices.Contains(s.Critical, id):
		return t.Warn, t.Glyph.Warn
	case slices.Contains(s.Peers, id):
		return t.Accent, t.Glyph.Bullet
	}
	return t.Text, ""
}

// peersRemark counts the marked instances, for the edge of a box.
func (s *selection) peersRemark(t *widget.Theme) string {
	if len(s.Peers) == 0 {
		return ""
	}
	mark := ternary(s.ring.IsHealthyCopy(s.in) || len(s.Critical) == 0, t.Glyph.Bullet, t.Glyph.Warn)
	return mark + " shares keys with " + count(len(s.Peers), "instance")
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
		return wrapped(ternary(up, t.Warn, t.Bad), ternary(up, t.Glyph.Warn, t.Glyph.Bad)+" ", t.Text, text, w)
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
	text := ternary(up, "It can fail. After that, losing ", "Now losing ") + strings.Join(next, ", and ") + "."
	if len(next) == 0 {
		text = ternary(up, "It can fail, and so can any one other instance.", "Any one other instance can still fail.")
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
	add("copies", t.Text, model.CopiesText(s.Copies))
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
