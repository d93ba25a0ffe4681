package stop

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/client/model"
)

// The world keeps its own account of each copy of the data, which neither the procedure nor the judgement can see. Its
// clock stands still at epoch: a minute passes by moving all stored times back, so that equal situations are equal
// states.

var epoch = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

// way is a product's way of leaving.
type way struct {
	name, product, ring string
	// gap is the number of minutes in which queries do not find an upload.
	gap int8
	// shutsDown uploads before the signal. drains loses its writes first. forgets loses all that it was told when its
	// container restarts. owner has a partition, and Kafka has its data.
	shutsDown, drains, forgets, owner bool
}

var ways = []way{
	{name: "Loki", product: "loki", ring: "collectors/ring", gap: 3},
	{name: "Tempo 2", product: "tempo", ring: "collectors/ring", gap: 3, shutsDown: true, forgets: true},
	{name: "Mimir", product: "mimir", ring: "collectors/ring", gap: 3, drains: true},
	{name: "Cortex", product: "cortex", ring: "collectors/ring", gap: 3, shutsDown: true, drains: true, forgets: true},
	{name: "tempod", product: "tempod", ring: "collectors/ring", drains: true, forgets: true},
	{name: "Tempo 3", product: "tempo", ring: "collectors/live-store", drains: true, owner: true},
}

type phase int8

const (
	running phase = iota
	crashed
	uploading // after a request for a shutdown
	uploaded
	terminating
	absent
)

// pod is one ordinal of a StatefulSet. Its disk ends with it.
type pod struct {
	Phase      phase
	Generation int8
	// Rolling is true if the controller replaces it, not the caller. Refuses fails every request for an upload.
	Outdated, Unwanted, Rolling, Refuses bool
	// Copies is true while it has data that is not in the bucket. Hidden counts the minutes until queries find an upload.
	Copies bool
	Hidden int8
	// Drained is true once blocks have all its data. Entry is true if it has left something in the ring.
	Prepared, ReadOnly, Drained, Entry bool
	// Ours is true if we have made or approved its last stop, and Foreseen if a whole pass has seen that stop coming.
	// Touched is true if any stop was ever wanted.
	Ours, Foreseen, Touched bool
	// Lease is the number of minutes left of the lease on generation LeaseOn.
	Lease, LeaseOn int8
}

// pass is a caller in the middle of Run. Each store, action and stop is one step of the world.
type pass struct {
	passFlags
	unit   Unit
	stored []model.Handover
	step   Step
}

type passFlags struct {
	Active, Stores bool
	// Failed is true after a failed request. Outrun is true if the container has crashed
	// since the observation, which no caller can know.
	Failed, Outrun  bool
	Pod, Generation int8
	// Absent has a bit for each pod whose handover has shown a gap.
	Absent uint16
}

type world struct {
	way    *way
	flaw   flaw
	pods   []pod
	stored []model.Handover
	mode   Mode
	// passes are the present one, and one that was delayed while others go on.
	passes [2]pass
	faults int
	wrong  string
}

func (w *world) clone() *world {
	c := *w
	c.pods = slices.Clone(w.pods)
	return &c
}

func (w *world) fail(format string, args ...any) { w.wrong = fmt.Sprintf(format, args...) }

func zone(i int) int                    { return i % 3 }
func uid(i int, generation int8) string { return string([]byte{'0' + byte(i), 'a' + byte(generation)}) }
func fromUID(uid string) (int, int8)    { return int(uid[0] - '0'), int8(uid[1] - 'a') }

// observe returns what a caller can know about one generation of a pod.
func (w *world) observe(i int, generation int8) *Pod {
	p, name := w.pods[i], strconv.Itoa(i)
	u := &Pod{Unit: Unit{Name: name, Now: epoch, State: Of(w.stored, uid(i, generation)), All: w.stored, Mode: w.mode}}
	u.Leased, u.Broken = p.Lease > 0 && p.LeaseOn == generation, p.Phase != running
	switch {
	case generation != p.Generation && p.Phase == running:
		u.Process = Back
	case generation != p.Generation || p.Phase == absent:
		u.Process = Gone
	case p.Phase == terminating:
		u.Process = Stopping
	case p.Phase == crashed && w.flaw == notRunningIsGone:
		u.Process = Dead
	case p.Phase != running:
		u.Process = Down
	}
	if p.Unwanted {
		u.Want = Leave
	} else if p.Outdated && u.Process < Gone {
		u.Want = Restart
	}
	if p.Rolling && !p.Unwanted {
		u.By = Later
	}
	if p.Phase > crashed || u.Process >= Gone {
		return u
	}
	u.Writable = []string{name}
	h := model.Handover{Ring: w.way.ring, ID: name, UID: uid(i, generation), Product: w.way.product, Flush: true,
		Final: p.Unwanted, Stage: model.HandoverDrained, Gap: model.Duration(time.Duration(w.way.gap) * time.Minute)}
	if h.Final {
		h.Stage = model.HandoverDraining
	}
	if h.Final && w.way.drains {
		h.Gap = 0
	}
	if w.way.owner {
		h.Partitions = "partitions"
	}
	if u.Want != Stay && (h.Final || !w.way.owner) {
		u.Plan = []model.Handover{h}
	}
	return u
}

// subjects returns the UIDs that a poll visits.
func (w *world) subjects() (uids []string) {
	for i, p := range w.pods {
		uids = append(uids, uid(i, p.Generation))
		if p.Lease > 0 {
			uids = append(uids, uid(i, p.LeaseOn))
		}
	}
	for _, h := range w.stored {
		uids = append(uids, h.UID)
	}
	slices.Sort(uids)
	return slices.Compact(uids)
}

// poll starts the pass of a poll, after the upkeep of the lease.
func (w *world) poll(subject string) {
	var all []*Pod
	uids := w.subjects()
	for _, other := range uids {
		all = append(all, w.observe(fromUID(other)))
	}
	Schedule(all, "", func([]*Pod, *Pod) string { return "" }) // the leases alone must keep the quorum
	if k := slices.Index(uids, subject); k >= 0 {
		i, generation := fromUID(subject)
		if upkeep := all[k].Lease(); all[k].Leased && upkeep != Expire {
			w.pods[i].Lease = 0
			if upkeep == Renew {
				w.pods[i].Lease = 3
			}
		}
		w.begin(&w.passes[0], all[k].Unit, i, generation)
	}
}

// request sends a deletion through the API server.
func (w *world) request(c *pass, i int, ours, skipsWebhook bool) {
	if w.mode == Off || skipsWebhook {
		w.signal(i, ours, c.Outrun)
		*c = pass{}
		return
	}
	u := w.observe(i, w.pods[i].Generation).Unit
	u.By = Requester
	w.begin(c, u, i, w.pods[i].Generation)
}

func (w *world) begin(c *pass, u Unit, i int, generation int8) {
	*c = pass{passFlags: passFlags{Active: true, Pod: int8(i), Generation: generation}, unit: u, stored: u.State}
	for _, h := range w.stored {
		if k, generation := fromUID(h.UID); w.observe(k, generation).Absent() {
			c.Absent |= 1 << k
		}
	}
	w.decide(c)
}

func (w *world) decide(c *pass) {
	c.unit, c.step = w.flaw.next(c.unit)
	c.Stores = !slices.Equal(c.stored, c.unit.State)
	switch u, acts := &c.unit, c.Stores || c.step.Action >= Stop; {
	case acts && u.Mode == Off:
		w.fail("it acts although it is off")
	case acts && !w.pods[c.Pod].Touched:
		w.fail("it touches pod %d, which was never to stop", c.Pod)
	case u.Mode == Paused && (c.step.Action == Drain || c.step.Action == Hold) && !u.at(model.HandoverExiting):
		w.fail("it starts a stop although it is paused")
	case c.step.Action == Wait && c.step.Waits == "":
		w.fail("it waits without a reason")
	case !acts:
		w.finish(c)
	}
}

func (w *world) finish(c *pass) {
	u, p := &c.unit, &w.pods[c.Pod]
	settled := len(u.State) == 0 || (u.State[0].Final == (u.Want == Leave) && !u.at(model.HandoverUndoing))
	if u.Mode != Off && u.Want != Stay && u.Process == Serving && settled && !c.Failed && !c.Outrun &&
		c.Generation == p.Generation && !slices.ContainsFunc(u.results, func(r Result) bool { return r.Action == Undo }) {
		p.Foreseen = !w.way.shutsDown
	}
	*c = pass{}
}

// delivery is the fate of a request.
type delivery int

const (
	delivered delivery = iota
	lost
	unanswered
	repeated
	pastWebhook
)

// advance makes the next step of a pass.
func (w *world) advance(c *pass, fate delivery) {
	i := int(c.Pod)
	switch {
	case c.Stores:
		var err error
		w.stored, err = Swap(w.stored, c.stored, c.unit.State)
		c.stored, c.Stores, c.Failed = c.unit.State, false, c.Failed || err != nil
		if err != nil || c.step.Action < Stop {
			w.finish(c)
		}
	case c.step.Action != Stop:
		r := Result{Step: c.step}
		if fate == repeated {
			w.act(c)
		}
		if fate != lost {
			r = w.act(c)
		}
		if fate == lost || fate == unanswered {
			r = Result{Step: c.step}
			r.Waits, r.Stuck = "timeout", true
		}
		c.unit, c.Failed = c.unit.After(r), c.Failed || r.Stuck
		w.decide(c)
	case c.Generation != w.pods[i].Generation: // the precondition of the deletion
		*c = pass{}
	default:
		w.request(c, i, true, c.unit.By == Requester || fate == pastWebhook)
	}
}

// act is the cluster's response to an action.
func (w *world) act(c *pass) Result {
	i, p, r := int(c.Pod), &w.pods[c.Pod], Result{Step: c.step, Done: true}
	a, gone := c.step.Action, c.step.Handover.Stage == model.HandoverGone
	responds := p.Phase != crashed && p.Phase < terminating && (c.Generation == p.Generation || gone)
	switch {
	case a == Hold:
		r.Waits = w.judge(c)
		r.Done = r.Waits == ""
		if r.Done && c.Generation == p.Generation {
			p.Lease, p.LeaseOn = max(p.Lease, 2), c.Generation
		}
	case a == Clean:
		r.Done, p.Entry = !p.Entry, p.Entry && p.Phase != absent
	case !responds, p.Refuses && (a == Prepare || a == Shutdown):
		r.Done, r.Stuck, r.Waits = false, true, "status 500"
	case a == Drain && w.way.drains:
		r.Done, r.Waits, p.ReadOnly = p.Drained, "queries need it", true
	case a == Undo && w.way.owner && p.Drained && !gone:
		r.Done, r.Handover = false, NeedsRestart(r.Handover)
	case a == Undo:
		r.Done, p.Prepared = !p.ReadOnly, p.Prepared && gone
		p.ReadOnly, p.Drained, p.Foreseen = false, false, false
		p.Copies = p.Copies || (p.Phase == running && !w.way.owner)
	case a == Prepare, a == Verify && !w.way.shutsDown:
		p.Prepared = true
	case a == Verify:
		r.Done = p.Phase == uploaded
	case a == Shutdown && p.Phase == uploading:
		w.fail("a second request cancels the upload of pod %d", i)
	case a == Shutdown && p.Phase == running:
		w.takeOut(i, c.Outrun)
		p.Phase = uploading
	}
	return r
}

// judge is the rule of a ring with three zones, on what rings, leases and handovers show.
func (w *world) judge(c *pass) string {
	for k, p := range w.pods {
		down := p.Phase != running && (p.Phase != absent || !p.Unwanted || p.Entry)
		if zone(k) != zone(int(c.Pod)) && (down || p.Lease > 0 || c.Absent&(1<<k) != 0) {
			return "another zone is down"
		}
	}
	return ""
}

// takeOut checks that queries still find two copies of everything when we take a pod out of service.
func (w *world) takeOut(i int, outrun bool) {
	for k, p := range w.pods {
		out := p.Hidden > 0 || (p.Phase > crashed && (p.Phase != absent || (p.Outdated && !p.Unwanted)))
		if zone(k) != zone(i) && p.Ours && out && !outrun && !p.Drained {
			w.fail("pod %d stops while queries lack the copies of pod %d", i, k)
		}
	}
	p := &w.pods[i]
	if w.way.owner && p.Unwanted && !p.Drained && !outrun {
		w.fail("pod %d stops while queries need its partition", i)
	}
	// A container that has forgotten its drain has written what the handover cannot know.
	p.Ours = !outrun && (p.Drained || !w.way.drains || !p.Unwanted)
}

// signal ends a process. The upload at its shutdown happens only if it runs and was told so.
func (w *world) signal(i int, ours, outrun bool) {
	p := &w.pods[i]
	if p.Phase >= terminating {
		return
	}
	if p.Phase == running && ours {
		w.takeOut(i, outrun)
	}
	p.Ours = p.Ours && ours && !outrun
	switch saved := !p.Copies || (p.Phase == running && p.Prepared); {
	case !saved && ours && !outrun:
		w.fail("the stop of pod %d destroys its copies", i)
	case !saved && p.Foreseen:
		w.fail("Kubernetes destroys the copies of pod %d, whose stop was foreseeable", i)
	case saved && p.Copies:
		p.Hidden = w.way.gap
	}
	p.Phase, p.Copies, p.Foreseen = terminating, false, false
}

// proceed lets a pod do what it does next by itself, and reports whether there was anything.
func (w *world) proceed(i int) bool {
	switch p := &w.pods[i]; {
	case p.Phase == crashed:
		p.Phase, p.Copies = running, !w.way.owner && !p.Drained
	case p.Phase == uploading:
		if p.Copies {
			p.Hidden = w.way.gap
		}
		p.Phase, p.Copies = uploaded, false
	case p.Phase == terminating:
		final := func(h model.Handover) bool { return h.Final && approved(h) }
		p.Phase, p.Entry = absent, p.Unwanted && slices.ContainsFunc(Of(w.stored, uid(i, p.Generation)), final)
	case p.Phase == absent && !p.Unwanted:
		*p = pod{Generation: p.Generation + 1, Copies: !w.way.owner, Hidden: p.Hidden, Ours: p.Ours && p.Hidden > 0,
			Touched: true, Lease: p.Lease, LeaseOn: p.LeaseOn}
	default:
		return false
	}
	return true
}

func (w *world) crash(i int) {
	p := &w.pods[i]
	p.Phase, p.Ours = crashed, false
	if w.way.forgets {
		p.Prepared, p.ReadOnly, p.Drained = false, false, false
	}
	w.outrun(i)
}

func (w *world) scale(i int) {
	p := &w.pods[i]
	p.Unwanted, p.Touched, p.Entry = !p.Unwanted, true, false
	p.Foreseen, p.Outdated = false, p.Outdated && p.Phase != absent
	for k := range w.passes {
		if c := &w.passes[k]; c.Active && int(c.Pod) == i {
			c.Failed, c.Outrun = true, c.Outrun || w.way.owner
		}
	}
}

func (w *world) outrun(i int) {
	w.pods[i].Foreseen = false
	for k := range w.passes {
		if c := &w.passes[k]; c.Active && int(c.Pod) == i {
			c.Outrun = true
		}
	}
}

// kill ends the caller.
func (w *world) kill() {
	w.passes[0] = pass{}
	for i := 0; w.flaw == waitInMemory && i < len(w.pods); i++ {
		w.stored, w.pods[i].Lease = nil, 0
	}
}

// tick lets a minute pass, which is longer than any pass.
func (w *world) tick() {
	w.stored = slices.Clone(w.stored)
	for i := range w.stored {
		if h := &w.stored[i]; h.Asked.After(epoch.Add(-Approval)) {
			h.Asked = h.Asked.Add(-time.Minute)
		}
		if h := &w.stored[i]; h.Until.After(epoch) {
			h.Until = h.Until.Add(-time.Minute)
		}
	}
	for i := range w.pods {
		p := &w.pods[i]
		p.Lease, p.Hidden = max(p.Lease-1, 0), max(p.Hidden-1, 0)
		if p.ReadOnly && p.Phase == running {
			p.Drained, p.Copies = true, false
		}
	}
}
