package tui

import (
	"context"
	"errors"
	"net/url"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
	"github.com/ringctl/ringctl/tui/screen"
)

// TraceSource reads the traces of a cluster. Its methods are called concurrently.
type TraceSource interface {
	Search(ctx context.Context, tenant string, s traceclient.Search) (*traceclient.Results, error)
	Get(ctx context.Context, tenant string, id trace.ID) (*tracetree.Trace, error)
	// Query and ReadOTLP are the methods of explore.API for a tenant.
	Query(ctx context.Context, tenant, path string, params url.Values) (body []byte, missing string, err error)
	ReadOTLP(ctx context.Context, tenant string, id trace.ID, params url.Values) (otlp []byte, missing string, err error)
}

var errNoTraces = errors.New("traces can be read from a running cluster of tempod or Tempo only")

// traceRequest is the latest search or lookup. A new one cancels it.
type traceRequest struct {
	id     int // 0 before the first
	cancel context.CancelFunc
}

type (
	searchMsg struct {
		id      int
		results *traceclient.Results
		err     error
	}
	traceMsg struct {
		id    int
		trace *tracetree.Trace
		err   error
	}
)

func (r *traceRequest) replace(parent context.Context, ids *requests) (ctx context.Context, id int) {
	if r.cancel != nil {
		r.cancel()
	}
	r.id = ids.next()
	ctx, r.cancel = context.WithCancel(parent)
	return ctx, r.id
}

// searchTraces runs the search of the screen, or continues it.
func (s *session) searchTraces(more bool, now time.Time) tea.Cmd {
	ctx, id := s.search.replace(s.ctx, s.poller.requests)
	src, tenant, search := s.about.Traces, s.screens.traces.Tenant, s.screens.traces.Start(more, now)
	query, badQuery := explore.WithPlace(search.Query, s.screens.traces.Place())
	search.Query, search.IsPage = query, true
	search.NamesRootless = true
	return func() tea.Msg {
		if src == nil {
			return searchMsg{id: id, err: errNoTraces}
		}
		if badQuery != nil {
			return searchMsg{id: id, err: &model.Error{Code: model.CodeUsage, Err: badQuery}}
		}
		results, err := src.Search(ctx, tenant, search)
		return searchMsg{id, results, err}
	}
}

// searchIfDue fills the screen when it is shown for the first time, or after another one has changed the range.
func (s *session) searchIfDue(now time.Time) tea.Cmd {
	if s.screens.current != "traces" || !s.screens.traces.Due() {
		return nil
	}
	return s.searchTraces(false, now)
}

// openTrace shows the waterfall of a trace.
func (s *session) openTrace(traceID trace.ID) tea.Cmd {
	ctx, id := s.lookup.replace(s.ctx, s.poller.requests)
	src, tenant := s.about.Traces, s.screens.traces.Tenant
	s.screens.waterfall.Start(traceID, tenant)
	s.screens.enter("trace")
	return func() tea.Msg {
		if src == nil {
			return traceMsg{id: id, err: errNoTraces}
		}
		t, err := src.Get(ctx, tenant, traceID)
		return traceMsg{id, t, err}
	}
}

func (s *session) onSearch(msg searchMsg, now time.Time) tea.Cmd {
	if msg.id != s.search.id {
		return nil
	}
	if errors.Is(msg.err, traceclient.ErrNoOrder) && s.screens.traces.DropImpliedOrder() {
		return s.searchTraces(false, now)
	}
	s.screens.traces.SetResults(msg.results, msg.err)
	return nil
}

func (s *session) onTrace(msg traceMsg) {
	if msg.id == s.lookup.id {
		s.screens.waterfall.SetTrace(msg.trace, msg.err)
	}
}

// query runs what the user has typed: a trace ID, or TraceQL.
func (s *session) query(text string, now time.Time) tea.Cmd {
	text = strings.TrimSpace(text)
	if id, err := trace.ParseID(text); err == nil {
		return s.openTrace(id)
	}
	s.screens.traces.Query = text
	s.screens.enter("traces")
	return s.searchTraces(false, now)
}

// actOnTraces carries out the requests of the screens for traces.
func (m *Model) actOnTraces(a screen.Action) tea.Cmd {
	s := m.session
	switch a := a.(type) {
	case screen.EditQuery:
		s.exploring.known = map[string]*explore.TagList{}
		m.prompt.open(promptQuery, s.screens.traces.Query)
	case screen.SearchTraces:
		return s.searchTraces(a.More, m.now)
	case screen.FollowTraces:
		return m.followTraces()
	case screen.ListTraces:
		s.screens.traces.ImplyOrder()
		return s.query(a.Query, m.now)
	case screen.ShowOperations:
		s.screens.operations.SetService(a.Service)
		s.screens.enter("operations")
	case screen.ShowOrigins:
		s.screens.enter("origins")
	case screen.ShowDifferences:
		s.screens.differences.SetSubject(a)
		s.screens.enter("differences")
	case screen.OpenTrace:
		return s.openTrace(a.ID)
	case screen.ShowOwners:
		s.screens.owners.SetTrace(a)
		s.screens.enter("owners")
	}
	return nil
}

func runTrace(m *Model, args []string) tea.Cmd {
	id, err := trace.ParseID(strings.Join(args, " "))
	if err != nil {
		m.notify("usage: trace ID")
		return nil
	}
	return m.session.openTrace(id)
}

func runTenant(m *Model, args []string) tea.Cmd {
	if len(args) != 1 {
		m.notify("usage: tenant NAME")
		return nil
	}
	m.session.screens.traces.Tenant = args[0]
	return m.showOtherTraces()
}

// runEnvironment limits the traces to an environment. Without a name, it removes the limit.
func runEnvironment(m *Model, args []string) tea.Cmd {
	m.session.screens.traces.Environment = strings.Join(args, " ")
	return m.showOtherTraces()
}

// runNamespace is [runEnvironment] for a namespace.
func runNamespace(m *Model, args []string) tea.Cmd {
	m.session.screens.traces.Namespace = strings.Join(args, " ")
	return m.showOtherTraces()
}

// showOtherTraces follows a change of the tenant, the environment or the namespace.
func (m *Model) showOtherTraces() tea.Cmd {
	if slices.Contains([]string{"services", "operations", "origins"}, m.session.screens.current) {
		return nil // these notice the change
	}
	m.session.screens.enter("traces")
	return m.session.searchTraces(false, m.now)
}
