package tui

import (
	"context"
	"fmt"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/tui/screen"
	"github.com/ringctl/ringctl/tui/widget"
)

// overrideTimes are the durations that Tab steps through. The first is the default.
var overrideTimes = []time.Duration{traceapi.DefaultOverrideTime, time.Minute, 10 * time.Minute, 4 * time.Hour,
	24 * time.Hour}

// overrideDraft is a block or a change of limits that the user is about to confirm.
type overrideDraft struct {
	request traceapi.OverrideRequest
	// lifts has the IDs of the overrides to lift. The request then only names the tenant.
	lifts []string
	lasts int // an index of overrideTimes
}

type overriddenMsg struct{ text string }

// askToOverride opens a prompt for a draft.
func (m *Model) askToOverride(mode promptMode, draft overrideDraft) {
	switch why := m.session.about.ReadOnly; {
	case why != "":
		m.notify("changes are disabled: " + why)
	case m.session.queries.source == nil:
		m.notify("limits can be changed in a running cluster of tempod only")
	default:
		m.prompt.override = draft
		m.prompt.open(mode, "")
	}
}

// askToBlock asks for the reason of a block, or of lifting the block that is in force.
func (m *Model) askToBlock(a screen.BlockQueries) {
	draft := overrideDraft{request: traceapi.OverrideRequest{Tenant: a.Tenant, Query: a.FormID}}
	if a.IsBlocked {
		draft.lifts = []string{a.FormID}
	}
	m.askToOverride(promptOverride, draft)
}

// askToLimit asks for the new limits of a tenant.
func (m *Model) askToLimit(a screen.LimitTenant) {
	m.askToOverride(promptLimits, overrideDraft{request: traceapi.OverrideRequest{Tenant: a.Tenant}, lifts: a.InForce})
}

// completeLimits offers the keys of limits without their sections.
func completeLimits(before string) (start int, choices []string) {
	start = strings.LastIndexByte(before, ' ') + 1
	if strings.HasSuffix(before[:start], "= ") { // the value follows
		return start, nil
	}
	for _, key := range tenant.AdjustableKeys() {
		if _, name, _ := strings.Cut(key, "."); strings.HasPrefix(name, before[start:]) {
			choices = append(choices, name+"=")
		}
	}
	return start, choices
}

// takeLimits goes on from the line with the limits to the reason. An empty line lifts the limits that are in force.
func (m *Model) takeLimits(line string) {
	draft := m.prompt.override
	values := map[string]string{}
	for word := range strings.FieldsSeq(strings.ReplaceAll(line, "= ", "=")) { // a completion ends with a space
		name, value, _ := strings.Cut(word, "=")
		key, err := tenant.AdjustableKey(name)
		if err != nil || value == "" {
			m.notify(fmt.Sprintf("nothing was changed: %q is not a limit with a value; Tab completes the keys", word))
			return
		}
		values[key] = value
	}
	if len(values) > 0 {
		draft.request.Limits = values
		draft.lifts = nil
	}
	if len(values) > 0 || len(draft.lifts) > 0 {
		m.askToOverride(promptOverride, draft)
	}
}

// limitsSign returns the text before the line with the limits.
func (d *overrideDraft) limitsSign(c widget.Canvas) string {
	if len(d.lifts) > 0 {
		return "Limits of " + c.Fit(d.request.Tenant, c.W/5) + " (none lifts them): "
	}
	return "Limits of " + c.Fit(d.request.Tenant, c.W/5) + " (KEY=VALUE): "
}

// reasonSign returns the text before the reason, which says what Enter does.
func (d *overrideDraft) reasonSign(c widget.Canvas) string {
	name := c.Fit(d.request.Tenant, c.W/6)
	lasts := humanize.Duration(overrideTimes[d.lasts])
	switch {
	case len(d.lifts) > 0 && d.request.Query != "":
		return "Enter lifts this block of " + name + ". Reason: "
	case len(d.lifts) > 0:
		return "Enter lifts the limits of " + name + ". Reason: "
	case d.request.Query != "":
		return "Block this form of " + name + " for " + lasts + " (Tab). Reason: "
	}
	return "Limit " + name + " for " + lasts + " (Tab). Reason: "
}

// confirmOverride carries out the draft. It keeps the prompt open while a new override lacks its reason.
func (m *Model) confirmOverride(reason string) tea.Cmd {
	s := m.session
	draft := m.prompt.override
	draft.request.Reason = strings.TrimSpace(reason)
	draft.request.Seconds = overrideTimes[draft.lasts].Seconds()
	if draft.request.Reason == "" && len(draft.lifts) == 0 {
		m.prompt.mode = promptOverride
		return nil
	}
	return func() tea.Msg {
		ctx, cancel := context.WithTimeout(s.ctx, queriesTimeout)
		defer cancel()
		return overriddenMsg{draft.send(ctx, s.queries.source)}
	}
}

// send carries out the draft, and describes the result.
func (d *overrideDraft) send(ctx context.Context, source querySource) string {
	var list *traceapi.OverrideList
	var err error
	done := "lifted"
	for i := 0; i < len(d.lifts) && err == nil; i++ {
		list, err = source.Lift(ctx, d.lifts[i], d.request.Reason)
	}
	if len(d.lifts) == 0 {
		list, err = source.Override(ctx, d.request)
		done = "in force for " + humanize.Duration(overrideTimes[d.lasts]) + "; the same key lifts it"
	}
	switch {
	case err != nil:
		return "failed: " + err.Error()
	case len(list.Missing) > 0:
		return "stored, but not confirmed by " + list.Missing[0]
	}
	return done
}

func (m *Model) onOverridden(msg overriddenMsg) {
	m.session.queries.due = m.now
	m.notify(msg.text)
}
