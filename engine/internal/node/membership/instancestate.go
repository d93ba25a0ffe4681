package membership

import (
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// phase is the position of an instance in its lifecycle. It determines the state in the ring.
type phase int8

const (
	phaseNew       phase = iota // not registered yet
	phasePending                // PENDING until due
	phaseObserving              // JOINING until due
	phaseActive                 // ACTIVE
	phaseLeaving                // LEAVING, with heartbeats
	phaseGone                   // removed, or kept as LEAVING without heartbeats
)

func (p phase) String() string {
	return [...]string{"new", "pending", "observing", "active", "leaving", "gone"}[p]
}

func (p phase) state() ring.State {
	return [...]ring.State{ring.Pending, ring.Pending, ring.Joining, ring.Active, ring.Leaving, ring.Left}[p]
}

// instanceState is the state of an instance between two writes. It is a value: a step returns the next one,
// so a compare-and-swap can start over from the same state.
type instanceState struct {
	cfg   *Config
	phase phase
	due   time.Time // end of phasePending or phaseObserving

	tokens     []uint32 // last known tokens; before the first step, those of the tokens file
	registered int64    // Unix seconds
	readOnly   bool
	readOnlyAt int64 // Unix seconds of the last change; 0 for none
	drained    bool  // since readOnlyAt
	stopping   int64 // Unix seconds of the request to stop; 0 for none
	choice     choice
	zones      zoneChoice
	marks      map[uint64]uint64 // see Instance.SetMarks

	heartbeat     int64     // timestamp of the last written entry; 0 for none
	activeSince   time.Time // start of phaseActive
	distrustUntil time.Time // until then, heartbeats of others may have been missed: no instance is removed
	clockBehind   bool      // the clock is behind the entry, and this was logged
	skipped       int       // instances without heartbeats that were kept at the last check
}

// tick registers the instance; later ones continue the join and send heartbeats.
type tick struct{}

// setReadOnly sets or clears read-only.
type setReadOnly struct{ on bool }

// announceStop publishes that the process was asked to stop.
type announceStop struct{}

// leave changes the state to LEAVING; heartbeats continue.
type leave struct{}

// depart removes the entry, or keeps it as LEAVING.
type depart struct{ keep bool }

// effect lists the consequences of a step besides the change of the ring.
type effect struct {
	changed bool    // the ring was edited
	save    bool    // the tokens file is outdated
	events  []Event // in order
}

func (e *effect) record(kind EventKind, subject string, args ...any) {
	e.events = append(e.events, newEvent(kind, subject, args...))
}

// step applies an action to the ring d, in place, and returns the state that is valid once d is stored. An
// error means that the action is impossible; then it changes nothing.
func (m instanceState) step(action any, d *ring.Desc, now time.Time, rng *rand.Rand) (instanceState, effect, error) {
	var e effect
	cur, found := d.Instances[m.cfg.ID]
	found = found && cur.State != ring.Left
	switch action := action.(type) {
	case depart:
		return m.remove(action, d, cur, found, now)
	case leave:
		if m.phase == phaseNew || m.phase == phaseGone {
			m.phase = phaseGone
			return m, e, nil
		}
		m.adoptChanges(cur, found, &e)
		m.phase = phaseLeaving
	case announceStop:
		if m.phase == phaseNew || m.phase == phaseGone {
			return m, e, errNotRegistered
		}
		m.adoptChanges(cur, found, &e)
		m.stopping = now.Unix()
	case setReadOnly:
		if m.phase == phaseNew || m.phase == phaseGone {
			return m, e, errNotRegistered
		}
		m.adoptChanges(cur, found, &e)
		if m.readOnly != action.on {
			m.setReadOnly(action.on, now, &e)
		}
	default:
		m.advance(d, cur, found, now, rng, &e)
	}
	m.checkOwnHeartbeat(cur, found, now)
	m.write(d, cur, found, now, &e)
	if m.phase == phaseActive {
		m.forgetLeftovers(d, now, &e)
		m.forgetSilent(d, now, &e)
	}
	return m, e, nil
}

// advance registers the instance, or continues joining.
func (m *instanceState) advance(d *ring.Desc, cur ring.Instance, found bool, now time.Time, rng *rand.Rand, e *effect) {
	switch m.phase {
	case phaseNew:
		m.register(d, cur, found, now, rng, e)
		return
	case phasePending:
		m.adoptChanges(cur, found, e)
		if !now.Before(m.due) {
			m.takeTokens(d, now, rng, e)
		}
	case phaseObserving:
		m.adoptChanges(cur, found, e)
		m.observe(d, now, rng, e)
	case phaseActive, phaseLeaving:
		m.adoptChanges(cur, found, e)
	case phaseGone:
	}
	if m.phase == phaseObserving || m.phase == phaseActive {
		m.reviewChoice(d, now, e)
	}
	// An ACTIVE instance without tokens looks healthy and stores nothing. That is left of one of two instances that
	// start at once from copies of a volume. Another address is a second process with this ID, whose tokens stay.
	if m.phase == phaseActive && len(m.tokens) == 0 && m.cfg.NumTokens > 0 && cur.Addr == m.cfg.Addr {
		e.record(EventConflict, m.cfg.ID, "lost", m.cfg.NumTokens)
		m.selectTokens(d, now, rng, e)
	}
}

func (m *instanceState) setReadOnly(on bool, now time.Time, e *effect) {
	m.readOnly, m.readOnlyAt, m.drained = on, max(now.Unix(), m.readOnlyAt+1), false
	e.record(EventReadOnly, m.cfg.ID, "read_only", on)
}

// register starts a new instance, or resumes one with the tokens in the ring or the tokens file.
func (m *instanceState) register(d *ring.Desc, cur ring.Instance, found bool, now time.Time, rng *rand.Rand, e *effect) {
	m.registered = now.Unix()
	m.distrustUntil = now.Add(m.cfg.Lookup.HeartbeatTimeout)
	fromFile := m.tokens
	if found {
		m.registered = cur.RegisteredTimestamp
		m.readOnly, m.readOnlyAt, m.drained = cur.ReadOnly, cur.ReadOnlyUpdatedTimestamp, cur.Drained()
		m.tokens = cur.Tokens
		e.record(EventFound, m.cfg.ID, "state", cur.State.String(), "tokens", len(cur.Tokens))
	}
	if m.cfg.Excluded && !m.readOnly || !m.cfg.Excluded && found && cur.Excluded() {
		m.setReadOnly(m.cfg.Excluded, now, e)
	}
	if !found || len(m.tokens) == 0 {
		// The file may have come with the volume of another instance, which keeps its tokens.
		m.tokens = slices.DeleteFunc(slices.Clone(fromFile), func(t uint32) bool { return takenByOther(d, m.cfg.ID, t) })
		if lost := len(fromFile) - len(m.tokens); lost > 0 {
			e.record(EventConflict, m.cfg.ID, "lost", lost)
		}
	}
	resumed := len(m.tokens) > 0 && !(found && cur.State == ring.Joining)
	switch {
	case m.cfg.NumTokens == 0:
		m.tokens = nil
		m.enter(phaseActive, now, e)
	case resumed:
		m.adjustTokens(d, rng, e)
		m.enter(phaseActive, now, e)
	case m.cfg.JoinAfter > 0 && len(m.tokens) == 0:
		m.enter(phasePending, now, e)
		m.due = now.Add(m.cfg.JoinAfter)
	default:
		m.takeTokens(d, now, rng, e)
	}
	e.save = m.phase != phasePending && !slices.Equal(m.tokens, fromFile)
}

// selectTokens selects the missing tokens.
func (m *instanceState) selectTokens(d *ring.Desc, now time.Time, rng *rand.Rand, e *effect) {
	if m.cfg.EvenTokens && len(m.tokens) == 0 {
		m.chooseEven(d, now)
		e.save = true
	}
	m.adjustTokens(d, rng, e)
}

// takeTokens selects the missing tokens and starts to observe them, unless the observe period is zero.
func (m *instanceState) takeTokens(d *ring.Desc, now time.Time, rng *rand.Rand, e *effect) {
	m.selectTokens(d, now, rng, e)
	if m.cfg.ObservePeriod == 0 {
		m.enter(phaseActive, now, e)
		return
	}
	m.enter(phaseObserving, now, e)
	m.due = now.Add(m.cfg.ObservePeriod)
}

// observe waits until the observe period is over. Then it replaces tokens that another instance has as
// well, and starts again.
func (m *instanceState) observe(d *ring.Desc, now time.Time, rng *rand.Rand, e *effect) {
	if now.Before(m.due) {
		return
	}
	shared := slices.DeleteFunc(slices.Clone(m.tokens), func(t uint32) bool { return !takenByOther(d, m.cfg.ID, t) })
	if len(m.tokens) == m.cfg.NumTokens && len(shared) == 0 {
		m.enter(phaseActive, now, e)
		return
	}
	e.record(EventConflict, m.cfg.ID, "lost", m.cfg.NumTokens-len(m.tokens)+len(shared))
	m.tokens = slices.DeleteFunc(slices.Clone(m.tokens), func(t uint32) bool { return slices.Contains(shared, t) })
	m.adjustTokens(d, rng, e)
	m.due = now.Add(m.cfg.ObservePeriod)
}

// enter starts a phase.
func (m *instanceState) enter(p phase, now time.Time, e *effect) {
	if p == phaseActive {
		m.activeSince = now
	}
	m.phase = p
	e.record(EventPhase, m.cfg.ID, "state", p.state().String(), "tokens", len(m.tokens))
}

// adjustTokens adds random free tokens, or drops random ones, to reach the configured number.
func (m *instanceState) adjustTokens(d *ring.Desc, rng *rand.Rand, e *effect) {
	want := m.cfg.NumTokens
	tokens := slices.Clone(m.tokens)
	if len(tokens) > want {
		rng.Shuffle(len(tokens), func(i, j int) { tokens[i], tokens[j] = tokens[j], tokens[i] })
		tokens = tokens[:want]
	}
	if missing := want - len(tokens); missing > 0 {
		taken := takenTokens(d, m.cfg.ID)
		taken = append(taken, tokens...)
		tokens = append(tokens, ring.RandomTokens(missing, taken, rng)...)
	}
	slices.Sort(tokens)
	tokens = slices.Compact(tokens)
	e.save = e.save || !slices.Equal(tokens, m.tokens)
	m.tokens = tokens
}

// adoptChanges adopts changes that other processes may make to the entry: tokens that were lost in a conflict or
// moved by a rebalance, read-only, and the end of a drain.
func (m *instanceState) adoptChanges(cur ring.Instance, found bool, e *effect) {
	if !found {
		return
	}
	if cur.ReadOnlyUpdatedTimestamp > m.readOnlyAt {
		m.readOnly, m.readOnlyAt, m.drained = cur.ReadOnly, cur.ReadOnlyUpdatedTimestamp, false
		e.record(EventReadOnly, m.cfg.ID, "read_only", cur.ReadOnly, "by", "another member")
	}
	m.drained = m.drained || cur.Drained() && cur.ReadOnlyUpdatedTimestamp == m.readOnlyAt
	if m.phase != phasePending && !slices.Equal(cur.Tokens, m.tokens) {
		if len(cur.Tokens) == len(m.tokens) && cur.Addr == m.cfg.Addr {
			m.choice = choice{}
			e.record(EventTokensMoved, m.cfg.ID)
		} else if m.phase != phaseObserving && m.choice.order == 0 { // conflicts are expected until the tokens are final
			e.record(EventTokensChanged, m.cfg.ID, "had", len(m.tokens), "has", len(cur.Tokens))
		}
		m.tokens, e.save = cur.Tokens, true
	}
}

// checkOwnHeartbeat starts a period of distrust if the last heartbeat of this instance exceeds the timeout:
// the process was suspended or disconnected, and may have missed the heartbeats of others.
func (m *instanceState) checkOwnHeartbeat(cur ring.Instance, found bool, now time.Time) {
	timeout := m.cfg.Lookup.HeartbeatTimeout
	late := found && cur.HeartbeatState(now, timeout) == ring.Stale
	lost := !found && m.heartbeat != 0
	if late || lost || (m.heartbeat != 0 && now.Sub(time.Unix(m.heartbeat, 0)) > timeout) {
		m.distrustUntil = now.Add(timeout)
	}
}

// write stores the entry with a timestamp that wins over the existing one, even if that is in the future.
// Timestamps have whole seconds, and an equal one loses, so a second change within a second is dated one
// second ahead. A heartbeat without changes is omitted in that case. The exception is an entry beyond
// Config.MaxAhead: other nodes have refused it, and wait for one with the right time.
func (m *instanceState) write(d *ring.Desc, cur ring.Instance, found bool, now time.Time, e *effect) {
	next := cur
	if !found {
		next = ring.Instance{}
		if m.heartbeat != 0 {
			e.record(EventReAdded, m.cfg.ID)
		}
	}
	next.ID, next.Addr, next.Zone = m.cfg.ID, m.cfg.Addr, m.cfg.Zone
	next.State, next.Tokens = m.phase.state(), m.tokens
	next.RegisteredTimestamp = m.registered
	next.ReadOnly, next.ReadOnlyUpdatedTimestamp = m.readOnly, m.readOnlyAt
	next.Versions = m.withZones(m.versions(), d, now)
	if found && m.heartbeat != 0 && cur.Addr != m.cfg.Addr {
		e.record(EventIDConflict, m.cfg.ID, "other", cur.Addr, "ours", m.cfg.Addr)
	}
	before := d.Instances[m.cfg.ID].Timestamp // also that of a tombstone
	if behind := before > now.Unix()+1; behind != m.clockBehind {
		m.clockBehind = behind
		if behind {
			e.record(EventClockBehind, m.cfg.ID, "by", time.Duration(before-now.Unix())*time.Second)
		}
	}
	if m.cfg.MaxAhead > 0 && before > now.Add(m.cfg.MaxAhead).Unix() {
		before = 0
	}
	if found && m.heartbeat != 0 && before >= now.Unix() && sameContent(cur, next) {
		return
	}
	next.Timestamp = max(now.Unix(), before+1)
	if d.Instances == nil {
		d.Instances = make(map[string]ring.Instance, 1)
	}
	d.Instances[m.cfg.ID] = next
	m.heartbeat, e.changed = next.Timestamp, true
}

// remove deletes the entry, or keeps it. An entry dated in the future becomes a tombstone with the same
// timestamp, because other nodes would ignore one dated now.
func (m instanceState) remove(action depart, d *ring.Desc, cur ring.Instance, found bool, now time.Time) (instanceState, effect, error) {
	var e effect
	m.phase = phaseGone
	if !found {
		return m, e, nil
	}
	switch {
	case action.keep:
		e.record(EventKept, m.cfg.ID, "state", cur.State.String())
		return m, e, nil
	case cur.Timestamp > now.Unix():
		cur.State, cur.Tokens = ring.Left, nil
		d.Instances[m.cfg.ID] = cur
	default:
		delete(d.Instances, m.cfg.ID)
	}
	e.changed = true
	e.record(EventUnregistered, m.cfg.ID)
	return m, e, nil
}

func sameContent(a, b ring.Instance) bool {
	return a.Addr == b.Addr && a.Zone == b.Zone && a.State == b.State && slices.Equal(a.Tokens, b.Tokens) &&
		a.RegisteredTimestamp == b.RegisteredTimestamp && a.ReadOnly == b.ReadOnly &&
		a.ReadOnlyUpdatedTimestamp == b.ReadOnlyUpdatedTimestamp && maps.Equal(a.Versions, b.Versions)
}

// takenTokens returns the tokens of all other instances.
func takenTokens(d *ring.Desc, self string) []uint32 {
	var out []uint32
	for id, inst := range d.Instances {
		if id != self {
			out = append(out, inst.Tokens...)
		}
	}
	return out
}

func takenByOther(d *ring.Desc, self string, token uint32) bool {
	for id, inst := range d.Instances {
		if id == self || inst.State == ring.Left {
			continue
		}
		if _, ok := slices.BinarySearch(inst.Tokens, token); ok {
			return true
		}
	}
	return false
}
