package screen

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// life describes one partition: its next step, its owners, its remaining steps, its Kafka lag and its recent changes.
type life struct {
	theme   *widget.Theme
	scene   *viewmodel.Scene
	feed    *viewmodel.Feed
	ring    *model.PartitionRing
	part    *model.Partition
	outlook *client.Outlook
	now     time.Time
	// compact leaves out the steps that are done.
	compact bool
	// inFull adds raw errors, on the page of the partition.
	inFull bool
}

func newLife(t *widget.Theme, s *viewmodel.Scene, feed *viewmodel.Feed, ring *model.PartitionRing, x *model.Partition,
	now time.Time) *life {
	return &life{theme: t, scene: s, feed: feed, ring: ring, part: x, outlook: outlookIn(s, ring, x), now: now}
}

// section is a part of the description, whose lines depend on the width.
type section struct {
	name  string
	lines func(w int) []line
}

// labelWidth is the width of the names of sections.
const labelWidth = 9

func label(t *widget.Theme, name string) line {
	return line{{Style: t.Dim, Text: fmt.Sprintf("%-*s", labelWidth, name)}}
}

// The sections stand in two columns from twoColumnsFrom on, and from twoColumnsIfShort on if one column is too long.
const (
	twoColumnsFrom    = 150
	twoColumnsIfShort = 110
)

// lines returns all sections for a canvas of a size. If they do not fit, the steps that are done are left out, and then
// the longest sections are shortened, so that each keeps its first line for as long as possible.
func (l *life) lines(w, h int) []line {
	next, owners, steps := section{"next", l.next}, section{"owners", l.owners}, section{"steps", l.steps}
	kafka, changes, keys := section{"Kafka", l.kafka}, section{"changes", l.changes}, section{"keys", l.keys}
	state := section{"state", l.state}
	all, needed := []section{next, owners, steps, kafka, keys, changes}, 0
	for _, s := range all[:len(all)-1] {
		needed += len(s.lines(w - labelWidth))
	}
	fits := needed+2 <= h
	if w < twoColumnsIfShort || (fits && w < twoColumnsFrom) {
		l.compact = !fits
		if !fits {
			return l.stack(w, h, next, owners, steps, kafka, changes)
		}
		return l.stack(w, h, next, owners, steps, kafka, keys, state, changes)
	}
	leftW := min(w/2+6, 88)
	l.compact = h < 10
	left, right := l.stack(leftW-2, h, next, owners, kafka, keys, state), l.stack(w-leftW, h, steps, changes)
	for y := range right {
		if y == len(left) {
			left = append(left, nil)
		}
		used := 0
		for _, span := range left[y] {
			used += widget.Width(span.Text)
		}
		left[y] = slices.Concat(left[y], line{{Text: strings.Repeat(" ", max(leftW-used, 1))}}, right[y])
	}
	return left
}

func (l *life) stack(w, h int, sections ...section) (out []line) {
	parts, total := make([][]line, len(sections)), 0
	for i, s := range sections {
		parts[i] = s.lines(w - labelWidth)
		total += len(parts[i])
	}
	spaced, shown := total+len(sections) <= h, make([]int, len(sections))
	for room, round := h, 0; room > 0 && round < total; round++ {
		for i := 0; i < len(parts) && room > 0; i++ {
			if shown[i] < len(parts[i]) {
				shown[i], room = shown[i]+1, room-1
			}
		}
	}
	for i, part := range parts {
		for y, text := range part[:shown[i]] {
			name := label(l.theme, ternary(y == 0, sections[i].name, ""))
			if y == shown[i]-1 && shown[i] < len(part) {
				text = append(slices.Clone(text), widget.Span{Style: l.theme.Dim, Text: " " + l.theme.Glyph.More})
			}
			out = append(out, clip(l.theme, append(name, text...), w))
		}
		if spaced && len(part) > 0 {
			out = append(out, nil)
		}
	}
	return out
}

// clip shortens a line to a width.
func clip(t *widget.Theme, l line, w int) (out line) {
	for _, span := range l {
		if widget.Width(span.Text) > w {
			span.Text = widget.Canvas{Theme: t}.Fit(span.Text, w)
		}
		out, w = append(out, span), w-widget.Width(span.Text)
	}
	return out
}

// stages shows where the partition is in its life, for the edge of a box.
func (l *life) stages() (out line) {
	t := l.theme
	for n, name := range []string{"PENDING", "ACTIVE", "INACTIVE", "removed"} {
		out = append(out, widget.Span{Style: t.Faint, Text: ternary(n == 0, " ", " "+t.Glyph.Right+" ")})
		if name == stateName(l.part) {
			out = append(out, widget.Span{Style: t.Strong, Text: "[" + name + "]"})
		} else {
			out = append(out, widget.Span{Style: t.Faint, Text: name})
		}
	}
	return append(out, widget.Span{Text: " "})
}

func (l *life) next(w int) []line {
	text, _ := l.outlook.Describe(l.now.Local())
	waits := l.outlook.Code == client.OutlookQueries || l.outlook.Code == client.OutlookQueriers
	if left := l.outlook.At.Sub(l.now); waits && left > 0 && l.outlook.Detail == "" {
		text += " (" + age(left+time.Second-1) + " left)"
	}
	return wrapped(l.theme.Text, "", outlookStyle(l.theme, l.outlook, l.part), text, w)
}

// owners lists the owners, those that are not healthy first.
func (l *life) owners(int) (out []line) {
	t, owners, idWidth, zoneWidth := l.theme, slices.Clone(l.part.Owners), 0, 0
	if len(owners) == 0 {
		return []line{{{Style: ternary(l.part.Verdict == model.Critical, t.Bad, t.Dim), Text: "none"}}}
	}
	slices.SortStableFunc(owners, func(a, b model.Owner) int { return healthRank(b.Health) - healthRank(a.Health) })
	for _, o := range owners {
		idWidth, zoneWidth = max(idWidth, widget.Width(o.ID)), max(zoneWidth, widget.Width(zone(o.Zone)))
	}
	instances, _ := findRing(l.scene, l.ring.InstanceRing)
	for _, o := range owners {
		sym, name, st := health(t, o.Health)
		note := "owner for " + since(l.now, o.Since)
		if instances != nil {
			if in, ok := instances.Instance(o.Instance); ok && o.Health != model.Healthy {
				note = in.Evidence
			} else if ok && o.State != "ACTIVE" {
				note = o.State
			}
		}
		out = append(out, line{{Style: st, Text: sym + " "}, {Style: t.Strong, Text: fmt.Sprintf("%-*s  ", idWidth, o.ID)},
			{Style: t.Zone(l.scene.Zone(o.Zone)), Text: fmt.Sprintf("%-*s  ", zoneWidth, zone(o.Zone))},
			{Style: st, Text: name + "  "}, {Style: t.Dim, Text: note}})
	}
	return out
}

// steps lists what remains until the partition is removed.
func (l *life) steps(w int) []line {
	t := l.theme
	switch {
	case !l.ring.HoldsData():
		return nil
	case len(l.outlook.Steps) > 0:
		steps := withLocalTimes(l.outlook.Steps, l.part.Since, l.outlook, l.now)
		current := max(slices.IndexFunc(steps, func(s client.DrainStep) bool { return !s.Done }), 0)
		return stageLines(t, steps[ternary(l.compact, current, 0):], w)
	case l.part.State == "PENDING":
		return wrapped(t.Dim, "", t.Text, "Its owners activate it. Press A to activate it at once.", w)
	case l.part.State == "ACTIVE" && l.part.Locked:
		return wrapped(t.Dim, "", t.Text, "To scale down, first press U to unlock it.", w)
	case l.part.State == "ACTIVE":
		if reasons := l.scene.Snap.JudgePartition(l.ring, l.part.ID, "INACTIVE"); len(reasons) > 0 {
			return wrapped(t.Dim, "", t.Text, "It must stay ACTIVE, because "+reasons[0].Text+".", w)
		}
		window := "for a time that the cluster does not report"
		if l.ring.WindowFrom() == model.SourceCluster && l.ring.Window() > 0 {
			window = "for " + age(l.ring.Window())
		}
		return wrapped(t.Dim, "", t.Text, "To scale down, press D, which makes all steps. Queries still need its "+
			"owners "+window+", and blocks must contain its data.", w)
	case l.scene.Details.TooLarge:
		return wrapped(t.Dim, "", t.Unknown, "unknown: this cluster is too large to read all views here; "+
			"run ringctl partitions", w)
	}
	return []line{{{Style: t.Unknown, Text: "unknown: not checked yet"}}}
}

// withLocalTimes rewrites the steps that name a time, so that they agree with the clock of the screen.
func withLocalTimes(steps []client.DrainStep, deactivated time.Time, o *client.Outlook,
	now time.Time) []client.DrainStep {
	steps = slices.Clone(steps)
	for i, step := range steps {
		switch {
		case step.Stage == client.DrainDeactivate && step.Done:
			steps[i].Text = since(now, deactivated) + " ago, at " + clock(deactivated)
		case step.Stage == client.DrainQuiet && o.Code == client.OutlookQueries:
			steps[i].Text = "queries need its owners for another " + age(max(o.At.Sub(now)+time.Second-1, 0))
		}
	}
	return steps
}

// kafka lists the consumers of the partition with their lag.
func (l *life) kafka(w int) (out []line) {
	t, read := l.theme, l.scene.Details.Outlooks
	switch {
	case !l.ring.HoldsData(), read == nil, read.Topic == nil && read.TopicErr == nil: // no topic is known
		return nil
	case read.TopicErr != nil && l.inFull:
		return wrapped(t.Dim, "", t.Unknown, "lag unknown: "+read.TopicErr.Error(), w)
	case read.TopicErr != nil:
		return wrapped(t.Dim, "", t.Unknown, "lag unknown: the topic could not be read; press Enter for the error", w)
	case slices.Contains(read.Topic.Unavailable, l.part.ID):
		return []line{{{Style: t.Bad, Text: "the partition has no leader"}}}
	}
	at := slices.IndexFunc(read.Topic.Partitions, func(p ringapi.LogPartition) bool { return p.ID == l.part.ID })
	if at < 0 {
		return []line{{{Style: t.Dim, Text: "the topic has no records for it"}}}
	}
	consumers, width := read.Topic.Partitions[at].Consumers, 0
	for _, c := range consumers {
		width = max(width, widget.Width(c.Group))
	}
	for _, c := range consumers {
		st, text := t.Text, "lag "+count(int(c.Lag), "record")
		switch {
		case c.LagUnknown:
			st, text = t.Unknown, "lag unknown"
		case c.Behind > 0:
			text += ", the oldest for " + age(time.Duration(c.Behind*float64(time.Second)))
		}
		if c.Instance == "" {
			st, text = ternary(c.Lag > 0, t.Warn, t.Dim), text+", no consumer"
		}
		out = append(out, line{{Style: t.Text, Text: fmt.Sprintf("%-*s  ", width, c.Group)}, {Style: st, Text: text}})
	}
	return out
}

func (l *life) changes(int) []line {
	id := partitionID(l.part)
	concerns := func(subject string) bool {
		return subject == id || slices.ContainsFunc(l.part.Owners, func(o model.Owner) bool { return o.ID == subject })
	}
	out := changeLines(l.theme, l.feed, func(en *viewmodel.Entry) bool {
		named := en.From == "partition "+id || en.To == "partition "+id // an owner that has come or gone
		return en.Key == l.ring.Key && (named || slices.ContainsFunc(en.IDs, concerns))
	})
	if len(out) == 0 {
		return []line{{{Style: l.theme.Dim, Text: "none since the dashboard started"}}}
	}
	return out
}

func (l *life) keys(w int) []line {
	x := l.part
	if x.State == client.StateGone {
		return nil
	}
	text := percent(x.Traffic) + " of new keys, with " + count(x.Tokens, "token")
	if measured := loadText(l.scene.Load.Member(l.ring.Key, partitionID(x))); measured != "" {
		text += "; " + measured
	}
	return wrapped(l.theme.Dim, "", l.theme.Text, text, w)
}

// state lists the states to which an operator can change the partition.
func (l *life) state(w int) []line {
	if l.part.Locked {
		text := "locked for " + since(l.now, l.part.LockedSince) + ", so it cannot change"
		return wrapped(l.theme.Dim, "", l.theme.Text, text, w)
	}
	from, _ := partition.ParseState(l.part.State)
	var names []string
	for _, to := range partition.Moves(from) {
		names = append(names, to.ShortName())
	}
	if len(names) == 0 {
		return nil
	}
	return wrapped(l.theme.Dim, "", l.theme.Text, "can become "+strings.Join(names, " or "), w)
}
