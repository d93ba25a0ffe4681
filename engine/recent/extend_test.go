package recent

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/block"
)

// Each case gives some tenants one span, and the tenant "busy" more. It then looks when their spans reach the bucket.
func TestSmallHeadsOfManyTenantsWait(t *testing.T) {
	const usual, longer = 5 * time.Minute, 30 * time.Minute
	for name, c := range map[string]struct {
		cfg             Config
		tenants, pushes int
		restart         bool
		want            time.Duration
	}{
		"many tenants":     {Config{MaxSmallAge: longer}, manyTenants, 1, false, longer},
		"few tenants":      {Config{MaxSmallAge: longer}, manyTenants - 1, 1, false, usual},
		"copies elsewhere": {Config{}, manyTenants, 1, false, usual},
		"a restart":        {Config{MaxSmallAge: longer}, manyTenants, 1, true, usual},
		"a large log":      {Config{MaxSmallAge: longer, NodeBytes: 2 << 20}, manyTenants + 1, 12, false, longer},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var mu sync.Mutex
				start, uploaded := time.Now(), map[string][]time.Duration{}
				c.cfg.Dir, c.cfg.Tick = t.TempDir(), time.Minute
				c.cfg.Upload = func(_ context.Context, tenantID, _ string, _ *block.Meta) error {
					mu.Lock()
					defer mu.Unlock()
					uploaded[tenantID] = append(uploaded[tenantID], time.Since(start))
					return nil
				}
				s := small(t, c.cfg)
				push := func(tenantID string, otlp []byte) {
					if err := s.Push(t.Context(), tenantID, otlp); err != nil {
						t.Fatal(err)
					}
				}
				for i := range c.tenants {
					push(fmt.Sprint("t", i), spansWithKeys(0, 1, 1))
				}
				for i := range c.pushes {
					push("busy", spansWithKeys(5000*i, 5000, 1))
					if c.pushes > 1 { // its spans leave the memory, and stay in the log
						if err := s.cut(t.Context(), s.tenants["busy"], false); err != nil || s.sealAll(s.tenants["busy"]) != nil {
							t.Fatal("the busy tenant got no block:", err)
						}
					}
				}
				if c.restart {
					_ = s.Close()
					s = small(t, c.cfg)
				}
				ctx, stop := context.WithCancel(t.Context())
				defer stop()
				go func() { _ = s.Run(ctx) }()
				for range 32 {
					time.Sleep(time.Minute)
					synctest.Wait()
					if s.HasOutdated("t0") {
						t.Fatalf("after %v the spans count as outdated, which makes results partial", time.Since(start))
					}
				}
				for i := range c.tenants {
					if got := uploaded[fmt.Sprint("t", i)]; len(got) != 1 || got[0] != c.want {
						t.Fatalf("tenant %d: got blocks after %v, want one after %v", i, got, c.want)
					}
				}
				if got := uploaded["busy"]; len(got) == 0 || got[len(got)-1] > usual {
					t.Errorf("the busy tenant: got blocks after %v, want them within %v", got, usual)
				}
			})
		})
	}
}

func TestCopiesDoNotWaitASecondTime(t *testing.T) {
	for _, waited := range []bool{false, true} {
		now := time.Now()
		s := small(t, Config{Dir: t.TempDir(), MaxSmallAge: time.Hour, Now: func() time.Time { return now }})
		if waited {
			s.NoteWaited("t", now)
		}
		if _, err := s.Repair(t.Context(), "t", spansWithKeys(0, 1, 1)); err != nil {
			t.Fatal(err)
		}
		now = now.Add(s.cfg.MaxAge)
		if due, holdBack := s.isDue(s.tenants["t"], true); due != waited || holdBack {
			t.Errorf("got a cut: %t, that holds traces back: %t; want %t and false", due, holdBack, waited)
		}
	}
}

func TestAWaitIsKnownAcrossARestartAndThenForgotten(t *testing.T) {
	now := time.Now()
	cfg := Config{Dir: t.TempDir(), MaxSmallAge: time.Hour, Now: func() time.Time { return now }}
	cfg.Upload = func(context.Context, string, string, *block.Meta) error { return nil }
	s := small(t, cfg)
	if err := s.Push(t.Context(), "t", spansWithKeys(0, 1, 1)); err != nil {
		t.Fatal(err)
	}
	for range 4 {
		now = now.Add(s.cfg.MaxAge)
		s.isDue(s.tenants["t"], true)
		s.saveWaited()
	}
	_ = s.Close()
	if s = small(t, cfg); s.HasOutdated("t") {
		t.Error("got outdated spans, want the last extension to count as their arrival")
	}
	for _, want := range []bool{true, false} {
		now = now.Add(20 * time.Minute)
		s.saveWaited()
		if at, got := s.Waited("t"); got != want {
			t.Errorf("at %v: got %v, %t; want %t", now, at, got, want)
		}
	}
}
