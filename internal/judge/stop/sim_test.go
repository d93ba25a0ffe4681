package stop

import (
	"flag"
	"fmt"
	"hash/maphash"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// flaw is a mistake that the simulation must find when it is put into the procedure or its caller.
type flaw int

const (
	_ flaw = iota
	// countsOnWebhook evicts at once, and leaves the upload and the lease to its own webhook.
	countsOnWebhook
	// notRunningIsGone takes a container between two runs for a dead one.
	notRunningIsGone
	// leasesFirst takes the lease before it knows that the upload can be prepared.
	leasesFirst
	// waitInMemory loses the handover and frees the lease when the caller is interrupted.
	waitInMemory
	// preparesLate tells an instance nothing before its turn.
	preparesLate
	// assumesSuccess takes an upload for done unless a poll has happened to see it fail.
	assumesSuccess
	// haltPreparesNothing tells no instance to upload while the caller has halted.
	haltPreparesNothing
	// trustsExitCode accepts the exit code 0 of a product that ignores a failed upload.
	trustsExitCode
	// ignoresIndex accepts a finished shutdown without waiting for the index.
	ignoresIndex
	// trustsLaggingStatus takes a pod for current because the status of its StatefulSet says so.
	trustsLaggingStatus
)

func (f flaw) next(u Unit) (Unit, Step) {
	u.Told = f == preparesLate
	if f == assumesSuccess && u.Process >= Gone && len(u.State) > 0 {
		u.State = slices.Clone(u.State)
		u.State[0].Upload.State = model.UploadConfirmed
	}
	u, step := Next(u)
	_, held := u.result(Hold, model.Handover{})
	switch {
	case step.Action != Prepare || (&decision{Unit: u, records: loadAll(u.State)}).turn().Action != Idle:
	case f == countsOnWebhook && u.By == Caller && u.Want == Restart:
		step = Step{Action: Stop}
	case f == leasesFirst && !held:
		step = Step{Action: Hold}
	}
	return u, step
}

// event is something that can happen next. A fault uses up one of the world's.
type event struct {
	name  string
	pod   int
	fault bool
	do    func(*world)
}

func (w *world) events() (all []event) {
	add := func(name string, pod int, fault bool, do func(*world)) {
		if !fault || w.faults > 0 {
			all = append(all, event{name, pod, fault, do})
		}
	}
	for k := range w.passes {
		c, fate := &w.passes[k], func(d delivery) func(*world) { return func(w *world) { w.advance(&w.passes[k], d) } }
		if !c.Active {
			continue
		}
		name := actionNames[c.step.Action]
		switch i := int(c.Pod); {
		case c.Stores:
			name = "store"
		case c.step.Action == Stop:
			add("stop past the webhook", i, true, fate(pastWebhook))
		default:
			add("lose "+name, i, true, fate(lost))
			if c.step.Action == Inspect || c.step.Action == Confirm { // they change nothing
				break
			}
			add("lose the response to "+name, i, true, fate(unanswered))
			if c.step.Action != Shutdown { // HTTP clients do not repeat a POST, so only a second caller could
				add("repeat "+name, i, true, fate(repeated))
			}
		}
		add([...]string{"", "late: "}[k]+name, int(c.Pod), false, fate(delivered))
	}
	idle, alone := !w.passes[0].Active, !w.passes[1].Active
	if !idle || w.flaw == waitInMemory { // between two passes, a caller has nothing to lose
		add("kill the caller", -1, true, (*world).kill)
	}
	if !idle && alone {
		add("start a second caller", -1, true, func(w *world) { w.passes = [2]pass{1: w.passes[0]} })
	}
	if idle && alone {
		add("a minute passes", -1, false, (*world).tick)
	}
	for mode, name := range []string{"switch on", "pause", "switch off"} {
		if Mode(mode) != w.mode && idle { // to a pass that has begun, a switch is a skipped webhook
			add(name, -1, Mode(mode) != Active, func(w *world) { w.mode = Mode(mode) })
		}
	}
	for state, name := range []string{"works", "hangs", "refuses the index"} {
		// A pass never asks the bucket, so a change in the middle of one adds nothing.
		if bucketState(state) != w.bucket && idle && !w.way.owner {
			add("the bucket "+name, -1, bucketState(state) != works, func(w *world) { w.bucket = bucketState(state) })
		}
	}
	if w.halted && idle {
		add("resume", -1, false, (*world).resume)
	}
	for i, p := range w.pods {
		if idle && p.Phase == terminating {
			add("kill during the upload", i, true, func(w *world) { w.end(i, true) })
		}
		if idle && p.ExitOf >= 0 && w.way.restart == model.EvidenceExitCode {
			add("the history expires", i, true, func(w *world) { w.pods[i].ExitOf = -1 })
		}
		if idle && p.Lagging {
			add("the status catches up", i, false, func(w *world) { w.pods[i].Lagging = false })
		}
		add("change replicas", i, true, func(w *world) { w.scale(i) })
		if p.Phase != crashed && p.Phase < terminating {
			add("crash", i, true, func(w *world) { w.crash(i) })
		}
		if idle && p.Phase != running {
			add("proceed", i, false, func(w *world) { w.proceed(i) })
		}
		if idle && p.deletes() {
			add("controller deletes", i, false, func(w *world) { w.request(&w.passes[0], i, false, false) })
			add("controller deletes past the webhook", i, true, func(w *world) { w.request(&w.passes[0], i, false, true) })
		}
	}
	for _, subject := range w.subjects() {
		if i, _ := fromUID(subject); idle {
			add("poll", i, false, func(w *world) { w.poll(subject) })
		}
	}
	return all
}

// resume ends the halt and accepts the loss, as an operator would.
func (w *world) resume() { w.halted, w.destroyed = false, 0 }

func (p pod) deletes() bool {
	return p.Phase < terminating && (p.Unwanted || (p.Outdated && p.Rolling))
}

func (w *world) after(e event) *world {
	w = w.clone()
	if e.do(w); e.fault {
		w.faults--
	}
	return w
}

var seed = maphash.MakeSeed()

// key identifies a state, apart from its texts and the faults that are left.
func (w *world) key() uint64 {
	var h maphash.Hash
	h.SetSeed(seed)
	add := func(all []model.Handover) {
		for _, s := range all {
			maphash.WriteComparable(&h, struct {
				uid          string
				stage        model.HandoverStage
				final        bool
				asked, until int64
				upload       model.UploadState
				evidence     model.UploadEvidence
			}{s.UID, s.Stage, s.Final, s.Asked.Unix(), s.Until.Unix(), s.Upload.State, s.Upload.Evidence})
		}
		maphash.WriteComparable(&h, len(all))
	}
	for _, p := range w.pods {
		maphash.WriteComparable(&h, p)
	}
	maphash.WriteComparable(&h, [...]any{w.mode, w.bucket, w.halted, w.destroyed})
	add(w.stored)
	for k := range w.passes {
		c, u := &w.passes[k], &w.passes[k].unit
		if maphash.WriteComparable(&h, c.passFlags); !c.Active {
			continue
		}
		maphash.WriteComparable(&h, [...]int{int(u.Mode), int(u.Want), int(u.By), int(u.Process), len(u.Behind),
			len(u.Obstacle), len(u.Writable), len(u.Plan), int(c.step.Action)})
		for _, r := range u.results {
			maphash.WriteComparable(&h, [...]any{r.Action, r.Done, r.Handover.Stage, r.Handover.Upload.State})
		}
		add(c.stored)
		add(u.State)
		add(u.All)
	}
	return h.Sum64()
}

// unfinished describes what is left to do. A pod that refuses its upload stays, as do those that wait for it by name.
func (w *world) unfinished() string {
	for i, p := range w.pods {
		state := Of(w.stored, uid(i, p.Generation))
		names := len(state) > 0 && (strings.Contains(state[0].Waits, "500") || strings.Contains(state[0].Waits, "follows"))
		switch {
		case w.pods[0].Refuses && w.pods[0].Unwanted && p.Unwanted && names:
		case p.Unwanted && (p.Phase != absent || p.Entry):
			return fmt.Sprint("pod ", i, " does not leave")
		case !p.Unwanted && (p.Outdated || p.Phase != running || p.ReadOnly):
			return fmt.Sprint("pod ", i, " does not serve in the new revision")
		case p.Lease > 0 || slices.ContainsFunc(w.stored, func(h model.Handover) bool { return h.UID[0] == '0'+byte(i) }):
			return fmt.Sprint("pod ", i, " keeps a lease or a handover")
		}
	}
	return ""
}

// settle lets everything happen in turn without further faults, and returns what goes wrong or does not end. A user
// does what the messages say: repair the bucket, resume, and restart a process that has given up its upload. ending has
// the states that are known to end.
func (w *world) settle(ending map[uint64]bool) string {
	w = w.clone()
	w.mode, w.bucket = Active, works
	complete := w.complete
	var path []uint64
	for complete(); w.wrong == "" && w.unfinished() != "" && !ending[w.key()]; w.tick() {
		if path = append(path, w.key()); len(path) > 20*len(w.pods) {
			return w.unfinished()
		}
		if w.halted {
			w.resume()
		}
		for i, p := range w.pods {
			w.pods[i].Lagging = false
			if p.Phase == uploaded && p.Copies && w.way.triesOnce {
				w.crash(i)
			}
		}
		for range 2 {
			for _, subject := range w.subjects() {
				w.poll(subject)
				complete()
			}
			for i := range w.pods {
				if w.proceed(i); w.pods[i].deletes() {
					w.request(&w.passes[0], i, false, false)
					complete()
				}
			}
		}
	}
	for _, key := range path {
		ending[key] = true
	}
	return w.wrong
}

// history is a list of events, the last one first.
type history struct {
	name   string
	pod    int
	before *history
}

func (h *history) String() string {
	if h == nil {
		return ""
	}
	return h.before.String() + strings.TrimSuffix(fmt.Sprint("\n  ", h.name, " ", h.pod), " -1")
}

// explore visits every state that a world can reach, and returns a shortest history that goes wrong.
func explore(start *world) (states int, wrong string) {
	type visit struct {
		*world
		*history
	}
	faultsLeft, ending := map[uint64]int{}, map[uint64]bool{}
	for queue := []visit{{start, nil}}; len(queue) > 0; queue = queue[1:] {
		v := queue[0]
		queue[0] = visit{}
		if !v.passes[0].Active && !v.passes[1].Active {
			if wrong := v.settle(ending); wrong != "" {
				return 0, wrong + ", some time after" + v.String()
			}
		}
		for _, e := range v.events() {
			next := visit{v.after(e), &history{e.name, e.pod, v.history}}
			if next.wrong != "" {
				return 0, next.wrong + ", after" + next.String()
			}
			if key := next.key(); faultsLeft[key] <= next.faults {
				faultsLeft[key], queue = next.faults+1, append(queue, next)
			}
		}
	}
	return len(faultsLeft), ""
}

// newWorld has a pod for each letter, in three zones in turn: o is outdated with OnDelete, r in a rolling update, l too
// but its status lags, s is scaled down, x too but refuses its upload, and a dot stays.
func newWorld(way *way, pods string, faults int) *world {
	w := &world{way: way, faults: faults}
	for _, c := range pods {
		w.pods = append(w.pods, pod{Outdated: strings.ContainsRune("orl", c), Rolling: c == 'r' || c == 'l',
			Lagging: c == 'l', Unwanted: c == 's' || c == 'x', Refuses: c == 'x', Touched: c != '.', Copies: !way.owner,
			ExitOf: -1})
	}
	return w
}

var moreFaults = flag.Int("faults", 0, "further faults in each history of a small cluster")

func TestEveryInterruptionOfSmallClusters(t *testing.T) {
	testsize.OnlyLong(t)
	testsize.NotShort(t)
	for n, way := range ways {
		for pods, faults := range map[string]int{"o": 1, "s": 1, "l": 1, "or": 0, "ss": 0, "xr": 0} {
			if (pods == "l" || way.leave == model.EvidenceNone) && !testsize.Long() {
				continue
			}
			more := *moreFaults
			if testsize.Long() && n == 0 && len(pods) > 1 { // each further fault takes about twenty times as long
				more++
			}
			t.Run(way.name+" "+pods, func(t *testing.T) {
				states, wrong := explore(newWorld(&way, pods, faults+more))
				if t.Log(states, "states"); wrong != "" {
					t.Error(wrong)
				}
			})
		}
	}
}

func TestRandomInterruptionsOfLargerClusters(t *testing.T) {
	for seed := range testsize.Of(1000) {
		random, pods := rand.New(rand.NewPCG(uint64(seed), 0)), make([]byte, 3+seed%7)
		for i := range pods {
			pods[i] = "oorlss."[random.IntN(7)]
		}
		w, past := newWorld(&ways[seed%len(ways)], string(pods), 20), (*history)(nil)
		for range 400 {
			all, fault := w.events(), w.faults > 0 && random.IntN(15) == 0
			all = slices.DeleteFunc(all, func(e event) bool { return e.fault != fault })
			if e := all[random.IntN(len(all))]; w.wrong == "" {
				w, past = w.after(e), &history{e.name, e.pod, past}
			}
		}
		if wrong := w.settle(map[uint64]bool{}); wrong != "" {
			t.Fatalf("seed %d, %s %s: %s, after%s", seed, w.way.name, pods, wrong, past)
		}
	}
}

func TestSimulationFindsFlaws(t *testing.T) {
	const (
		blind       = "Loki without counters"
		secondCopy  = "although an upload in another zone has failed"
		unprotected = "whose stop was foreseeable"
	)
	for flaw, c := range map[flaw]struct{ way, pods, want string }{
		countsOnWebhook:     {blind, "oo", "destroys its copies"},
		notRunningIsGone:    {blind, "ss", "destroys its copies"},
		leasesFirst:         {blind, "xr", "pod 1 does not serve in the new revision"},
		waitInMemory:        {blind, "oo", "while queries lack the copies"},
		preparesLate:        {blind, "ss", unprotected},
		assumesSuccess:      {"tempod", "oo", secondCopy},
		haltPreparesNothing: {blind, "or", unprotected},
		trustsExitCode:      {"Loki", "oo", secondCopy},
		ignoresIndex:        {"Loki", "oo", "the stop of pod 0 destroys its copies"},
		trustsLaggingStatus: {"Loki", "l", "although it is paused"},
	} {
		w := newWorld(wayNamed(c.way), c.pods, 1)
		w.flaw = flaw
		if _, got := explore(w); !strings.Contains(got, c.want) {
			t.Errorf("flaw %d: got %q, want %q", flaw, got, c.want)
		}
	}
}
