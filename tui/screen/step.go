package screen

import (
	"errors"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// ShowOperations lists the operations of a service.
type ShowOperations struct{ Service string }

// ShowDifferences ranks what sets some spans apart.
type ShowDifferences struct {
	Scope explore.Scope
	// Row describes the spans of the scope. Query selects the spans instead, unless it is "".
	Row   explore.Service
	Query string
	// Origin, unless it is nil, selects the first spans to compare.
	Origin *explore.Finding
}

// ListTraces searches for traces, the slowest first if the server can order them.
type ListTraces struct{ Query string }

func (ShowOperations) isAction()  {}
func (ShowDifferences) isAction() {}
func (ListTraces) isAction()      {}

// step is the state of a screen on the way from the services to a cause. Screens embed it.
type step struct {
	search  *Traces // has the tenant and the length of the range
	queried string  // the scope of the latest request; "" if a new one is due
	err     error
	list    widget.List
}

// Show does nothing: traces are no part of the rings.
func (s *step) Show(*viewmodel.Scene, *viewmodel.Feed) {}

// SetFilter does nothing: the key for a filter edits the query.
func (s *step) SetFilter(viewmodel.Filter) {}

// Filter returns an empty filter.
func (s *step) Filter() viewmodel.Filter { return viewmodel.Filter{} }

// Click selects the row at a position on the screen.
func (s *step) Click(x, y int) bool { return s.list.Click(x, y) }

// start returns the range to query, and false if the latest request still applies.
func (s *step) start(search *Traces, now time.Time) (explore.Range, bool) {
	if s.queried == search.scope(" ") {
		return explore.Range{}, false
	}
	s.search, s.queried, s.err = search, search.scope(" "), nil
	return search.Range(now), true
}

func (s *step) handleKey(key string) (Action, bool) {
	switch key {
	case "/":
		return EditQuery{}, true
	case "d":
		s.search.nextRange()
	case "r":
		s.queried = ""
	default:
		return nil, s.list.HandleKey(key)
	}
	return nil, true
}

// frame draws the headline, and the queries at the bottom. It returns the canvas for the rows, and false if there is no
// result, as for a nil coverage.
func (s *step) frame(
	c widget.Canvas, subject string, result *explore.Coverage, queries []string,
) (widget.Canvas, bool) {
	scope := s.search.scope(" " + c.Theme.Glyph.Separator + " ")
	headline(c.Top(1).Inset(1), subject, c.Fit(scope, max(c.W-widget.Width(subject)-4, c.W/5)))
	c = c.Below(1)
	_, badQuery := errors.AsType[explore.InputError](s.err)
	switch {
	case badQuery:
		failure(c, "cannot query", s.err, "Press / to edit the query.")
	case traceclient.Status(s.err) == 401:
		failure(c, "cannot query", s.err, tenantHint)
	case s.err != nil:
		failure(c, "cannot query", s.err, strings.TrimSpace("Press r to try again, 8 for traces. Tempo needs TraceQL "+
			"metrics for this screen.\n"+model.HintOf(s.err)))
	case result == nil:
		Notice(c, c.Theme.Strong, "querying"+c.Theme.Glyph.More)
	default:
		if result.Partial {
			c = alert(c, "PARTIAL", "missing: "+result.Missing)
		}
		if result.Mixed != nil {
			c = alert(c, "MIXED", result.Mixed.String()+"; choose one with :env NAME or :ns NAME")
		}
		lines := widget.Wrap(strings.Join(queries, "\n"), c.W-2)
		shown := min(len(lines), c.H/4)
		if shown < len(lines) {
			lines[shown-1] += " " + c.Theme.Glyph.More
		}
		for y, l := range lines[:shown] {
			c.In(1, c.H-shown+y, c.W-2, c.Theme.Dim, l)
		}
		return c.Top(c.H - shown), true
	}
	return c, false
}
