package tui

import (
	"cmp"
	"context"
	"maps"
	"net/url"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/tracing/explore"
)

// tenantAPI is the query API of one tenant.
type tenantAPI struct {
	source TraceSource
	tenant string
}

// Query implements explore.API.
func (a tenantAPI) Query(ctx context.Context, path string, params url.Values) ([]byte, string, error) {
	return a.source.Query(ctx, a.tenant, path, params)
}

// ReadOTLP implements explore.API.
func (a tenantAPI) ReadOTLP(ctx context.Context, id trace.ID, params url.Values) ([]byte, string, error) {
	return a.source.ReadOTLP(ctx, a.tenant, id, params)
}

// KeepsLastSteps implements explore.API. It is false, because the server may be Tempo.
func (tenantAPI) KeepsLastSteps() bool { return false }

// exploredMsg has the function that shows the result of a request, unless a later one has replaced it.
type exploredMsg struct {
	request *traceRequest
	id      int
	show    func() tea.Cmd
}

// exploration is the latest request of each screen that uses package explore.
type exploration struct {
	source                                  TraceSource // can be nil
	services, operations, differences, tags traceRequest
	origins                                 traceRequest
	// known has the completions by attribute; "" stands for the names. The list is nil until it has been read.
	known  map[string]*explore.TagList
	wanted *string // the attribute to read next
}

// explore runs a query in the background. The function that it returns runs in the loop of the model.
func (s *session) explore(r *traceRequest, query func(context.Context, explore.API) (show func() tea.Cmd)) tea.Cmd {
	ctx, id := r.replace(s.ctx, s.poller.requests)
	api := explore.In(tenantAPI{s.exploring.source, s.screens.traces.Tenant}, s.screens.traces.Place())
	return func() tea.Msg { return exploredMsg{r, id, query(ctx, api)} }
}

// exploreIfDue fills the current screen if it is new, or if its tenant or range has changed.
func (s *session) exploreIfDue(now time.Time) tea.Cmd {
	return tea.Batch(s.listIfDue(now), s.originsIfDue(now))
}

// originsIfDue is a request of its own, so that the list of services does not wait for it.
func (s *session) originsIfDue(now time.Time) tea.Cmd {
	all := &s.screens
	if all.current != "services" && all.current != "origins" {
		return nil
	}
	all.services.Origins = &all.origins
	r, due := all.origins.Start(&all.traces, now)
	if !due {
		return nil
	}
	return s.explore(&s.exploring.origins, func(ctx context.Context, api explore.API) func() tea.Cmd {
		found, err := explore.Why(ctx, api, explore.WhyRequest{Range: r, Now: now})
		return func() tea.Cmd { all.origins.SetResult(found, err); all.services.MarkOrigins(); return nil }
	})
}

func (s *session) listIfDue(now time.Time) tea.Cmd {
	all, e := &s.screens, &s.exploring
	switch all.current {
	case "services", "operations":
		pane, request := &all.services, &e.services
		if all.current == "operations" {
			pane, request = &all.operations, &e.operations
		}
		if service, r, due := pane.Start(&all.traces, now); due {
			return s.explore(request, func(ctx context.Context, api explore.API) func() tea.Cmd {
				list, err := explore.Services(ctx, api, service, r)
				if err == nil && service != "" {
					list.KeepFirst(explore.ListedOperations)
				}
				return func() tea.Cmd { pane.SetResult(list, err); return nil }
			})
		}
	case "differences":
		if r, p95, due := all.differences.Start(&all.traces, now); due {
			return s.explore(&e.differences, func(ctx context.Context, api explore.API) func() tea.Cmd {
				var found *explore.Comparison
				var err error
				if p95 == time.Nanosecond { // the least value, which stands for an unknown one
					p95, err = explore.Quantile(ctx, api, explore.Scope{Service: r.Service, Operation: r.Operation}, 0.95, r.Range)
				}
				if err == nil && r.Query == "" && r.At.IsZero() {
					found, r.Query, err = explore.CompareSlow(ctx, api, r, p95)
				} else if err == nil {
					found, err = explore.Compare(ctx, api, r)
				}
				return func() tea.Cmd { all.differences.SetResult(found, r.Query, err); return nil }
			})
		}
	}
	return nil
}

// followTraces searches for new traces again and again, until another search replaces this one.
func (m *Model) followTraces() tea.Cmd {
	s, now := m.session, m.opts.Now
	follower, err := explore.NewFollower(s.screens.traces.StartFollowing(m.now))
	if err != nil {
		s.search.replace(s.ctx, s.poller.requests)
		s.screens.traces.SetResults(nil, err)
		return nil
	}
	var next func(pause time.Duration) tea.Cmd
	next = func(pause time.Duration) tea.Cmd {
		return s.explore(&s.search, func(ctx context.Context, api explore.API) func() tea.Cmd {
			if clock.Sleep(ctx, pause) != nil {
				return func() tea.Cmd { return nil }
			}
			found, err := follower.Next(ctx, api, now())
			return func() tea.Cmd {
				s.screens.traces.AddArrivals(found, err)
				return next(explore.FollowInterval)
			}
		})
	}
	return next(0)
}

// maxCompletions bounds the names or values that are read for completion.
const maxCompletions = 1000

// completeQuery returns the known names or values that contain the word before the cursor. It never waits: what is not
// known yet is read by [Model.readCompletions].
func (m *Model) completeQuery(before string) (start int, choices []string) {
	e := &m.session.exploring
	attribute, start := explore.Completion(before)
	m.prompt.note = ""
	if start < 0 || e.source == nil {
		return 0, nil
	}
	list := e.known[attribute]
	if list == nil {
		e.wanted = &attribute
		return 0, nil
	}
	if list.More || list.Partial {
		m.prompt.note = "incomplete: "
	}
	word := strings.ToLower(strings.TrimPrefix(before[start:], `"`))
	for _, tag := range list.Tags {
		if strings.Contains(strings.ToLower(tag.Text), word) {
			choices = append(choices, tag.Literal())
		}
	}
	return start, choices
}

// readCompletions reads the names or values that the query being typed needs. A failure only leaves it without choices.
func (m *Model) readCompletions() tea.Cmd {
	s, e := m.session, &m.session.exploring
	if e.wanted == nil {
		return nil
	}
	attribute, known := *e.wanted, e.known
	e.wanted = nil
	if _, requested := known[attribute]; requested {
		return nil
	}
	maps.DeleteFunc(known, func(_ string, list *explore.TagList) bool { return list == nil }) // this request cancels it
	known[attribute] = nil
	r := explore.TagsRequest{Attribute: attribute, Range: s.screens.traces.Range(m.now), Limit: maxCompletions}
	return s.explore(&e.tags, func(ctx context.Context, api explore.API) func() tea.Cmd {
		list, _ := explore.Tags(ctx, api, r)
		return func() tea.Cmd {
			known[attribute] = cmp.Or(list, &explore.TagList{})
			m.prompt.query.HandleKey("", "")
			return nil
		}
	})
}
