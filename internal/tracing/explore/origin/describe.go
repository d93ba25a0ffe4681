package origin

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/tracing/topology"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// Format formats a value of a side in the finding's unit.
func (f *Finding) Format(value float64) string {
	switch f.Unit {
	case "seconds":
		return tracetree.FormatDuration(fromSeconds(value))
	case "share":
		return tenths(100*value) + "%"
	case "calls":
		return tenths(value)
	}
	return tenths(value) + "/s"
}

func tenths(v float64) string {
	if v > 0 && v < 0.05 {
		return "<0.1"
	}
	return strconv.FormatFloat(math.Round(10*v)/10, 'f', -1, 64)
}

func (f *Finding) describe() string {
	values := f.Format(f.After.Value) + " instead of " + f.Format(f.Before.Value)
	operation := around("", f.Operation, " in ") + f.Service
	switch f.Kind {
	case Work:
		return f.sentence("%s takes %s for its own work", operation, values)
	case Way:
		return f.sentence("Calls %s spend %s on the way, outside the server's span", f.ends(), values)
	case Queue:
		return f.sentence("Messages %s wait %s longer", f.ends(), f.Format(f.After.Value-f.Before.Value))
	case Dependency:
		return f.sentence("Calls %s take %s", f.ends(), values)
	case Pool:
		return f.sentence("%s waits %s for a free connection in its own pool%s", f.Service, values,
			around(" for ", f.Target, ""))
	case MoreCalls:
		if f.Target == "" {
			return f.sentence("%s makes %s calls", operation, values)
		}
		return f.sentence("%s makes %s calls to %s", operation, values, f.Target)
	case FewerCalls:
		return f.sentence("%s has stopped calling %s: it does so in %s of its traces", operation, f.Target, values)
	case Errors:
		subject, whole := operation+" fails", "the traces"
		if f.Target != "" || len(f.Callers) > 0 {
			subject = "Calls " + f.ends() + " fail"
		}
		if f.Counted != "" {
			whole = "the requests of " + f.Counted
		}
		return f.sentence("%s in %s of %s", subject, values, whole)
	default:
		if f.Counted != "" {
			return f.sentence("%s has gone silent, after %s requests a second", f.Service, tenths(f.Before.Value))
		}
		if f.Target != "" {
			return f.sentence("%s has gone silent, and leaves %s of the messages in %s", f.Service, values, f.Target)
		}
		return f.sentence("%s has gone silent, and sends no span for %s of the calls to it", f.Service, values)
	}
}

func (f *Finding) describeSlowest() string {
	return f.sentence("The slowest requests lose the most time in %s, %s instead of %s", f.place(),
		f.Format(f.After.Value), f.Format(f.Before.Value))
}

func (f *Finding) describeQueue() string {
	return f.sentence("Requests queue in %s, for %s where the fastest take %s", f.place(),
		f.Format(f.After.Value), f.Format(f.Before.Value))
}

func (f *Finding) place() string {
	if f.Kind == Work {
		return around("", f.Operation, " of ") + f.Service
	}
	if f.Kind == Pool {
		return "the connection pool of " + f.Service
	}
	return "the calls " + f.ends()
}

func (f *Finding) sentence(format string, args ...any) string {
	if f.Detail == "" || f.Detail == f.Target {
		return fmt.Sprintf(format, args...) + f.extent() + "."
	}
	return fmt.Sprintf(format, args...) + f.extent() + ": " + f.Detail
}

// around returns a text between two others, or "" without the text.
func around(before, text, after string) string {
	if text == "" {
		return ""
	}
	return before + text + after
}

// extent names the clients or the instances that are affected, as the end of a sentence.
func (f *Finding) extent() string {
	switch p := f.Part; {
	case f.Outside && f.Clients == 2:
		return ", for both of its clients"
	case f.Outside && len(f.Callers) == f.Clients:
		return ", for all " + spelled(f.Clients) + " of its clients"
	case f.Outside:
		return fmt.Sprintf(", for %s of its %s clients", spelled(len(f.Callers)), spelled(f.Clients))
	case p == nil:
		return ""
	case p.New:
		return ", since version " + p.Names[0] + " of " + p.service
	case p.isInstance():
		return fmt.Sprintf(", in %s of %s %ss of %s (%s)", spelled(len(p.Names)), spelled(p.Of), p.Kind, p.service,
			topology.Some(p.Names))
	default:
		return fmt.Sprintf(", only in %s %s of %s", humanize.Noun(len(p.Names), p.Kind), topology.Some(p.Names), p.service)
	}
}

func spelled(n int) string {
	if words := strings.Fields("none one two three four five six seven eight nine"); n < len(words) {
		return words[n]
	}
	return strconv.Itoa(n)
}

// ends names the ends of the affected calls.
func (f *Finding) ends() string {
	switch {
	case f.Outside && f.Kind == Queue:
		return "in " + f.Target
	case f.Outside:
		return "to " + f.Target
	case f.Kind == Queue:
		return "to " + f.Service + " from " + topology.Some(f.Callers) + around(" in ", f.Target, "")
	case len(f.Callers) > 0 && len(f.Callees) > 0:
		return "to and from " + f.Service
	case len(f.Callers) > 0:
		return "to " + f.Service + " from " + topology.Some(f.Callers)
	case len(f.Callees) > 0:
		return "from " + f.Service + " to " + topology.Some(f.Callees)
	case f.Target == f.Service:
		return "to " + f.Target + around(" (", f.Operation, ")")
	}
	return "from " + f.Service + " to " + cmp.Or(f.Target, "an unnamed address") + around(" (", f.Operation, ")")
}

// Evidence returns the sentences that follow the summary: the time, the counts and the victims.
func (f *Finding) Evidence(clock func(time.Time) string) string {
	noun := "sampled traces"
	if f.Counted != "" {
		noun = "stored requests"
	}
	text := fmt.Sprintf("Seen in %d of %d %s.", f.After.Affected, f.After.Total, noun)
	if f.Since != nil {
		when := "Since " + clock(*f.Since)
		if f.Until != nil {
			when = "From " + clock(*f.Since) + " to " + clock(*f.Until)
		}
		text = fmt.Sprintf("%s in %d of %d %s, before in %d of %d.", when, f.After.Affected, f.After.Total, noun,
			f.Before.Affected, f.Before.Total)
		if f.After.Total == 0 {
			text = fmt.Sprintf("%s it has had no request, before %d.", when, f.Before.Total)
		}
	}
	if len(f.Victims) > 0 {
		text += " Also affected: " + topology.Some(f.Victims) + "."
	}
	return text
}

// Remark describes the size of the sample and, without items, the lack of evidence. The notes follow.
func (r *Result) Remark(clock func(time.Time) string) string {
	return strings.Join(r.remarks(clock), " ")
}

func (r *Result) remarks(clock func(time.Time) string) []string {
	traces := humanize.Count(r.Traces, "trace")
	text := "From a sample of " + traces + "."
	if len(r.Items) == 0 && r.Traces < leastTraces {
		text = "The origin is unknown: a sample of " + traces + " is too small to show a change."
	} else if len(r.Items) == 0 {
		text = "No origin found: a sample of " + traces + " shows no clear change for the worse."
	}
	if r.LastSpans != nil {
		text += " No service has had a request since " + clock(*r.LastSpans) + "."
	}
	return append([]string{text}, r.Notes...)
}

// Shown returns the items or, without any, where the slowest requests spend their time.
func (r *Result) Shown() []Finding {
	if r.Slowest != nil {
		return []Finding{*r.Slowest}
	}
	return r.Items
}

// Text describes the whole result in lines of plain text, with times in UTC.
func (r *Result) Text() string {
	clock := func(t time.Time) string { return t.UTC().Format(time.RFC3339) }
	describe := func(f *Finding) string {
		labels := [2]string{"before:", "after: "}
		if f.Since == nil {
			labels = [2]string{"fast:", "slow:"}
		}
		text := f.Summary + "\n   " + f.Evidence(clock) + "\n"
		for i, side := range []Side{f.Before, f.After} {
			if side.TraceID != "" {
				text += "   " + labels[i] + " trace " + side.TraceID + "\n"
			}
		}
		return text
	}
	var text string
	for i := range r.Items {
		text += fmt.Sprintf("%d. %s: %s", i+1, r.Items[i].Service, describe(&r.Items[i]))
	}
	text += strings.Join(r.remarks(clock), "\n") + "\n"
	if r.Slowest != nil {
		text += describe(r.Slowest)
	}
	return text
}
