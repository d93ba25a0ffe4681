package stop

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
)

// The world keeps its own account of each copy of the data, which neither the procedure nor the judgement can see. Its
// clock stands still at epoch: a minute passes by moving all stored times back, so that equal situations are equal
// states. The judgement is the real safety check, but always on a ring of ingesters in three zones, even when the world
// stops a live-store.

var epoch = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

// way is a product's way of leaving.
type way struct {
	name, product, ring string
	// gap is the number of minutes in which queries do not find an upload.
	gap int8
	// drains loses its writes first. forgets loses all that it was told when its container restarts. owner has a
	// partition, and Kafka has its data.
	drains, forgets, owner bool
	// triesOnce gives up an upload that fails. reportsFailure exits with another code than 0 after that.
	triesOnce, reportsFailure bool
	// restart and leave are the evidence that it offers for these stops.
	restart, leave model.UploadEvidence
}

const (
	ingesters  = "collectors/ring"
	byShutdown = model.EvidenceShutdown
)

var ways = []way{
	{name: "Loki", product: "loki", ring: ingesters, gap: 3, restart: byShutdown, leave: byShutdown},
	{name: "Tempo 2", product: "tempo", ring: ingesters, gap: 3, forgets: true, reportsFailure: true,
		restart: byShutdown, leave: byShutdown},
	{name: "Mimir", product: "mimir", ring: ingesters, gap: 3, drains: true, triesOnce: true,
		restart: model.EvidenceNone, leave: model.EvidenceDrain},
	{name: "Cortex", product: "cortex", ring: ingesters, gap: 3, drains: true, forgets: true, triesOnce: true,
		restart: byShutdown, leave: byShutdown},
	{name: "tempod", product: "tempod", ring: ingesters, drains: true, forgets: true, reportsFailure: true,
		restart: model.EvidenceExitCode, leave: model.EvidenceDrain},
	{name: "Tempo 3", product: "tempo", ring: "collectors/live-store", drains: true, owner: true},
	{name: "Loki without counters", product: "loki", ring: ingesters, gap: 3,
		restart: model.EvidenceNone, leave: model.EvidenceNone},
}

func wayNamed(name string) *way {
	return &ways[slices.IndexFunc(ways, func(w way) bool { return w.name == name })]
}

// canPrepare reports whether it can be told to upload at a later shutdown.
func (w *way) canPrepare() bool { return w.restart != byShutdown || w.product == "loki" }

// bucketState says which uploads succeed.
type bucketState int8

const (
	works bucketState = iota
	hangs
	refusesIndex
)

// maxPods bounds the pods of a world.
const maxPods = 9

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
	// Lagging is true while the status of its StatefulSet does not show yet that it is outdated.
	Lagging bool
	// Flushing is true if it has got its signal while it was prepared. Exit is the exit code of generation ExitOf, as
	// long as the API server has it; ExitOf is -1 otherwise.
	Flushing bool
	Exit     uint8
	ExitOf   int8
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
	Failed, Outrun bool
	// Paused is true if the user had paused when it began.
	Paused          bool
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
	bucket bucketState
	// halted is the stored halt. destroyed has a bit for each zone in which a stop of ours has destroyed a copy, until
	// the user has resumed.
	halted    bool
	destroyed uint8
	// passes are the present one, and one that was delayed while others go on.
	passes [2]pass
	faults int
	wrong  string
	// said receives the steps of a transcript; nil in other tests.
	said func(string)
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

// observe returns what a poll can know about one generation of a pod.
func (w *world) observe(i int, generation int8) *Pod { return w.observeFor(i, generation, false) }

// observeFor is observe for a poll, or for a request to delete the pod.
func (w *world) observeFor(i int, generation int8, requested bool) *Pod {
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
	} else if (requested || (p.Outdated && !p.Lagging)) && u.Process < Gone {
		u.Want = Restart
	}
	deletion := Deletion{ByController: true, Outdated: p.Outdated && !p.Lagging,
		Lagging: p.Lagging && w.flaw != trustsLaggingStatus}
	if requested && !p.Unwanted && !deletion.Rolls() {
		u.Mode = Active
	}
	if w.halted && !w.way.owner && u.Process < Dead {
		u.Obstacle, u.CannotPrepare = "it has halted", w.flaw == haltPreparesNothing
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
	} else {
		h.Upload = w.planUpload(h)
	}
	if u.Want != Stay && (h.Final || !w.way.owner) {
		u.Plan = []model.Handover{h}
	}
	return u
}

func (w *world) planUpload(h model.Handover) model.Upload {
	upload := model.Upload{State: model.UploadPending, Evidence: w.way.restart}
	if h.Final {
		upload.Evidence = w.way.leave
	}
	if w.flaw == trustsExitCode {
		upload.Evidence = model.EvidenceExitCode
	}
	switch upload.Evidence {
	case model.EvidenceNone:
		upload.Reason = "it does not show its upload"
	case model.EvidenceExitCode:
		upload.Bookmark = model.PodBookmark{UID: h.UID, Version: "1"}
	default:
	}
	return upload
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
	u := w.observeFor(i, w.pods[i].Generation, true).Unit
	u.By = Requester
	w.begin(c, u, i, w.pods[i].Generation)
}

func (w *world) begin(c *pass, u Unit, i int, generation int8) {
	flags := passFlags{Active: true, Pod: int8(i), Generation: generation, Paused: w.mode == Paused}
	*c = pass{passFlags: flags, unit: u, stored: u.State}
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
	if w.said != nil && c.step.Action != Idle {
		line := actionNames[c.step.Action]
		if c.step.Action == Wait {
			reason, _, _ := strings.Cut(c.step.Waits, ";")
			line += " " + reason
		}
		w.said(line)
	}
	exits := slices.ContainsFunc(c.unit.State, func(h model.Handover) bool { return h.Stage == model.HandoverExiting })
	switch u, acts := &c.unit, c.Stores || c.step.Action >= Stop; {
	case acts && u.Mode == Off:
		w.fail("it acts although it is off")
	case acts && !w.pods[c.Pod].Touched:
		w.fail("it touches pod %d, which was never to stop", c.Pod)
	case c.Paused && (c.step.Action == Drain || c.step.Action == Hold) && !exits:
		w.fail("it starts a stop although it is paused")
	case c.step.Action == Wait && c.step.Waits == "":
		w.fail("it waits without a reason")
	case !acts:
		w.finish(c)
	}
}

func (w *world) finish(c *pass) {
	u, p := &c.unit, &w.pods[c.Pod]
	settled := len(u.State) == 0 || (u.State[0].Final == (u.Want == Leave) && u.State[0].Stage != model.HandoverUndoing)
	if u.Mode != Off && u.Want != Stay && u.Process == Serving && settled && !c.Failed && !c.Outrun &&
		c.Generation == p.Generation && !slices.ContainsFunc(u.results, func(r Result) bool { return r.Action == Undo }) {
		p.Foreseen = w.way.canPrepare()
	}
	*c = pass{}
}

var actionNames = [...]string{Wait: "wait:", Stop: "stop", Drain: "drain", Undo: "undo", Prepare: "prepare",
	Inspect: "inspect", Hold: "hold", Shutdown: "shutdown", Verify: "verify", Confirm: "confirm", Halt: "halt",
	Clean: "clean"}

// complete runs all passes to their end.
func (w *world) complete() {
	for k := range w.passes {
		for w.passes[k].Active && w.wrong == "" {
			w.advance(&w.passes[k], delivered)
		}
	}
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
		if r.Waits == "" && w.halted && !w.way.owner {
			r.Waits = "it has halted"
		}
		r.Done = r.Waits == ""
		if r.Done && c.Generation == p.Generation {
			p.Lease, p.LeaseOn = max(p.Lease, 2), c.Generation
		}
	case a == Halt:
		w.halted = true
	case a == Confirm && p.ExitOf != c.Generation:
		r.Handover.Upload = model.WithoutEvidence("its exit code was missed")
	case a == Confirm && p.Exit != 0:
		r.Handover.Upload = model.WithoutEvidence(fmt.Sprint("it has ended with exit code ", p.Exit))
	case a == Confirm:
		r.Handover.Upload.State = model.UploadConfirmed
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
	case a == Inspect && r.Handover.Upload.Evidence == model.EvidenceDrain:
		r.Done, r.Waits = !p.Copies, "it has data to upload"
		if r.Done {
			r.Handover.Upload.State = model.UploadConfirmed
		}
	case a == Prepare, a == Verify && !shutsDown(r.Handover):
		p.Prepared = true
	case a == Verify:
		r.Done = p.Phase == uploaded && (!p.Copies || w.flaw == ignoresIndex)
		if r.Done {
			r.Handover.Upload.State = model.UploadConfirmed
		}
	case a == Shutdown && p.Phase == uploading:
		w.fail("a second request cancels the upload of pod %d", i)
	case a == Shutdown && p.Phase == running:
		w.takeOut(i, c.Outrun)
		p.Phase = uploading
	}
	return r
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
	goesOn := !ours && (p.Phase == uploading || (p.Phase == uploaded && !w.way.triesOnce))
	switch told := (p.Phase == running && p.Prepared) || goesOn; {
	case !p.Copies:
	case !told && ours && !outrun:
		w.fail("the stop of pod %d destroys its copies", i)
	case !told && p.Foreseen:
		w.fail("Kubernetes destroys the copies of pod %d, whose stop was foreseeable", i)
	case ours && !outrun && w.destroyed&^(1<<zone(i)) != 0:
		w.fail("pod %d stops with its copies, although an upload in another zone has failed", i)
	default:
		p.Flushing = told
	}
	p.Phase, p.Foreseen = terminating, false
}

// end lets a terminating process end, with its upload unless it is killed or the bucket fails.
func (w *world) end(i int, killed bool) {
	p := &w.pods[i]
	failed := p.Copies && p.Flushing && (killed || w.bucket != works)
	p.Exit, p.ExitOf = 0, p.Generation
	switch {
	case killed, failed && w.bucket == hangs && !w.way.triesOnce:
		p.Exit = 137
	case failed && w.way.reportsFailure:
		p.Exit = 1
	}
	if failed && p.Ours {
		w.destroyed |= 1 << zone(i)
	}
	if p.Copies && p.Flushing && !failed {
		p.Hidden = w.way.gap
	}
	final := func(h model.Handover) bool { return h.Final && load(h).isApproved() }
	p.Entry = p.Unwanted && slices.ContainsFunc(Of(w.stored, uid(i, p.Generation)), final)
	p.Phase, p.Copies, p.Flushing = absent, false, false
}

// proceed lets a pod do what it does next by itself, and reports whether there was anything.
func (w *world) proceed(i int) bool {
	switch p := &w.pods[i]; {
	case p.Phase == crashed:
		p.Phase, p.Copies = running, !w.way.owner && !p.Drained
	case w.bucket == works && (p.Phase == uploading || (p.Phase == uploaded && p.Copies && !w.way.triesOnce)):
		if p.Copies {
			p.Hidden = w.way.gap
		}
		p.Phase, p.Copies = uploaded, false
	case p.Phase == uploading && (w.way.triesOnce || (w.bucket == refusesIndex && w.way.product == "loki")):
		p.Phase = uploaded // its shutdown ends, but queries would not find its data
	case p.Phase == terminating:
		w.end(i, false)
	case p.Phase == absent && !p.Unwanted:
		*p = pod{Generation: p.Generation + 1, Copies: !w.way.owner, Hidden: p.Hidden, Ours: p.Ours && p.Hidden > 0,
			Touched: true, Lease: p.Lease, LeaseOn: p.LeaseOn, Exit: p.Exit, ExitOf: p.ExitOf}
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
		if p.ReadOnly && p.Phase == running && (w.bucket == works || w.way.product != "tempod") {
			p.Drained, p.Copies = true, p.Copies && w.bucket != works // only tempod's drain waits for the upload
		}
	}
}
