package journal

import (
	"context"
	"errors"
	"log/slog"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/ops/history"
)

// world is a cluster in virtual time, with ingesters whose heartbeats are always fresh.
type world struct {
	t         *testing.T
	bucket    catalogtest.Bucket
	ingesters atomic.Uint64
	puts      atomic.Int64
	isDown    atomic.Bool
}

func newWorld(t *testing.T) *world {
	w := &world{t: t}
	w.ingesters.Store(3)
	w.bucket.Before = func(op, _ string) error {
		if w.isDown.Load() {
			return errors.New("the bucket is down")
		}
		if op == "put" {
			w.puts.Add(1)
		}
		return nil
	}
	return w
}

func (w *world) read(context.Context) (*model.Snapshot, error) {
	d, now := ring.NewDesc(), time.Now()
	for n := range uint32(w.ingesters.Load()) {
		id := "ingester-" + strconv.Itoa(int(n))
		d.Instances[id] = ring.Instance{ID: id, Addr: id + ":9095", Timestamp: now.Unix(), Tokens: []uint32{n << 28}}
	}
	view := &gossip.View{At: now,
		Pairs: []wire.Pair{{Key: "collectors/ring", Codec: ring.Codec, Value: ring.EncodeValue(d)}},
		Nodes: []wire.Node{{Name: "ringctl-" + strconv.FormatInt(now.Unix(), 16)}}}
	return model.Build(view, model.Options{}), nil
}

// start runs a process that records, with its files in dir.
func (w *world) start(dir string) (s *Store, stop func()) {
	s = Open(&w.bucket, dir, 48*time.Hour, slog.New(slog.DiscardHandler))
	r := &Recorder{Store: s, Fingerprint: w.ingesters.Load, Read: w.read,
		IsChosen: func(context.Context) bool { return true }, TakesOver: func(context.Context) bool { return false }}
	ctx, cancel := context.WithCancel(w.t.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = s.Run(ctx) })
	running.Go(func() { _ = r.Run(ctx) })
	time.Sleep(time.Minute + time.Millisecond) // so that no step of a test happens at the moment of a reading
	return s, func() { cancel(); running.Wait() }
}

func (w *world) scale(ingesters uint64, wait time.Duration) {
	w.ingesters.Store(ingesters)
	time.Sleep(wait)
}

// want compares the events about instances that a process serves.
func (w *world) want(s *Store, since time.Time, isPartial bool, want ...string) {
	w.t.Helper()
	response := httptest.NewRecorder()
	s.ServeHTTP(response, httptest.NewRequest("GET", "/?since="+strconv.FormatInt(since.Unix(), 10), nil))
	events, err := history.Events(response.Body, model.Options{}, nil)
	var got []string
	for _, e := range events {
		if strings.HasPrefix(e.ID, "ingester-") && !e.At.Before(since) {
			got = append(got, e.String())
		}
	}
	if missing := response.Header().Get(ringapi.JournalMissing); err != nil || !slices.Equal(got, want) ||
		(missing != "") != isPartial {
		w.t.Errorf("got %q, missing %q and %v; want %q", got, missing, err, want)
	}
}

const (
	joined = "instance-joined ingester ingester-3: ACTIVE"
	gone   = "instance-gone ingester ingester-3"
	forget = "forget ingester ingester-3 by ann@laptop: its disk died"
)

var operation = ringapi.Operation{Nonce: "1", Action: "forget", Ring: "ingester", IDs: []string{"ingester-3"},
	Act: ringapi.Act{Actor: "ann@laptop", Reason: "its disk died"}}

func TestEventsCountOnceAndAnIdleClusterWritesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, began := newWorld(t), time.Now()
		one, stopOne := w.start(t.TempDir())
		defer stopOne()
		two, stopTwo := w.start(t.TempDir())
		defer stopTwo()
		w.scale(4, time.Minute)
		if err := errors.Join(one.Record(operation), two.Record(operation)); err != nil {
			t.Fatal(err)
		}
		w.scale(3, time.Minute)
		before := w.puts.Load()
		time.Sleep(3 * time.Hour)
		if puts := w.puts.Load() - before; puts > 0 {
			t.Errorf("got %d writes in three idle hours", puts)
		}
		w.want(two, began, false, joined, forget, gone)
	})
}

func TestEventsSurviveAnOutageAndARestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, dir, began := newWorld(t), filepath.Join(t.TempDir(), "journal"), time.Now()
		s, stop := w.start(dir)
		w.isDown.Store(true)
		w.scale(4, time.Minute)
		if err := s.Record(operation); err != nil {
			t.Fatal(err)
		}
		w.scale(3, time.Minute)
		w.want(s, began, true, joined, forget, gone)
		stop()
		w.scale(4, time.Minute) // no process records this
		_, stop = w.start(dir)
		w.isDown.Store(false)
		time.Sleep(time.Minute)
		stop()
		w.want(Open(&w.bucket, t.TempDir(), 0, s.log), began, false, joined, forget, gone,
			"instance-resurrected ingester ingester-3: ACTIVE")
		if files, err := os.ReadDir(dir); err != nil || len(files) != 1 || files[0].Name() != watchedFile {
			t.Errorf("got %v and %v on the disk, want no recording", files, err)
		}
	})
}

func TestRetentionKeepsTheStateBeforeTheOldestEvent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		s, stop := w.start(t.TempDir())
		defer stop()
		foreign := w.bucket.Put(t.Context(), prefix+"1-notes", strings.NewReader(""), 0)
		if err := errors.Join(foreign, s.Record(operation)); err != nil {
			t.Fatal(err)
		}
		w.scale(4, 2*time.Hour)
		w.scale(3, 60*time.Hour)
		w.scale(4, time.Minute)
		w.want(s, time.Unix(0, 0), false, joined)
		w.want(s, time.Now().Add(-2*time.Minute), false, joined)
		if names := w.bucket.Names(); len(names) != 3 {
			t.Errorf("got %v, want two recordings and the foreign object", names)
		}
	})
}

func TestATimeWithoutARecorderIsUnknown(t *testing.T) {
	for name, keepsDisk := range map[string]bool{"same disk": true, "new disk": false} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t)
			dir := t.TempDir()
			_, stop := w.start(dir)
			time.Sleep(3 * time.Hour)
			quiet := time.Now().Add(-time.Hour)
			stop()
			outage := time.Now().Add(time.Minute)
			time.Sleep(2 * time.Minute)
			if !keepsDisk {
				dir = t.TempDir()
			}
			s, stop := w.start(dir)
			defer stop()

			// Without the disk, nothing tells the quiet hours from the outage.
			for at, want := range map[time.Time]bool{quiet: !keepsDisk, outage: true, time.Now(): false} {
				if got := w.replay(s, at).IsUnrecorded(); got != want {
					t.Errorf("%s: the state at %s is unknown: got %t", name, at, got)
				}
			}
		})
	}
}

// replay returns the last snapshot until a time, from the part of the journal that is served for that time.
func (w *world) replay(s *Store, at time.Time) (last *model.Snapshot) {
	seconds := strconv.FormatInt(at.Unix(), 10)
	response := httptest.NewRecorder()
	s.ServeHTTP(response, httptest.NewRequest("GET", "/?since="+seconds+"&until="+seconds, nil))
	for snapshot, err := range history.Read(response.Body, model.Options{}) {
		if err != nil {
			w.t.Fatal(err)
		}
		if !snapshot.At.After(at) {
			last = snapshot
		}
	}
	return last
}
