package rangecache

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/internal/support/clock"
)

const (
	object    = "tenant/block/data"
	roundTrip = 30 * time.Millisecond // on the virtual clock of synctest
)

// store has one object of random bytes.
type store struct {
	bucket.Bucket
	data     []byte
	err      error
	requests atomic.Int64
}

func newStore(size int) *store {
	s := &store{data: make([]byte, size)}
	_, _ = rand.NewChaCha8([32]byte{}).Read(s.data)
	return s
}

func (s *store) ReadRange(ctx context.Context, _ string, off, n int64) ([]byte, error) {
	s.requests.Add(1)
	if err := clock.Sleep(ctx, roundTrip); err != nil {
		return nil, err
	}
	return bytes.Clone(s.slice(off, off+n)), s.err
}

func (s *store) slice(from, to int64) []byte {
	return s.data[min(int(from), len(s.data)):min(int(to), len(s.data))]
}

func (s *store) check(t *testing.T, r *Reader, from, to int64) {
	t.Helper()
	got, err := r.Read(t.Context(), Range{Name: object, Start: from, End: to})
	if want := s.slice(from, to); err != nil || !bytes.Equal(got, want) {
		t.Errorf("[%d, %d): %d bytes, error %v; want the %d bytes of the store", from, to, len(got), err, len(want))
	}
}

func (s *store) wantRequests(t *testing.T, want int64) {
	t.Helper()
	if got := s.requests.Swap(0); got != want {
		t.Errorf("%d requests, want %d", got, want)
	}
}

// withDisk runs f as one process with a disk cache.
func withDisk(t *testing.T, dir string, limit int64, f func(*Disk)) {
	t.Helper()
	d, err := OpenDisk(dir, limit, slog.New(slog.DiscardHandler), prometheus.NewRegistry())
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	ctx, stop := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	wg.Go(func() { _ = d.Run(ctx) })
	f(d)
	synctest.Wait()
	stop()
	wg.Wait()
}

func cacheFiles(t *testing.T, dir string) (files map[string][]byte, size int) {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(dir, "*.range"))
	files = map[string][]byte{}
	for i := 0; i < len(names) && err == nil; i++ {
		files[names[i]], err = os.ReadFile(names[i])
		size += len(files[names[i]])
	}
	if err != nil {
		t.Fatal(err)
	}
	return files, size
}

func TestRandomReadsStayWithinLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const memory, disk = 200_000, 600_000
		s, dir := newStore(1<<20), t.TempDir()
		for process := range uint64(3) {
			withDisk(t, dir, disk, func(d *Disk) {
				r := New(s, Config{MemoryBytes: memory, Disk: d})
				var wg sync.WaitGroup
				for reader := range uint64(4) {
					wg.Go(func() {
						random := rand.New(rand.NewPCG(process, reader))
						for range 200 {
							from := random.Int64N(1 << 20)
							s.check(t, r, from, from+1+random.Int64N(1<<random.IntN(18)))
						}
					})
				}
				wg.Wait()
				if got := r.cached.Stats(); got.Bytes > memory || got.Values != len(r.extents[object]) {
					t.Errorf("%d bytes in %d of %d extents, want at most %d in all",
						got.Bytes, got.Values, len(r.extents[object]), memory)
				}
			})
			if _, size := cacheFiles(t, dir); size == 0 || size > disk {
				t.Errorf("%d bytes on disk, want 1 to %d", size, disk)
			}
		}
	})
}

func TestDiskAfterRestart(t *testing.T) {
	for name, c := range map[string]struct {
		change   func([]byte) []byte
		requests int64
	}{
		"intact":         {func(b []byte) []byte { return b }, 0},
		"flipped bit":    {func(b []byte) []byte { b[50_000] ^= 1; return b }, 1},
		"truncated":      {func(b []byte) []byte { return b[:1000] }, 1},
		"zeroed":         {func(b []byte) []byte { clear(b); return b }, 1},
		"repeated piece": {func(b []byte) []byte { copy(b[pieceSize+sumSize:], b[:pieceSize+sumSize]); return b }, 1},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s, dir := newStore(100_000), t.TempDir()
				withDisk(t, dir, 1<<20, func(d *Disk) { s.check(t, New(s, Config{Disk: d}), 0, 100_000) })
				s.wantRequests(t, 1)
				files, _ := cacheFiles(t, dir)
				for file, content := range files {
					if err := os.WriteFile(file, c.change(content), 0o600); err != nil {
						t.Fatal(err)
					}
				}
				withDisk(t, dir, 1<<20, func(d *Disk) { s.check(t, New(s, Config{Disk: d}), 40_000, 70_000) })
				s.wantRequests(t, c.requests)
			})
		})
	}
}

func TestUnusedRangesLeaveTheDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, dir := newStore(100), t.TempDir()
		withDisk(t, dir, 1<<20, func(d *Disk) {
			s.check(t, New(s, Config{Disk: d}), 0, 100)
			<-time.After(maxUnused + sweepEvery)
		})
		if _, size := cacheFiles(t, dir); size > 0 {
			t.Errorf("%d bytes on disk, want none", size)
		}
	})
}

type remoteMap map[string][]byte

func (m remoteMap) Get(_ context.Context, key string) ([]byte, bool) { return m[key], m[key] != nil }
func (m remoteMap) Put(key string, value []byte)                     { m[key] = value }

func TestForgetReachesEveryCache(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		withDisk(t, t.TempDir(), 1<<20, func(d *Disk) {
			s, remote := newStore(100), map[Role]Remote{Page: remoteMap{}}
			r := New(s, Config{MemoryBytes: 1 << 20, Disk: d, Remote: remote})
			s.check(t, r, 0, 100)
			s.data[0]++
			r.Forget("tenant/block/")
			s.check(t, r, 0, 100)
			s.check(t, New(s, Config{Remote: remote}), 0, 100)
			s.wantRequests(t, 2)
		})
	})
}

func TestSharedRequestOutlivesItsQuery(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStore(100)
		r := New(s, Config{})
		ctx, cancel := context.WithTimeout(t.Context(), roundTrip/2)
		defer cancel()
		go func() { _, _ = r.Read(ctx, Range{Name: object, End: 100}) }()
		synctest.Wait()
		s.check(t, r, 10, 20)
		s.wantRequests(t, 1)
	})
}

func TestFailuresAreNotCached(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStore(100)
		r := New(s, Config{MemoryBytes: 1 << 20})
		s.err = bucket.ErrDenied
		if _, err := r.Read(t.Context(), Range{Name: object, End: 100}); !errors.Is(err, s.err) {
			t.Errorf("error %v, want %v", err, s.err)
		}
		s.err = nil
		s.check(t, r, 0, 100)
	})
}

func TestPlan(t *testing.T) {
	const steps, size = 40, 1000
	for name, c := range map[string]struct{ stride, ahead, requests, roundTrips int64 }{
		"near ranges are joined":     {stride: 10 * size, ahead: 1 << 20, requests: 1, roundTrips: 1},
		"far ranges are parallel":    {stride: 2 * joinGap, ahead: 1 << 20, requests: steps, roundTrips: 1},
		"the budget limits the lead": {stride: 2 * joinGap, ahead: 20 * size, requests: steps, roundTrips: 4},
		"no budget":                  {stride: 2 * joinGap, requests: steps, roundTrips: steps},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newStore(steps * int(c.stride))
				r := New(s, Config{AheadBytes: c.ahead})
				var ranges []Planned
				for i := range int64(steps) {
					ranges = append(ranges, Planned{Range{Name: object, Start: i * c.stride, End: i*c.stride + size}, int(i)})
				}
				p, began := r.NewPlan(), time.Now()
				p.Add(slices.Values(ranges))
				for i := range int64(steps) {
					p.Reach(t.Context(), int(i))
					s.check(t, r, i*c.stride, i*c.stride+size)
				}
				p.Close()
				s.wantRequests(t, c.requests)
				if got := int64(time.Since(began) / roundTrip); got != c.roundTrips || r.ahead.Load() != 0 {
					t.Errorf("%d round trips, %d bytes still held; want %d and none", got, r.ahead.Load(), c.roundTrips)
				}
			})
		})
	}
}

func TestScanReadsAheadWhatItHasDisplaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const size, steps, cached = joinGap, 48, 6
		s := newStore(3 * size * steps)
		r := New(s, Config{MemoryBytes: 10 * size, AheadBytes: 16 * size})
		var ranges []Planned
		for n := range int64(steps) { // too far apart to be joined
			ranges = append(ranges, Planned{Range{Name: object, Start: 3 * n * size, End: (3*n + 1) * size}, int(n)})
		}
		for _, x := range ranges[steps-cached:] {
			if _, err := r.Read(t.Context(), x.Range); err != nil {
				t.Fatal(err)
			}
		}
		p := r.NewPlan()
		defer p.Close()
		p.Add(slices.Values(ranges))
		for _, x := range ranges {
			if p.Reach(t.Context(), x.Step); !r.Has(x.Range) {
				t.Errorf("step %d: got a read with a request of its own, want none", x.Step)
			}
			s.check(t, r, x.Start, x.End)
		}
	})
}

func TestRequestsOfAClosedPlanEndWithTheirQuery(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, want := New(newStore(100), Config{AheadBytes: 1 << 20}), Range{Name: object, End: 100}
		ctx, cancel := context.WithCancel(t.Context())
		p := r.NewPlan()
		p.Add(slices.Values([]Planned{{Range: want}}))
		p.Reach(ctx, 0)
		p.Close()
		cancel()
		synctest.Wait()
		if r.Has(want) || r.ahead.Load() != 0 {
			t.Errorf("got a request: %t, and %d bytes held; want neither", r.Has(want), r.ahead.Load())
		}
	})
}

func TestOfPassedStepsOnlyLargeRangesAreCancelled(t *testing.T) {
	for size, requests := range map[int64]int64{100: 1, joinGap: 2} {
		synctest.Test(t, func(t *testing.T) {
			s := newStore(int(size))
			r := New(s, Config{MemoryBytes: 1 << 20, AheadBytes: 1 << 20})
			p := r.NewPlan()
			p.Add(slices.Values([]Planned{{Range: Range{Name: object, End: size}}}))
			p.Reach(t.Context(), 0)
			p.Reach(t.Context(), 10_000)
			p.Close()
			s.check(t, r, 0, 100)
			s.wantRequests(t, requests)
		})
	}
}

func TestManySmallRangesMakeAShortList(t *testing.T) {
	const steps, columns, size = 4, 512, 1 << 10
	var all, list []Planned
	for i := range int64(steps * columns) {
		all = append(all, Planned{Range{Name: object, Start: i * size, End: (i + 1) * size}, int(i+7) / columns})
	}
	all[9].Name, all[20].Role, all[40], all[41] = "other", Bloom, all[0], all[0]
	for _, x := range all {
		list = appendNear(list, x)
	}
	if most := len(all) / 100; len(list) > most {
		t.Errorf("got %d ranges, want at most %d", len(list), most)
	}
	for _, x := range all {
		covers := func(l Planned) bool {
			within := l.Start <= x.Start && x.End <= l.End && l.size() <= joinGap
			l.Start, l.End = x.Start, x.End
			return within && l == x
		}
		if !slices.ContainsFunc(list, covers) {
			t.Fatalf("got %v, want a small range around %v", list, x)
		}
	}
}
