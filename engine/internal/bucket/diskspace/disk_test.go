package diskspace

import (
	"bytes"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

const gib = 1 << 30

func TestCheck(t *testing.T) {
	for _, c := range []struct {
		size, free Amount
		want       string
	}{
		{Amount{}, Amount{}, ""}, // an unknown disk
		{Amount{Bytes: 1000}, Amount{Bytes: 60}, ""},
		{Amount{Bytes: 1000}, Amount{Bytes: 59}, "59 bytes are free, 10 are needed, and 50 are reserved"},
		{Amount{Bytes: 1000 * gib}, Amount{Bytes: 2 * gib}, ""},
		{Amount{1000, 1000}, Amount{1000, 49}, "49 inodes are free, and 50 are reserved"},
		{Amount{1000, 10}, Amount{1000, 1000}, ""},
	} {
		err := New(Config{Measure: func() (size, free Amount) { return c.size, c.free }}).Check(10)
		if IsFull(err) != (c.want != "") || (err != nil && !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%v of %v free: got %v, want %q", c.free, c.size, err, c.want)
		}
	}
}

func TestWantRaisesTheFloor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := New(Config{KeepPercent: 10, Measure: func() (_, _ Amount) { return Amount{Bytes: 1000}, Amount{Bytes: 100} }})
		for _, c := range []struct {
			bytes, lack int64
			after       time.Duration
		}{{200, 200, 0}, {200, 0, time.Minute}, {600, 0, 0}} {
			d.Want(c.bytes)
			time.Sleep(c.after)
			if got := d.Usage().BelowFloor().Bytes; got != c.lack {
				t.Errorf("%v after wanting %d: got a lack of %d, want %d", c.after, c.bytes, got, c.lack)
			}
		}
	})
}

func TestMeasuresAFolderThatDoesNotExistYet(t *testing.T) {
	dir := t.TempDir()
	below := filepath.Join(dir, "a", "b")
	u := New(Config{Dir: below}).Usage()
	if u.Free.Bytes <= 0 || u.Free.Bytes > u.Size.Bytes || !Same(dir, below) {
		t.Errorf("got %+v and the same disk: %t; want the disk of %s", u, Same(dir, below), dir)
	}
}

func TestSpendGivesUpNoMoreThanNeeded(t *testing.T) {
	free := Amount{Bytes: 1 << 20}
	d := New(Config{Dir: t.TempDir(), Ballast: "reserve",
		Measure: func() (size, _ Amount) { return Amount{Bytes: 1 << 20}, free }})
	files := func() int {
		entries, _ := os.ReadDir(filepath.Join(d.cfg.Dir, "reserve"))
		return len(entries)
	}
	expect := func(step string, err error, wantFull bool, wantFiles int) {
		t.Helper()
		if IsFull(err) != wantFull || (err != nil && !wantFull) || files() != wantFiles {
			t.Fatalf("%s: got %v and %d files, want a full disk: %t and %d", step, err, files(), wantFull, wantFiles)
		}
	}
	needs := func(n int) func() error {
		return func() error {
			if files() > maxBallastFiles-n {
				return syscall.ENOSPC
			}
			return nil
		}
	}
	expect("first refill", d.Refill(), false, maxBallastFiles)
	expect("small write", d.Spend(needs(3)), false, maxBallastFiles-3)
	expect("large write", d.Spend(needs(100)), true, 0)
	free = Amount{}
	expect("refill on a full disk", d.Refill(), false, 0)
	free = Amount{Bytes: 1 << 20}
	expect("refill with room", d.Refill(), false, maxBallastFiles)
}

func TestOutlook(t *testing.T) {
	const size, never = 100 * gib, -1
	// A log or a merge takes 3 GiB within five minutes, and gives them back.
	sawtooth := func(hours float64) float64 { return 3 * math.Mod(hours*12, 1) }
	for name, c := range map[string]struct {
		keep, hours float64
		free        func(hours float64) float64 // GiB, of which 1 is the reserve
		state       State
		hoursLeft   float64
	}{
		"steady":             {0, 8, func(h float64) float64 { return 20 - sawtooth(h) }, Roomy, never},
		"just started":       {0, 0.07, func(h float64) float64 { return 20 - sawtooth(h) }, Roomy, never},
		"a week":             {0, 8, func(h float64) float64 { return 89 - h/2 }, Roomy, 168},
		"two days":           {0, 8, func(h float64) float64 { return 60 - h - sawtooth(h) }, Filling, 50},
		"flooded":            {0, 0.2, func(h float64) float64 { return 81 - 100*h }, Filling, 0.6},
		"flooded later":      {0, 6.2, func(h float64) float64 { return 81 - 100*math.Max(h-6, 0) }, Filling, 0.6},
		"enlarged":           {0, 4, func(h float64) float64 { return 15 - h + 30*math.Min(math.Floor(h/2), 1) }, Filling, 40},
		"retention by space": {10, 8, func(h float64) float64 { return 60 - h }, Roomy, never},
		"full":               {10, 0.1, func(float64) float64 { return 1 }, Full, 0},
	} {
		var hours float64
		var log bytes.Buffer
		d := New(Config{KeepPercent: c.keep, Measure: func() (_, _ Amount) {
			return Amount{Bytes: size}, Amount{Bytes: int64(c.free(hours) * gib)}
		}})
		w := NewWatcher(d, "blocks", "set a key", slog.New(slog.NewTextHandler(&log, nil)), prometheus.NewRegistry())
		for since := time.Duration(0); since.Hours() <= c.hours; since += 20 * time.Second {
			hours = since.Hours()
			w.observe(time.Unix(0, 0).Add(since))
		}
		o, want := w.Outlook(), c.hoursLeft*3600
		isRight := math.Abs(o.SecondsLeft-want) <= want/10 || (c.hoursLeft == never && o.SecondsLeft > 30*24*3600)
		if o.State != c.state || !isRight {
			t.Errorf("%s: got state %d and %.1f hours, want %d and %v", name, o.State, o.SecondsLeft/3600, c.state, c.hoursLeft)
		}
		if lines := strings.Count(log.String(), "set a key"); (lines > 0) != (c.state != Roomy) || lines > 1+int(c.hours) {
			t.Errorf("%s: got the log %q, want an hourly warning unless the disk has room", name, &log)
		}
	}
}

func TestDiskThatRefusesIsFull(t *testing.T) {
	free := Amount{Bytes: 3 * gib}
	d := New(Config{Measure: func() (_, _ Amount) { return Amount{Bytes: 100 * gib}, free }})
	w := NewWatcher(d, "wal", "", slog.New(slog.DiscardHandler), prometheus.NewRegistry())
	state := func(when string, want State) {
		t.Helper()
		if w.observe(time.Unix(0, 0)); w.Outlook().State != want {
			t.Errorf("%s: got state %d, want %d", when, w.Outlook().State, want)
		}
	}
	state("at first", Roomy)
	if err := d.Check(3 * gib); err == nil {
		t.Fatal("got room for 3 GiB, want a refusal")
	}
	if err := d.Check(1); err != nil {
		t.Fatal(err)
	}
	state("after a refusal, although a probe fits", Full)
	free.Bytes = 5 * gib
	state("with room for the refused write", Roomy)
	free.Bytes = 3 * gib
	state("without a further refusal", Roomy)
}
