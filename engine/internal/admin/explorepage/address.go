package explorepage

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/tracing/explore"
)

// inputError is a mistake in an address.
type inputError struct{ error }

func invalid(format string, args ...any) error { return inputError{fmt.Errorf(format, args...)} }

// address is the whole state of a view: the parameters of its link. Loading a view replaces what depends on the reader
// or on a lookup, such as a time without a zone, so that the link shows the same to everyone.
type address struct {
	values url.Values
	now    time.Time // in the zone of the browser
	explore.Range
}

// defaultRange is the age of the oldest spans in a view without a range.
const defaultRange = "1h"

// shared are the parameters that stay from one view to the next.
var shared = []string{"tenant", "environment", "namespace", "from", "to", "service", "operation"}

// parseAddress returns an address that can be drawn even if there is an error. The parameter zone is the offset of the
// browser from UTC in minutes, and not a part of the state.
func parseAddress(values url.Values, now time.Time) (*address, error) {
	minutes, _ := strconv.ParseInt(values.Get("zone"), 10, 11) // UTC if it is missing
	a := &address{values: values, now: now.In(time.FixedZone("", int(minutes)*60))}
	a.set("zone", "")
	a.Range = explore.Range{Start: now.Add(-time.Hour), End: now}
	if loaders[a.View()] == nil {
		defer a.set("view", "")
		return a, invalid("There is no view %q.", a.View())
	}
	a.routeSearch()
	if a.Get("follow") != "" {
		a.set("to", "", "cursor", "", "order", "newest")
	}
	start, badStart := a.moment("from", defaultRange)
	typedEnd := a.Get("to")
	end, badEnd := a.moment("to", "0s")
	if later := humanize.EndAfter(start, end, typedEnd, a.now); !later.Equal(end) {
		end = later
		a.set("to", unix(end))
	}
	if err := cmp.Or(badStart, badEnd); err != nil {
		return a, err
	}
	if !start.Before(end) {
		return a, invalid("The range must start before it ends.")
	}
	a.Range = explore.Range{Start: start, End: end}
	return a, nil
}

// routeSearch chooses the view for the text of the search field: a metrics query, or else a search.
func (a *address) routeSearch() {
	if a.View() != "traces" && a.View() != "metrics" {
		return
	}
	if explore.IsMetrics(strings.TrimSpace(a.Get("q"))) {
		a.set("view", "metrics")
	} else {
		a.set("view", "traces")
	}
}

// moment reads a time. An age stays in the address, and any other form becomes Unix time.
func (a *address) moment(name, fallback string) (time.Time, error) {
	text := cmp.Or(strings.TrimSpace(a.Get(name)), fallback)
	if age, err := humanize.ParseDuration(text); err == nil {
		return a.now.Add(-age), nil
	}
	t, err := humanize.ParseTime(text, a.now)
	if err != nil {
		return t, invalid("%q is not a time. Use a form such as 10:30, 2026-03-01 10:30, or 20m for an age.", text)
	}
	a.set(name, unix(t))
	return t, nil
}

func unix(t time.Time) string { return strconv.FormatInt(t.Unix(), 10) }

// Get returns a parameter.
func (a *address) Get(name string) string { return a.values.Get(name) }

// View returns the name of the view.
func (a *address) View() string { return cmp.Or(a.Get("view"), "overview") }

// InTrace reports whether the view shows one trace.
func (a *address) InTrace() bool {
	return slices.Contains([]string{"trace", "time", "links", "diff"}, a.View())
}

// Scope returns the service and the operation.
func (a *address) Scope() explore.Scope {
	if a.Get("service") == "" {
		return explore.Scope{}
	}
	return explore.Scope{Service: a.Get("service"), Operation: a.Get("operation")}
}

// Place returns the environment and the namespace.
func (a *address) Place() explore.Place {
	return explore.Place{Environment: a.Get("environment"), Namespace: a.Get("namespace")}
}

// set changes parameters, given as names and values. An empty value removes one.
func (a *address) set(pairs ...string) {
	for pair := range slices.Chunk(pairs, 2) {
		a.values.Del(pair[0])
		if pair[1] != "" {
			a.values.Set(pair[0], pair[1])
		}
	}
}

// With returns the link to this view with other parameters.
func (a *address) With(pairs ...string) string {
	changed := address{values: maps.Clone(a.values)}
	changed.set(pairs...)
	return "?" + changed.values.Encode()
}

// To returns the link to another view of the same spans.
func (a *address) To(view string, pairs ...string) string {
	other := address{values: url.Values{}}
	for _, name := range shared {
		other.set(name, a.Get(name))
	}
	if view != "overview" {
		other.set("view", view)
	}
	return other.With(pairs...)
}

// Clock formats a time in the zone of the browser, with its date unless that is today.
func (a *address) Clock(t time.Time) string {
	t = t.In(a.now.Location())
	if t.Format(time.DateOnly) == a.now.Format(time.DateOnly) {
		return t.Format(time.TimeOnly)
	}
	return t.Format(time.DateTime)
}

// Zone names the zone of all times.
func (a *address) Zone() string { return strings.TrimSuffix(a.now.Format("UTC-07:00"), "+00:00") }

// Period describes the range.
func (a *address) Period() string {
	from := cmp.Or(a.Get("from"), defaultRange)
	if _, err := humanize.ParseDuration(from); err == nil && a.Get("to") == "" {
		return "Last " + from
	}
	if a.Get("to") == "" {
		return "Since " + a.Clock(a.Start)
	}
	return a.Between(a.Start, a.End)
}

// Between formats a range. Its end has a date if its start has one, or it would seem to be on the same day.
func (a *address) Between(start, end time.Time) string {
	if len(a.Clock(start)) > len(time.TimeOnly) {
		return a.Clock(start) + " – " + end.In(a.now.Location()).Format(time.DateTime)
	}
	return a.Clock(start) + " – " + a.Clock(end)
}
