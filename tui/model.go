package tui

import (
	"context"
	"strings"
	"sync"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/tui/screen"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// Model is the dashboard as a Bubble Tea model.
type Model struct {
	ctx      context.Context
	opts     Options
	now      time.Time
	requests requests

	session *session
	closing sync.WaitGroup // previous sessions

	appearance    appearance
	width, height int
	wide          bool // whether optional columns are shown
	mouse         bool
	help          help
	prompt        prompt
	message       message
	lastClick     click

	frame  tea.View // the latest result of View
	drawn  bool     // whether frame is up to date
	canvas widget.Canvas
}

// message is a line that disappears after some seconds.
type message struct {
	text  string
	until time.Time
}

type click struct {
	x, y int
	at   time.Time
}

type (
	tickMsg time.Time
	// connectedMsg is the source of another cluster.
	connectedMsg struct {
		name   string
		source Source
		err    error
	}
	copiedMsg struct {
		what string
		err  error
	}
)

// New returns the model. Close must be called after the program has ended.
func New(ctx context.Context, o Options) *Model {
	o = o.withDefaults()
	m := &Model{ctx: ctx, opts: o, now: o.Now(), mouse: !o.NoMouse, appearance: newAppearance(&o)}
	m.session = newSession(ctx, o.Source, &m.opts, &m.requests)
	m.prompt.input.Complete, m.prompt.query.Limit = m.complete, maxQuery
	m.prompt.query.Suggest = m.completeQuery
	m.prompt.limits.Suggest = completeLimits
	return m
}

// Close ends all sessions and waits until they have left their clusters.
func (m *Model) Close() {
	m.session.close()
	m.closing.Wait()
}

// Init starts the session and the clock.
func (m *Model) Init() tea.Cmd {
	return tea.Batch(m.session.start(), tick(), tea.RequestBackgroundColor)
}

// tick updates the ages on the screen every second.
func tick() tea.Cmd {
	return tea.Tick(time.Second, func(t time.Time) tea.Msg { return tickMsg(t) })
}

// Update routes a message to its component.
func (m *Model) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	m.now = m.opts.Now()
	m.drawn = m.drawn && m.invisible(msg)
	cmd := m.route(msg)
	details := m.session.readDetailsIfDue(m.now)
	m.session.sync()
	return m, tea.Batch(cmd, details, m.session.searchIfDue(m.now), m.session.exploreIfDue(m.now),
		m.readCompletions(), m.readQueriesIfDue(), m.session.readJournalIfDue())
}

func (m *Model) route(msg tea.Msg) tea.Cmd {
	s := m.session
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		m.width, m.height = msg.Width, msg.Height
	case tea.BackgroundColorMsg:
		m.appearance.setBackground(msg.IsDark())
	case tea.ColorProfileMsg:
		m.appearance.setProfile(msg.Profile)
	case tea.KeyPressMsg:
		return m.onKey(msg.String(), msg.Text)
	case tea.PasteMsg:
		m.onPaste(msg.Content)
	case tea.MouseWheelMsg:
		m.onWheel(msg)
	case tea.MouseClickMsg:
		return m.onClick(msg)
	case tickMsg:
		return tea.Batch(tick(), s.timeline.tick(), s.changes.checkAgainIfDue(m.now))
	case snapshotMsg:
		return s.onSnapshot(msg, m.now)
	case recallMsg:
		s.timeline.onRecall(msg)
	case pollMsg:
		return s.onPoll(msg)
	case pollDueMsg:
		return s.poller.onDue(msg)
	case readingMsg:
		return s.onReading(msg, m.now)
	case readingDueMsg:
		return s.onReadingDue(msg)
	case loadMsg:
		return s.onLoad(msg)
	case loadDueMsg:
		return s.onLoadDue(msg)
	case detailsMsg:
		msg.details.onRead(msg, m.now)
	case logMsg:
		return s.onLog(msg)
	case logDueMsg:
		return s.onLogDue(msg)
	case searchMsg:
		return s.onSearch(msg, m.now)
	case exploredMsg:
		if msg.id == msg.request.id {
			return msg.show()
		}
	case traceMsg:
		s.onTrace(msg)
	case journalMsg:
		s.timeline.onJournal(msg, m.now)
	case queriesMsg:
		m.onQueries(msg)
	case cancelledMsg:
		m.onCancelled(msg)
	case overriddenMsg:
		m.onOverridden(msg)
	case demoMsg:
		return m.onDemo(msg)
	case planMsg:
		s.changes.onPlan(msg)
	case progressMsg:
		return s.changes.onProgress(msg, m.now)
	case resultMsg:
		m.notify(s.changes.onResult(msg, m.now))
		return s.poller.poll()
	case spinMsg:
		return s.changes.onSpin()
	case connectedMsg:
		return m.onConnected(msg)
	case copiedMsg:
		m.onCopied(msg)
	}
	return nil
}

// invisible reports whether a message changes only ages on the screen, which are drawn
// again with the next tick.
func (m *Model) invisible(msg tea.Msg) bool {
	t := &m.session.timeline
	switch msg := msg.(type) {
	case snapshotMsg:
		return msg.err == nil && !msg.changed && t.live != nil && t.lost == nil && t.live.Snap.Note == msg.scene.Snap.Note &&
			!t.recorded && !t.stale(m.now)
	case pollDueMsg, readingDueMsg, loadDueMsg:
		return true
	default:
		return false
	}
}

// notify shows a message for some seconds. An empty one changes nothing.
func (m *Model) notify(text string) {
	if text != "" {
		m.message = message{text: text, until: m.now.Add(5 * time.Second)}
	}
}

// notifyOr shows a message and returns cmd.
func (m *Model) notifyOr(cmd tea.Cmd, text string) tea.Cmd {
	m.notify(text)
	return cmd
}

// onConnected replaces the session by one of another cluster.
func (m *Model) onConnected(msg connectedMsg) tea.Cmd {
	if msg.err != nil {
		m.notify("cannot switch to " + msg.name + ": " + msg.err.Error())
		return nil
	}
	m.closing.Go(m.session.close)
	m.session = newSession(m.ctx, msg.source, &m.opts, &m.requests)
	m.message = message{}
	return m.session.start()
}

// act carries out the request of a screen.
func (m *Model) act(a screen.Action) tea.Cmd {
	s := &m.session.screens
	switch a := a.(type) {
	case screen.Open:
		s.open(a)
	case screen.Simulate:
		s.whatif.SetRing(a.Ring, a.IDs)
		s.enter("whatif")
	case screen.ShowTenants:
		s.tenants.SetInstance(a.Ring, a.ID)
		s.enter("tenants")
	case screen.Select:
		s.open(screen.Open{Screen: "ring", Ring: a.Ring})
		s.ring.Select(a.ID)
	case screen.Propose:
		return m.notifyOr(m.session.propose(a.Change))
	case screen.Copy:
		return m.copy(a)
	case screen.ReadLog:
		return m.session.openLog(a)
	case screen.Travel:
		return m.notifyOr(m.session.travel(a))
	case screen.CancelQueries:
		m.askToCancel(a)
	case screen.BlockQueries:
		m.askToBlock(a)
	case screen.LimitTenant:
		m.askToLimit(a)
	case screen.Notify:
		m.notify(a.Text)
	default:
		return m.actOnTraces(a)
	}
	return nil
}

// copy puts text on the clipboard.
func (m *Model) copy(a screen.Copy) tea.Cmd {
	if m.opts.Copy == nil {
		m.notify("copied " + a.What)
		return tea.SetClipboard(a.Text)
	}
	ctx, copyText := m.ctx, m.opts.Copy
	return func() tea.Msg { return copiedMsg{what: a.What, err: copyText(ctx, a.Text)} }
}

func (m *Model) onCopied(msg copiedMsg) {
	if msg.err != nil {
		m.notify("cannot copy: " + msg.err.Error())
		return
	}
	m.notify("copied " + msg.what)
}

func (m *Model) toggleMouse() {
	m.mouse = !m.mouse
	if m.mouse {
		m.notify("mouse on: hold shift to select text")
	} else {
		m.notify("mouse off")
	}
}

// onPaste inserts text into an open input line. Elsewhere a paste is ignored, because it
// must not trigger keys.
func (m *Model) onPaste(text string) {
	switch {
	case m.session.changes.dialog != nil:
		m.session.changes.dialog.HandleKey("", text)
	case m.prompt.mode != promptClosed:
		m.prompt.line().HandleKey("", strings.NewReplacer("\r\n", " ", "\n", " ", "\r", " ", "\t", " ").Replace(text))
		m.applyFilter()
	}
}

// applyFilter filters the screen while the filter is being typed.
func (m *Model) applyFilter() {
	if m.prompt.mode == promptFilter {
		m.session.screens.pane().SetFilter(viewmodel.ParseFilter(strings.TrimSpace(m.prompt.input.Value())))
	}
}
