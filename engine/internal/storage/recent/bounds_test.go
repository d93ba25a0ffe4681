package recent

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

func small(t *testing.T, cfg Config) *Store {
	t.Helper()
	if cfg.Dir == "" {
		cfg.Dir = t.TempDir()
	}
	s, err := Open(cfg, slog.New(slog.DiscardHandler), nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// A tenant over its bound is refused with a hint, others are not; a flush makes
// room again, and a push that waits gets it.
func TestBounds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := small(t, Config{TenantBytes: 40 << 10, NodeBytes: 60 << 10, PushWait: time.Second})
		push := func(id string) error { return s.Push(t.Context(), id, newGen(1).otlp(30)) }
		var refused *ExhaustedError
		for range 100 {
			if err := push("a"); err != nil {
				if !errors.As(err, &refused) {
					t.Fatal(err)
				}
				break
			}
		}
		if refused == nil || refused.What != "tenant" || refused.Tenant != "a" || refused.RetryAfter <= 0 {
			t.Fatalf("refused: %+v", refused)
		}
		if err := push("b"); err != nil {
			t.Fatal("another tenant is refused:", err)
		}
		for range 100 {
			if err := push("b"); err != nil {
				if !errors.As(err, &refused) || refused.Tenant != "b" {
					t.Fatal(err)
				}
				break
			}
		}
		if refused.What != "node" {
			t.Errorf("tenant b was refused for the %s", refused.What)
		}
		done := make(chan error)
		go func() { done <- push("a") }()
		synctest.Wait()
		if err := s.Flush(t.Context()); err != nil {
			t.Fatal(err)
		}
		if err := <-done; err != nil {
			t.Error("a waiting push is refused although there is room:", err)
		}
	})
}

// A tenant that has gone quiet gives its memory back and is taken up again.
func TestIdleTenant(t *testing.T) {
	now := time.Unix(1_700_000_000, 0)
	s := small(t, Config{MaxRows: 30, Now: func() time.Time { return now }})
	for range 3 {
		if err := s.Push(t.Context(), "a", newGen(1).otlp(40)); err != nil {
			t.Fatal(err)
		}
		s.cutAndSeal(t.Context())
	}
	state, err := s.tenant("a")
	if err != nil || state.spareHead == nil {
		t.Fatal("a busy tenant has no spare head", err)
	}
	now = now.Add(2 * time.Minute)
	s.cutAndSeal(t.Context())
	if state.spareHead != nil || cap(state.head.trace) > 0 || keptWriters(s) > 0 {
		t.Error("an idle tenant keeps its memory")
	}
	for range 2 {
		if err := s.Push(t.Context(), "a", newGen(2).otlp(20)); err != nil || state.head.rows == 0 {
			t.Error("push after a rest:", err)
		}
	}
	s.cutAndSeal(t.Context())
	if err := s.Push(t.Context(), "a", newGen(3).otlp(5)); err != nil || state.spareHead == nil || keptWriters(s) == 0 {
		t.Fatal("a busy tenant has no spare head, or nothing was written", err)
	}
	now = now.Add(20 * time.Second)
	s.cutAndSeal(t.Context())
	if state.spareHead != nil || state.head.rows == 0 || keptWriters(s) > 0 {
		t.Error("an idle tenant with spans keeps more memory than for them")
	}
}

// TestUnusedTenantIsForgotten drops the state of a tenant once its blocks are gone, and not before.
func TestUnusedTenantIsForgotten(t *testing.T) {
	now := time.Unix(1_700_000_000, 0)
	s := small(t, Config{MaxRows: 30, Now: func() time.Time { return now }, Upload: func(context.Context, string, string, *block.Meta) error { return nil }})
	if err := s.Push(t.Context(), "a", newGen(1).otlp(40)); err != nil {
		t.Fatal(err)
	}
	if err := s.Push(t.Context(), "b", []byte{0x0a, 0x05, 1}); err == nil {
		t.Fatal("a malformed push was accepted")
	}
	if err := s.Flush(t.Context()); err != nil {
		t.Fatal(err)
	}
	now = now.Add(time.Minute)
	s.cutAndSeal(t.Context())
	if s.tenants["a"] == nil || s.tenants["b"] != nil {
		t.Errorf("tenants %v, want a", s.tenants)
	}
	for range 2 { // first from queries, then from the disk
		now = now.Add(time.Hour)
		s.removeUploaded(s.allTenants()[0])
	}
	s.cutAndSeal(t.Context())
	if len(s.tenants) != 0 {
		t.Errorf("tenants %v, want none", s.tenants)
	}
	if err := s.Push(t.Context(), "a", newGen(2).otlp(5)); err != nil || s.tenants["a"].head.rows == 0 {
		t.Errorf("push of a forgotten tenant: %v", err)
	}
}

func TestMalformedPush(t *testing.T) {
	s := small(t, Config{})
	var bad *trace.MalformedError
	if err := s.Push(t.Context(), "a", []byte{0x0a, 0x05, 1}); !errors.As(err, &bad) {
		t.Errorf("malformed bytes: %v", err)
	}
	if err := s.Push(t.Context(), "no/tenant", nil); err == nil {
		t.Error("a bad tenant is accepted")
	}
	if n := s.NotUploadedBytes(); n != 0 {
		t.Errorf("%d bytes are held after refused pushes", n)
	}
}

// Snapshots taken while spans arrive, heads are cut and blocks are written never
// change and never lose anything.
func TestReadersBesideWriters(t *testing.T) {
	s := small(t, Config{MaxRows: 300, Tick: time.Hour})
	ctx, stop := context.WithCancel(t.Context())
	var all sync.WaitGroup
	all.Go(func() {
		if err := s.Run(ctx); err != nil {
			t.Error(err)
		}
	})
	var pushed sync.WaitGroup
	for p := range 3 {
		pushed.Go(func() {
			g := newGen(uint64(p))
			for i := range 40 {
				if err := s.Push(ctx, "a", g.otlp(20)); err != nil {
					t.Error(err)
				}
				if p > 0 || i%10 != 9 {
					continue
				}
				if err := s.Flush(ctx); err != nil { // on one processor, all may have come before Run cuts
					t.Error(err)
				}
			}
		})
	}
	for range 2 {
		all.Go(func() {
			for ctx.Err() == nil {
				readTwice(t, s)
			}
		})
	}
	pushed.Wait()
	if err := s.Flush(ctx); err != nil {
		t.Error(err)
	}
	stop()
	all.Wait()
	if metas, _ := s.Blocks("a"); len(metas) < 3 {
		t.Errorf("%d blocks", len(metas))
	}
}

// readTwice reads a snapshot two times and compares.
func readTwice(t *testing.T, s *Store) {
	sources := s.Sources("a", func(block.ID) bool { return false })
	sum := func() (n int64) {
		for _, src := range sources {
			for _, seg := range src.Segments() {
				var v columnar.Vector
				for _, c := range seg.Columns(nil, columnar.ScopeIntrinsic, columnar.KeySpanID) {
					if err := c.Read(context.Background(), nil, &v); err != nil {
						t.Error(err)
					}
					for _, x := range v.Ints {
						n += x
					}
				}
				for _, c := range seg.Columns(nil, columnar.ScopeSpan, "key.1") {
					if c.Type() != columnar.String {
						continue
					}
					if err := c.Read(context.Background(), nil, &v); err != nil {
						t.Error(err)
					}
					for i, k := range v.Codes {
						if k == 0 {
							continue
						}
						n += int64(len(v.Dict.Bytes(int(k-1)))) * int64(i+1)
					}
				}
				traces, err := seg.Traces(context.Background())
				if err != nil || len(traces.IDs) == 0 {
					t.Error("no traces", err)
					continue
				}
				rows, err := seg.Find(context.Background(), traces.IDs[0], nil)
				if err != nil || len(rows) == 0 {
					t.Error("the first trace is not found", err)
				}
				n += int64(len(rows))
			}
		}
		return n
	}
	if a, b := sum(), sum(); a != b {
		t.Error("a snapshot changed")
	}
}

func FuzzRecord(f *testing.F) {
	f.Add(appendPush(nil, "tenant", []byte{1, 2}))
	f.Add(appendCut(nil, "tenant", "id", []trace.ID{{1}, {2}}))
	f.Fuzz(func(t *testing.T, b []byte) {
		r, err := parseRecord(b)
		if err == nil && r.kind == recordCut && len(r.held) > len(b)/16 {
			t.Error("more traces than bytes")
		}
	})
}

// FuzzHead appends any bytes and makes a block of what was taken.
func FuzzHead(f *testing.F) {
	f.Add(newGen(1).otlp(5))
	f.Add([]byte{0x0a, 0x02, 0x12, 0x00})
	f.Fuzz(func(t *testing.T, b []byte) {
		h := newHead()
		if _, _, err := h.add(b, 1); err != nil {
			return
		}
		cols := h.snapshot()
		newSegment(cols, 1, h.summarize(cols))
		if cols.Rows > 0 {
			sealed(t, t.TempDir(), cols, block.WriterOptions{})
		}
	})
}

// Blocks lists the local blocks of a tenant and when each was uploaded, the zero
// time for not yet.
func (s *Store) Blocks(tenantID string) (metas []*block.Meta, uploaded []time.Time) {
	s.mu.Lock()
	t := s.tenants[tenantID]
	s.mu.Unlock()
	if t == nil {
		return nil, nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, b := range t.blocks {
		if b.hidden.IsZero() {
			metas, uploaded = append(metas, b.meta), append(uploaded, b.uploaded)
		}
	}
	return metas, uploaded
}

// With steady traffic every cut holds back some traces. The log must shrink all the same, and restore them at any moment.
func TestLogIsTrimmedWhileTracesAreHeldBack(t *testing.T) {
	now := time.Unix(1e9, 0)
	cfg := Config{Dir: t.TempDir(), Now: func() time.Time { return now }}
	s := small(t, cfg)
	for n := range 31 {
		var b trace.Builder
		b.SetResource(&trace.Group{})
		b.SetScope(&trace.Group{})
		b.AddSpan(&trace.Span{TraceID: trace.ID{1, byte(n / 2)}, SpanID: trace.SpanID{1, byte(n)}, Start: 1, End: 2})
		now = now.Add(time.Minute)
		if err := s.Push(t.Context(), "t", b.Append(nil)); err != nil {
			t.Fatal(err)
		}
		s.cutAndSeal(t.Context())
		crashed := Config{Dir: t.TempDir(), Now: cfg.Now}
		if err := os.CopyFS(crashed.Dir, os.DirFS(cfg.Dir)); err != nil {
			t.Fatal(err)
		}
		if got := small(t, crashed).SpansSince("t", time.Unix(0, 0)); got != n+1 {
			t.Fatalf("%d spans after a crash, want %d", got, n+1)
		}
	}
	if segments, held := s.wal.Stats().Segments, len(s.tenants["t"].heldBack); segments > 2 || held != 1 {
		t.Errorf("the log has %d segments, %d traces are held back; want 2 and 1", segments, held)
	}
}

func keptWriters(s *Store) int { return len(s.smallWriters.idle) + len(s.largeWriter.idle) }
