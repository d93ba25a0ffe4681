package model

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// headlineWidth is the room for a line of a headline in 80 columns, beside the verdict and the margins of the
// dashboard.
const headlineWidth = 66

// String returns the verdict and the text in one line.
func (h Headline) String() string { return string(h.Verdict) + "  " + h.Text }

// Lines returns the text in lines of at most width characters, unless a single word is longer.
func (h Headline) Lines(width int) []string { return wrap(h.Text, width) }

func wrap(text string, width int) []string { return humanize.Wrap(text, width, utf8.RuneCountInString) }

func fitsHeadline(text string) bool {
	lines := wrap(text, headlineWidth)
	return len(lines) <= 2 &&
		!slices.ContainsFunc(lines, func(line string) bool { return utf8.RuneCountInString(line) > headlineWidth })
}

// sentence returns the longest wording that fits. The margin goes first, then names become counts, and at last the
// cause is cut; what works is always said.
func (h *Headline) sentence() string {
	join := func(parts ...string) string {
		return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "; ")
	}
	unseen := ""
	if len(h.Unseen) > 0 {
		unseen = "no " + enumerate(h.Unseen, "or") + " is visible"
	}
	effect := h.effect()
	cause := ""
	for _, byName := range []bool{true, false} {
		cause = join(cmp.Or(describeCauses(h.Causes, byName), h.Problem), h.refusals())
		switch { // one fault of the bucket often stalls all work, so only the most urgent stall is named
		case len(h.Stalls) == 0:
		case h.Stalls[0].Verdict == Critical: // first, so that it is never cut
			cause = join(h.Stalls[0].String(), cause)
		default:
			cause = join(cause, h.Stalls[0].String())
		}
		for _, text := range []string{
			join(cause, effect+h.margin(), unseen), join(cause, effect, unseen), join(cause, effect),
		} {
			if fitsHeadline(text) {
				return text
			}
		}
	}
	kept := []rune(cause)
	kept = kept[:min(len(kept), 2*headlineWidth)]
	for len(kept) > 0 && !fitsHeadline(join(string(kept)+"...", effect)) {
		kept = kept[:len(kept)-1]
	}
	return join(string(kept)+"...", effect)
}

// effect describes whether writes and queries work.
func (h *Headline) effect() string {
	verbs := map[Service]string{Working: "work", Unconfirmed: "should work", Unserved: "are not set up",
		MayFail: "may fail", Failing: "fail"}
	text := "writes " + verbs[h.Writes] + ", queries " + verbs[h.Queries]
	if h.Writes == h.Queries {
		text = "writes and queries " + verbs[h.Writes]
	}
	if (h.LimitedTenants > 0 || h.Refused != "") && !h.Writes.threatened() {
		text = "other " + text
	}
	// The name of a zone or a node does not say what ran there.
	namesPlace := len(h.Causes) > 0 && (h.Causes[0].Scope == OfZone || h.Causes[0].Scope == OfMachine)
	if len(h.lacking) > 0 && namesPlace {
		text += " (no " + enumerate(h.lacking, "or") + " is left)"
	}
	return text
}

// margin describes what the cluster can still lose. It is empty if requests or background work fail already.
func (h *Headline) margin() string {
	one := "any one"
	none := "any"
	if len(h.Causes) > 0 {
		one = "one more"
		none = "another"
	}
	isLimited := func(component string) bool { return h.limited[component] != nil }
	exhausted := slices.DeleteFunc(slices.Clone(h.exhausted), isLimited)
	tight := slices.DeleteFunc(slices.Clone(h.NoMargin), isLimited)
	limited := slices.Sorted(maps.Keys(h.limited))
	switch {
	case h.Writes.threatened(), h.Queries.threatened(), h.parts == 0, len(h.Stalls) > 0:
		return ""
	case len(exhausted) > 0:
		return ", but cannot lose another " + enumerate(exhausted, "or")
	case len(h.exhausted) > 0:
		return ", but " + h.limited[h.exhausted[0]].clause(h.exhausted[0])
	case h.noneMayStop, h.isHeld:
		return ", but cannot lose " + none + " process"
	case len(tight) > 0:
		return ", but cannot lose any " + enumerate(tight, "or") + someOf(", nor some ", limited)
	case len(limited) > 0:
		return ", but " + h.limited[limited[0]].clause(limited[0]) + someOf(", and cannot lose some ", limited[1:])
	case h.sound == product.Writes|product.Queries && !h.isDoubtful:
		return ", and can lose " + one + " process"
	}
	return ""
}

// someOf names components in the plural after a prefix. It is "" without components.
func someOf(prefix string, components []string) string {
	if len(components) == 0 {
		return ""
	}
	var nouns []string
	for _, component := range components {
		nouns = append(nouns, humanize.Noun(2, component))
	}
	return prefix + enumerate(nouns, "or")
}

// clause says which instances may stop, where only some may. noun names them.
func (l *Leeway) clause(noun string) string {
	switch {
	case l.Zone != "":
		return "can lose more " + humanize.Noun(2, noun) + " only in " + placeName(OfZone, []string{l.Zone})
	case len(l.Refused) <= min(len(l.MayStop), mostNamed):
		return "cannot lose " + enumerate(l.Refused, "or")
	case len(l.MayStop) <= mostNamed:
		return "can lose no " + noun + " except " + enumerate(l.MayStop, "or")
	}
	return fmt.Sprintf("cannot lose %d of its %s", len(l.Refused), Plural(len(l.Refused)+len(l.MayStop), noun))
}

// Limit says which instances of a ring may stop, if not all may; otherwise it is "". The reason follows if the quorums
// do not show it.
func (s *Snapshot) Limit(r *Ring) string {
	l := s.Leeway(r)
	margin, _ := smallerMargin(r.Write, r.Read)
	text := "cannot lose another instance"
	switch {
	case len(l.Refused) == 0:
		return ""
	case len(l.MayStop) > 0:
		text = l.clause("instance")
	case margin > 0 && l.isUnknown():
		return "may be unable to lose an instance: " + cmp.Or(unknowns[l.Objection.If], l.Objection.String())
	case len(l.Refused) == len(r.Instances) && len(s.absent(r)) == 0:
		text = "cannot lose any instance"
	}
	if margin > 0 {
		text += ": " + l.Objection.String()
	}
	return text
}

// enumerate joins words as in "a, b and c".
func enumerate(words []string, conjunction string) string {
	last := len(words) - 1
	if last < 1 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:last], ", ") + " " + conjunction + " " + words[last]
}

func requestNames(requests product.Requests) string {
	if requests == product.Writes {
		return "writes"
	}
	return "queries"
}

// String describes the cause, as in "zone c is down (5 processes)".
func (c Cause) String() string { return describeAlike([]Cause{c}, true) }

// describeCauses describes causes that are sorted by scope and trouble. Without byName, processes are only counted.
func describeCauses(causes []Cause, byName bool) string {
	var clauses []string
	for len(causes) > 0 {
		first := causes[0]
		isAlike := func(c Cause) bool { return c.Scope == first.Scope && c.Trouble == first.Trouble && !c.Partial }
		n := 1
		for !first.Partial && n < len(causes) && isAlike(causes[n]) {
			n++
		}
		clauses = append(clauses, describeAlike(causes[:n], byName))
		causes = causes[n:]
	}
	return strings.Join(clauses, ", ")
}

// mostNamed is the number of processes up to which a headline names them.
const mostNamed = 3

// describeAlike describes causes with the same scope and trouble in one clause.
func describeAlike(causes []Cause, byName bool) string {
	first := causes[0]
	var names []string
	processes := 0
	byNoun := map[string]int{}
	for _, c := range causes {
		names = append(names, c.Name)
		processes = processes + len(c.Processes)
		byNoun[c.noun]++
	}
	subject := enumerate(names, "and")
	several := len(names) > 1
	switch {
	case first.Scope == OfCluster:
		return "the cluster is split"
	case first.Scope == OfComponent:
		return "no " + enumerate(names, "or") + " is running"
	case first.Partial:
		return countProcesses(processes) + " in " + placeName(OfZone, names) + " " + first.Trouble.predicate(true)
	case first.Scope != OfProcess:
		return fmt.Sprintf("%s %s (%s)", placeName(first.Scope, names), first.Trouble.predicate(several),
			countProcesses(processes))
	case byName && len(names) <= mostNamed:
	case byNoun[""] > 0 || len(byNoun) > mostNamed:
		subject = countProcesses(len(names))
	default:
		names = nil
		for _, noun := range slices.Sorted(maps.Keys(byNoun)) {
			names = append(names, Plural(byNoun[noun], noun))
		}
		subject = enumerate(names, "and")
	}
	if first.Detail != "" {
		return subject + " " + first.Trouble.predicate(several) + " (" + first.Detail + ")"
	}
	return subject + " " + first.Trouble.predicate(several)
}

// placeName names zones or nodes, as in "zones a and b". Many names say that themselves, as "zone-a" does.
func placeName(scope Scope, names []string) string {
	if !slices.ContainsFunc(names, func(name string) bool { return !strings.HasPrefix(name, string(scope)) }) {
		return enumerate(names, "and")
	}
	return humanize.Noun(len(names), string(scope)) + " " + enumerate(names, "and")
}

func countProcesses(n int) string {
	if n == 1 {
		return "1 process"
	}
	return fmt.Sprintf("%d processes", n)
}

// predicate returns the words that follow one or several names.
func (t Trouble) predicate(several bool) string {
	forms := map[Trouble][2]string{
		Down:          {"is down", "are down"},
		NoResponse:    {"does not respond", "do not respond"},
		WrongClock:    {"has a wrong clock", "have wrong clocks"},
		CutOff:        {"is cut off", "are cut off"},
		CannotStore:   {"cannot write to its disk", "cannot write to their disks"},
		FailsWrites:   {"takes no writes", "take no writes"},
		LostSpans:     {"has lost spans", "have lost spans"},
		Stopping:      {"is shutting down", "are shutting down"},
		Starting:      {"is starting", "are starting"},
		Unready:       {"is not ready", "are not ready"},
		CatchesUp:     {"is catching up", "are catching up"},
		ReportsErrors: {"reports errors", "report errors"},
	}[t]
	if several {
		return forms[1]
	}
	return forms[0]
}
