package tui

import (
	"context"
	"fmt"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"
	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/tui/screen"
)

// querySource lists, cancels and blocks the queries of tempod, and changes its limits. The Traces of a live cluster
// have these methods.
type querySource interface {
	RunningQueries(ctx context.Context, tenant string) (*traceapi.QueryList, error)
	RecentQueries(ctx context.Context, tenant string) (*traceapi.QueryFormList, error)
	CancelQuery(ctx context.Context, tenant, id, reason string) (*traceapi.Query, error)
	Overrides(ctx context.Context) (*traceapi.OverrideList, error)
	Override(ctx context.Context, req traceapi.OverrideRequest) (*traceapi.OverrideList, error)
	Lift(ctx context.Context, id, reason string) (*traceapi.OverrideList, error)
}

// queries reads the queries of the cluster while their screen, or that of the tenants, is shown.
type queries struct {
	source    querySource // nil if the cluster has none
	isReading bool
	due       time.Time
}

type (
	queriesMsg struct {
		queries   *queries
		running   *traceapi.QueryList
		recent    *traceapi.QueryFormList
		overrides []traceapi.Override
		err       error
	}
	cancelledMsg struct {
		text string
		// query is set if that one query was cancelled.
		query screen.CancelQueries
	}
)

const (
	queriesPause   = 500 * time.Millisecond // so that each tick of the clock starts a reading
	tenantsPause   = 5 * time.Second
	queriesTimeout = 10 * time.Second
	// concurrentCancels bounds the requests that cancel the queries of a tenant.
	concurrentCancels = 8
	// allTenants replaces the tenant whose traces the dashboard shows. The query that hurts is usually another tenant's.
	allTenants = ""
)

// showQueries opens the screen of the queries.
func (m *Model) showQueries() tea.Cmd {
	if m.session.queries.source == nil {
		return m.notifyOr(nil, "queries can be read from a running cluster of tempod only")
	}
	m.session.screens.enter("queries")
	m.session.queries.due = m.now
	return nil
}

// readQueriesIfDue keeps the screen up to date. It stands still while the user types a reason, or has paused it.
func (m *Model) readQueriesIfDue() tea.Cmd {
	s, q := m.session, m.session.queries
	isHeld := s.timeline.paused || m.prompt.actsOnRow()
	isShown := s.screens.current == "queries" || (s.screens.current == "tenants" && q.source != nil)
	if !isShown || isHeld || q.isReading || m.now.Before(q.due) {
		return nil
	}
	q.isReading = true
	return func() tea.Msg {
		ctx, cancel := context.WithTimeout(s.ctx, queriesTimeout)
		defer cancel()
		msg := queriesMsg{queries: q}
		msg.running, msg.err = q.source.RunningQueries(ctx, allTenants)
		if msg.err == nil {
			msg.recent, msg.err = q.source.RecentQueries(ctx, allTenants)
		}
		if msg.err != nil {
			return msg
		}
		if list, err := q.source.Overrides(ctx); err == nil { // the queries matter most while the bucket is down
			msg.overrides = list.Overrides
		}
		return msg
	}
}

func (m *Model) onQueries(msg queriesMsg) {
	screens := &m.session.screens
	msg.queries.isReading = false
	msg.queries.due = m.now.Add(queriesPause)
	if screens.current == "tenants" {
		msg.queries.due = m.now.Add(tenantsPause)
	}
	if msg.queries != m.session.queries || m.prompt.actsOnRow() {
		return
	}
	screens.queries.Set(msg.running, msg.recent, msg.overrides, msg.err)
	if msg.err != nil {
		screens.tenants.SetQueries(nil, nil)
		return
	}
	screens.tenants.SetQueries(traceapi.LoadByTenant(msg.running, msg.recent), msg.overrides)
}

// askToCancel asks for the reason of a cancellation, which also confirms it.
func (m *Model) askToCancel(a screen.CancelQueries) {
	if why := m.session.about.ReadOnly; why != "" {
		m.notify("changes are disabled: " + why)
		return
	}
	m.prompt.open(promptCancel, "")
	m.prompt.cancel = a
}

// cancelQueries cancels one query, or those that its tenant runs now.
func (m *Model) cancelQueries(a screen.CancelQueries, reason string) tea.Cmd {
	s, reason := m.session, strings.TrimSpace(reason)
	return func() tea.Msg {
		ctx, cancel := context.WithTimeout(s.ctx, queriesTimeout)
		defer cancel()
		ids := []string{a.ID}
		if a.ID == "" {
			list, err := s.queries.source.RunningQueries(ctx, a.Tenant)
			if err != nil {
				return cancelledMsg{text: "cannot cancel: " + err.Error()}
			}
			ids = nil
			for _, q := range list.Queries {
				ids = append(ids, q.ID)
			}
		}
		errs := make([]error, len(ids))
		var requests errgroup.Group
		requests.SetLimit(concurrentCancels)
		for i, id := range ids {
			requests.Go(func() error {
				_, errs[i] = s.queries.source.CancelQuery(ctx, a.Tenant, id, reason)
				return nil
			})
		}
		_ = requests.Wait() // the errors are in errs
		msg := cancelledMsg{text: describeCancellation(errs)}
		if a.ID != "" && errs[0] == nil {
			msg.text += "; if it returns, press O to block it"
			msg.query = a
		}
		return msg
	}
}

func (m *Model) onCancelled(msg cancelledMsg) {
	m.session.screens.queries.KeepSelected(msg.query.ID)
	m.notify(msg.text)
}

func describeCancellation(errs []error) string {
	var failures []error
	cancelled := 0
	for _, err := range errs {
		if err == nil {
			cancelled++
		} else if model.CodeOf(err) != model.CodeNotFound {
			failures = append(failures, err)
		}
	}
	text := fmt.Sprintf("cancelled %d of %d", cancelled, len(errs))
	switch {
	case len(failures) > 0:
		return text + ": " + failures[0].Error()
	case cancelled == 0:
		return "nothing was left to cancel"
	case cancelled < len(errs):
		return text + "; the others had ended"
	}
	return text
}
