package robustness

import (
	"context"
	"fmt"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/engine/internal/bucket/diskspace"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// world is one run of a history.
//
// The steps, the users and the supervisors of the processes each have a goroutine. They take turns: a goroutine of the
// test reads and changes the world only in its turn, and gives up its turn in [world.blocking]. The turn is a channel,
// because virtual time stands still while a goroutine waits for a mutex.
type world struct {
	t          *testing.T
	ctx        context.Context
	turn       chan struct{}
	goroutines sync.WaitGroup
	options
	began time.Time

	layout       layout
	factor       int // in the configuration files
	fewestCopies int // the lowest factor so far
	nodes        []*node
	foreign      []*node   // of another cluster on the same bucket, or on a copy
	otherEndedAt time.Time // when that cluster has stopped in good order
	network      *network
	outside      *host // of users and operators, which reach both sides of a split
	stores       map[string]*store
	kafka        *broker // nil without the Kafka write path
	root         string
	tokenFile    string
	directories  int
	clocks       clocks

	model      spanModel
	promises   promises
	watch      *watch
	users      users
	backups    backups
	blocks     []storedBlock // that have reached the bucket, oldest first
	lostBlocks []block.ID
	ringctl    *client.Client
	outcome
}

// options are the same for all histories of a test.
type options struct {
	logs io.Writer // of all processes; may be nil
}

// outcome is the result of a history.
type outcome struct {
	violation *violation     // the first one; nil if there is none
	diary     []string       // the steps with their times and results
	counts    map[string]int // of what has happened, such as "exact results"
	lasted    time.Duration
}

// violation is something that users must never see.
type violation struct {
	rule string // of model_test.go or promises_test.go
	text string
}

const adminToken = "0123456789abcdef0123456789abcdef"

// played counts the histories. Each begins a week after the previous one, because the generator of block IDs never
// goes back in time.
var played time.Duration

// play runs a history, ends all faults, and checks that the cluster recovers.
func play(t *testing.T, h history, o options) (result outcome) {
	root := scratchDirectory(t)
	defer func() {
		if err := os.RemoveAll(root); err != nil {
			t.Error(err)
		}
	}()
	played++
	defer watchForFreezes(h)()
	synctest.Test(t, func(t *testing.T) {
		ctx, end := context.WithCancel(t.Context())
		w := &world{t: t, ctx: ctx, turn: make(chan struct{}, 1), options: o, root: root, layout: h.layout}
		w.inTurn(func() {
			w.sleep(played*7*24*time.Hour + 52*time.Minute) // soon before the next compaction window
			defer w.close(end)
			w.open()
			for _, s := range slices.Concat(h.steps, []step{{"recover"}}) {
				if w.violation == nil {
					w.note("%s", s)
					stepKinds[s[0]](w, s)
					w.users.stepTaken()
				}
			}
			w.lasted = time.Since(w.began)
		})
		result = w.outcome
	})
	return result
}

// scratchDirectory prefers memory to a disk, on which a history would spend most of its time in fsync.
func scratchDirectory(t *testing.T) string {
	const needed = 4 << 30 // with less, tempod may take its disk for nearly full
	if diskspace.New(diskspace.Config{Dir: "/dev/shm"}).Usage().Free.Bytes > needed {
		if dir, err := os.MkdirTemp("/dev/shm", "robustness"); err == nil { //nolint:usetesting // t.TempDir is a disk
			return dir
		}
	}
	return t.TempDir()
}

// open starts the cluster and its users.
func (w *world) open() {
	w.began, w.factor, w.counts = time.Now(), w.layout.factor, map[string]int{}
	w.fewestCopies, w.network = w.factor, newNetwork()
	w.outside = &host{network: w.network, ip: netip.MustParseAddr("127.0.2.1")}
	w.stores = map[string]*store{"traces": w.newBucket(), "backups": newStore()}
	w.tokenFile = filepath.Join(w.root, "token")
	w.must(os.WriteFile(w.tokenFile, []byte(adminToken), 0o600))
	w.model = spanModel{poll: w.layout.waits().poll, retention: w.layout.keepsSpansFor()}
	w.writeOverrides("")

	if w.layout.kafka {
		w.startBroker()
	}

	var initial int
	w.nodes, initial = w.layout.nodes()
	w.clocks.compare()
	w.goroutines.Go(func() {
		for clock.Sleep(w.ctx, 5*time.Second) == nil {
			w.inTurn(w.clocks.compare)
			ticks.Add(1)
		}
	})
	for _, n := range w.nodes[:initial] {
		w.launch(n)
	}
	w.requireReady(w.nodes[:initial])
	w.sleep(30 * time.Second)
	w.promises = promises{} // the history begins with a healthy cluster
	for _, n := range w.nodes[:initial] {
		n.backAt = time.Time{}
	}
	w.startUsers()
}

// close ends all goroutines.
func (w *world) close(end context.CancelFunc) {
	w.network.change(func() {
		w.outside.dead = true
		for _, n := range slices.Concat(w.nodes, w.foreign) {
			if n.process != nil {
				n.process.host.dead = true
			}
		}
	})
	end()
	w.blocking(func() {
		w.goroutines.Wait()
		w.kafka.close()
		_ = clock.Sleep(context.Background(), 5*time.Minute) // for the timers of memberlist and of idle connections
	})
}

// inTurn waits for the turn of the calling goroutine, and calls f.
func (w *world) inTurn(f func()) {
	w.turn <- struct{}{}
	defer func() { <-w.turn }()
	f()
}

// blocking gives up the turn during a call that waits. f must not touch the world.
func (w *world) blocking(f func()) {
	<-w.turn
	defer func() { w.turn <- struct{}{} }()
	f()
}

// sleep lets virtual time pass.
func (w *world) sleep(d time.Duration) {
	w.blocking(func() { _ = clock.Sleep(w.ctx, d) })
}

// must stops the test after a failure of the test itself.
func (w *world) must(err error) {
	if err != nil {
		w.t.Helper()
		w.t.Fatal(err)
	}
}

// note adds a line to the diary.
func (w *world) note(format string, args ...any) {
	line := fmt.Sprintf("%10s  ", time.Since(w.began).Round(100*time.Millisecond)) + fmt.Sprintf(format, args...)
	w.diary = append(w.diary, line)
	w.log(line)
}

// log adds a line to the logs of the processes.
func (w *world) log(line string) {
	if w.logs != nil {
		fmt.Fprintf(w.logs, "time=%s ===== %s\n", time.Now().Format("2006-01-02T15:04:05.000Z"), line)
	}
}

// violate reports that a rule is broken.
func (w *world) violate(rule, format string, args ...any) {
	if w.violation == nil && w.ctx.Err() == nil {
		w.violation = &violation{rule, fmt.Sprintf(format, args...)}
		w.note("VIOLATION: %s", w.violation.text)
	}
}
