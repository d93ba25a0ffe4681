package tracetree

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/topology"
)

// Label returns what a row shows after the name of a span: the statement, the peer or the route; "" if there is none.
func (s *Span) Label() string {
	if s.Kind != "server" {
		return topology.CallOf(s.Kind, s.Name, s.Attributes).Label(s.Name)
	}
	if strings.Contains(s.Name, "/") {
		return ""
	}
	return topology.Text(s.Attributes, "http.route", "url.path")
}

// Run is some consecutive siblings that one row can stand for.
type Run struct {
	// End is the index after the last sibling and its descendants.
	End int `json:"end"`
	// Text describes the siblings, as in "81x SELECT" or "4 short spans". Label is what they have in common.
	Text  string `json:"text"`
	Label string `json:"label,omitempty"`
	// Offset and Duration reach from the first start to the last end.
	Offset   time.Duration `json:"offset"`
	Duration time.Duration `json:"duration"`
	// Busy is the part of Duration in which one of the siblings ran. It is the figure to show, because the gaps between
	// sixty queries are the time of their caller.
	Busy time.Duration `json:"busy"`
}

const (
	// A run has at least this many short spans, such as middleware, or repetitions, such as an N+1 query.
	leastShort, leastRepeated = 3, 5
	// A short span takes at most this part of its trace, which is about one column of a timeline.
	shortPart = 50
	// A repetition that takes this many times as long as the median keeps a row of its own.
	outlier = 5
)

// Runs returns the runs by the index of their first span. Two runs are apart, or one is below a span of the other.
// No run hides a failure, a link, or a repetition that is much slower than the others.
func (t *Trace) Runs() map[int]Run {
	runs := map[int]Run{}
	for p := range t.Spans {
		var children []int
		for c := p + 1; c < t.Spans[p].End; c = t.Spans[c].End {
			children = append(children, c)
		}
		if len(children) >= leastShort {
			t.addRuns(runs, children)
		}
	}
	return runs
}

func (t *Trace) addRuns(runs map[int]Run, siblings []int) {
	type likeness struct{ service, name, label string }
	likes, durations := make([]likeness, len(siblings)), map[likeness][]time.Duration{}
	for n, i := range siblings {
		s := &t.Spans[i]
		likes[n] = likeness{s.Service, topology.Fold(s.Name), topology.Fold(s.Label())}
		durations[likes[n]] = append(durations[likes[n]], s.Duration)
	}
	for _, all := range durations {
		slices.Sort(all)
	}
	// count returns the number of consecutive siblings that may be hidden and meet a condition.
	count := func(from int, fits func(n int, s *Span) bool) int {
		for n := from; n < len(siblings); n++ {
			if s := &t.Spans[siblings[n]]; s.Failed() || s.ErrorsBelow > 0 || len(s.Links) > 0 || !fits(n, s) {
				return n - from
			}
		}
		return len(siblings) - from
	}
	for from := 0; from < len(siblings); {
		like, usual := likes[from], durations[likes[from]]
		size := count(from, func(n int, s *Span) bool {
			return likes[n] == like && s.Duration <= max(outlier*usual[len(usual)/2], t.Duration/shortPart)
		})
		run := Run{Text: fmt.Sprintf("%dx %s", size, like.name), Label: like.label}
		if size < leastRepeated {
			size = count(from, func(n int, s *Span) bool {
				isLocal := (s.Kind == "internal" || s.Kind == "unspecified") && s.End == siblings[n]+1
				return isLocal && s.Service == like.service && s.Duration <= t.Duration/shortPart
			})
			run = Run{Text: fmt.Sprintf("%d short spans", size), Label: like.name + ", ..."}
		}
		if size < leastShort {
			from++
			continue
		}
		runs[siblings[from]] = t.spanning(run, siblings[from:from+size])
		from += size
	}
}

// spanning completes a run with the times of its members.
func (t *Trace) spanning(run Run, members []int) Run {
	first := &t.Spans[members[0]]
	from, to := first.Offset, first.Offset
	for _, i := range members { // siblings are sorted by their start
		s := &t.Spans[i]
		run.Busy += max(s.Offset+s.Duration-max(s.Offset, to), 0)
		from, to, run.End = min(from, s.Offset), max(to, s.Offset+s.Duration), s.End
	}
	run.Offset, run.Duration = from, to-from
	label := first.Label()
	if label != "" && !slices.ContainsFunc(members, func(i int) bool { return t.Spans[i].Label() != label }) {
		run.Label = label // nothing in it needs to be folded
	}
	return run
}
