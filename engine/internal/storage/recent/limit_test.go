package recent

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/wal"
	"github.com/ringctl/ringctl/engine/internal/storage/wal/waltest"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/script"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// limited is a store with limits, a clock and a simulated disk.
type limited struct {
	t      *testing.T
	dir    string
	disk   *waltest.Disk
	now    time.Time
	limits Limits
	s      *Store
	span   uint64
}

func newLimited(t *testing.T, limits Limits) *limited {
	w := &limited{t: t}
	w.reset(limits)
	return w
}

// reset replaces the store by an empty one.
func (w *limited) reset(limits Limits) {
	*w = limited{t: w.t, dir: w.t.TempDir(), disk: waltest.New(), now: time.Unix(1_700_000_000, 0), limits: limits}
	w.open()
}

func (w *limited) close() {
	if err := w.s.Close(); err != nil {
		w.t.Error(err)
	}
}

func (w *limited) open() {
	w.t.Helper()
	var err error
	w.s, err = Open(Config{Dir: w.dir, Now: func() time.Time { return w.now }, WAL: wal.Options{FS: w.disk}, HoldBack: 5 * time.Second, MaxAge: time.Minute,
		Limits: func(string) Limits { return w.limits }}, slog.New(slog.DiscardHandler), nil)
	if err != nil {
		w.t.Fatal(err)
	}
}

func traceNamed(name string) trace.ID { return trace.ID{name[0], 1} }

func namesOf(ids []trace.ID) string {
	var out []string
	for _, id := range ids {
		out = append(out, string(id[:1]))
	}
	slices.Sort(out)
	return strings.Join(out, " ")
}

// spans makes an export of parts such as a*3 (trace a, three spans) or a*1/900 (of
// 900 bytes each).
func (w *limited) spans(parts []string) []byte {
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	for _, p := range parts {
		name, rest, _ := strings.Cut(p, "*")
		count, size, _ := strings.Cut(rest, "/")
		n, err := strconv.Atoi(count)
		if err != nil {
			w.t.Fatal(err)
		}
		bytes := 100
		if size != "" {
			if bytes, err = strconv.Atoi(size); err != nil {
				w.t.Fatal(err)
			}
		}
		for range n {
			w.span++
			s := trace.Span{TraceID: traceNamed(name), Start: 1, End: 2}
			binary.BigEndian.PutUint64(s.SpanID[:], w.span)
			s.Name = []byte(strings.Repeat("x", bytes-len(trace.AppendSpan(nil, &s))-4))
			b.AddSpan(&s)
		}
	}
	return b.Append(nil)
}

// do runs one command of the script.
func (w *limited) do(f []string) string {
	switch f[0] {
	case "new":
		w.close()
		w.reset(Limits{})
		return ""
	case "limit":
		for i := 1; i < len(f); i += 2 {
			n, err := strconv.Atoi(f[i+1])
			if err != nil {
				w.t.Fatal(err)
			}
			if f[i] == "traces" {
				w.limits.Traces = n
			} else {
				w.limits.TraceBytes = int64(n)
			}
		}
		return ""
	case "push":
		err := w.s.Push(w.t.Context(), "t", w.spans(f[1:]))
		var refused *RefusedError
		if errors.As(err, &refused) {
			out := err.Error()
			if len(refused.TooMany) > 0 {
				out += "\ntoo many: " + namesOf(refused.TooMany)
			}
			if len(refused.TooLarge) > 0 {
				out += "\ntoo large: " + namesOf(refused.TooLarge)
			}
			return out
		}
		if err != nil {
			return err.Error()
		}
		return "accepted"
	case "after":
		d, err := time.ParseDuration(f[1])
		if err != nil {
			w.t.Fatal(err)
		}
		w.now = w.now.Add(d)
		w.s.cutAndSeal(w.t.Context())
		return ""
	case "holdback":
		d, err := time.ParseDuration(f[1])
		if err != nil {
			w.t.Fatal(err)
		}
		w.s.cfg.HoldBack = d
		return ""
	case "cut", "hold":
		t, err := w.s.tenant("t")
		if err == nil {
			err = w.s.cut(w.t.Context(), t, f[0] == "hold")
		}
		if err == nil {
			err = w.s.sealAll(t)
		}
		if err != nil {
			return err.Error()
		}
		return ""
	case "crash":
		w.disk = w.disk.Crash(rand.New(rand.NewPCG(1, 1)))
		w.open()
		return ""
	case "have":
		return w.have(f[1:])
	}
	w.t.Fatalf("unknown command %q", f)
	return ""
}

// have counts the spans that are found of each trace.
func (w *limited) have(names []string) string {
	var out []string
	for _, name := range names {
		otlp, err := w.s.FindTrace(context.Background(), "t", traceNamed(name), nil)
		if err != nil {
			w.t.Fatal(err)
		}
		var b trace.Batch
		if err := b.Reset(otlp); err != nil {
			w.t.Fatal(err)
		}
		out = append(out, fmt.Sprintf("%s %d", name, b.Spans()))
	}
	return strings.Join(out, ", ")
}

// TestLimits runs the script testdata/limits.txt.
func TestLimits(t *testing.T) {
	script.Run(t, "testdata/limits.txt", func(t *testing.T) func([]string) string {
		w := newLimited(t, Limits{})
		t.Cleanup(func() { w.close() })
		return w.do
	})
}

// TestLimitsProperties compares random pushes with a simple model: no live trace exceeds its size limit, the number of
// live traces stays below its limit, and nothing is refused that fits.
func TestLimitsProperties(t *testing.T) {
	for seed := range testsize.Of(uint64(30)) {
		rng := rand.New(rand.NewPCG(seed, 5))
		w := newLimited(t, Limits{Traces: 1 + rng.IntN(8), TraceBytes: int64(500 + rng.IntN(3000))})
		// Bytes in the head, and in earlier ones: those count until the trace has paused for a whole head.
		head, past, last := map[trace.ID]int64{}, map[trace.ID]int64{}, map[trace.ID]time.Time{}
		sent := map[trace.ID]time.Time{}
		alive := func(id trace.ID) bool {
			at, ok := last[id]
			return ok && w.now.Sub(at) < 5*time.Second
		}
		for range 120 {
			switch rng.IntN(12) {
			case 0:
				w.do([]string{"cut"})
				for id := range past {
					if len(head) > 0 && head[id] == 0 && w.now.Sub(sent[id]) >= 5*time.Second {
						delete(past, id)
					}
				}
				for id, n := range head {
					past[id] += n
				}
				clear(head)
			case 1, 2:
				w.now = w.now.Add(time.Duration(rng.IntN(4000)) * time.Millisecond)
			}
			var parts []string
			for range 1 + rng.IntN(3) {
				parts = append(parts, fmt.Sprintf("%c*%d/%d", 'a'+rng.IntN(12), 1+rng.IntN(4), 60+rng.IntN(500)))
			}
			otlp := w.spans(parts)
			var b trace.Batch
			if err := b.Reset(otlp); err != nil {
				t.Fatal(err)
			}
			err := w.s.Push(t.Context(), "t", otlp)
			var refused *RefusedError
			if err != nil && !errors.As(err, &refused) {
				t.Fatal(err)
			}
			if refused == nil {
				refused = &RefusedError{}
			}
			live := 0
			for id := range last {
				if alive(id) {
					live++
				}
			}
			for i := range b.Traces() {
				id := b.TraceID(i)
				size := head[id] + past[id]
				large := size+int64(b.TraceBytes(i)) > w.limits.TraceBytes
				many := !large && !alive(id) && live >= w.limits.Traces
				if slices.Contains(refused.TooLarge, id) != large || slices.Contains(refused.TooMany, id) != many {
					t.Fatalf("seed %d: trace %c has %d bytes and gets %d of %d; %d of %d live; refused %v", seed, id[0], size, b.TraceBytes(i), w.limits.TraceBytes, live, w.limits.Traces, refused)
				}
				if (large && past[id] > 0) || (!large && !many) {
					sent[id] = w.now
				}
				if large || many {
					continue
				}
				if !alive(id) {
					live++
				}
				head[id] += int64(b.TraceBytes(i))
				last[id] = w.now
			}
		}
		w.close()
	}
}

// The traces of a head are visited only near the limit, however many idle ones it has.
func TestIdleTracesLeaveTheBoundOfLiveOnes(t *testing.T) {
	w := newLimited(t, Limits{Traces: 3})
	defer w.close()
	state, err := w.s.tenant("t")
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range []string{"push a*1 b*1 c*1", "cut", "push d*1 e*1 f*1", "push g*1", "push h*1"} {
		if step != "cut" {
			w.now = w.now.Add(6 * time.Second)
		}
		w.do(strings.Fields(step))
	}
	if got := state.mostLiveTraces(w.s.liveSince()); got < 1 || got > 2 {
		t.Errorf("got a bound of %d for one live trace, want 1 or 2", got)
	}
}

// TestTooManyRefusals pushes more traces over a limit than an error can name: the whole push is refused.
func TestTooManyRefusals(t *testing.T) {
	s := small(t, Config{Limits: func(string) Limits { return Limits{Traces: 10} }})
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	for i := range uint32(maxRefused + 11) {
		span := trace.Span{SpanID: trace.SpanID{1}, Start: 1, End: 2}
		binary.BigEndian.PutUint32(span.TraceID[:], i+1)
		b.AddSpan(&span)
	}
	err := s.Push(t.Context(), "t", b.Append(nil))
	var retry interface{ RetryIn() time.Duration }
	if !errors.As(err, &retry) || retry.RetryIn() <= 0 || !strings.Contains(err.Error(), "4097 of its traces") {
		t.Errorf("err = %v", err)
	}
	if len(s.Tenants()) != 0 {
		t.Error("some of it was kept")
	}
}

func TestCopiedTracesLeaveRoomForNewOnes(t *testing.T) {
	w := newLimited(t, Limits{Traces: 2})
	defer w.close()
	if _, err := w.s.Repair(t.Context(), "t", w.spans([]string{"a*1", "b*1", "c*1"})); err != nil {
		t.Fatal(err)
	}
	w.now = w.now.Add(time.Second)
	_, err := w.s.PushArrivals(t.Context(), "t", w.spans([]string{"d*1", "e*1", "f*1"}), nil)
	if refused, ok := errors.AsType[*RefusedError](err); !ok || namesOf(refused.TooMany) != "f" {
		t.Errorf("got %v, want only the third new trace refused", err)
	}
}

func TestACutKeepsNoTraceLiveForLonger(t *testing.T) {
	w := newLimited(t, Limits{Traces: 2})
	defer w.close()
	for _, name := range []string{"a*1", "b*1", "c*1", "d*1"} { // each is live for five seconds
		w.now = w.now.Add(3 * time.Second)
		w.do([]string{"push", name})
	}
	w.do([]string{"hold"})
	w.now = w.now.Add(3 * time.Second)
	_, err := w.s.PushArrivals(t.Context(), "t", w.spans([]string{"e*1", "f*1"}), nil)
	if refused, ok := errors.AsType[*RefusedError](err); !ok || namesOf(refused.TooMany) != "f" {
		t.Errorf("got %v, want only f refused, beside the live traces d and e", err)
	}
}
