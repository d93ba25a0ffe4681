package enginetest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ringctl/ringctl/cmd/ringctl/command"
)

// operator runs ringctl on a cluster.
type operator struct {
	t     *testing.T
	home  string
	flags []string
}

func newOperator(t *testing.T, seed *node) *operator {
	return &operator{t, t.TempDir(), []string{"--seeds", seed.addr("gossip"), "--label", labelOf(seed.t)}}
}

// try returns the exit code and both streams of a command.
func (o *operator) try(ctx context.Context, args ...string) (code int, stdout, stderr string) {
	ctx, cancel := context.WithTimeout(ctx, 2*patience)
	defer cancel()
	var out, messages bytes.Buffer
	getenv := func(name string) string { return map[string]string{"HOME": o.home}[name] }
	code = command.Run(ctx, command.Env{Args: slices.Concat(o.flags, args), Stdout: &out, Stderr: &messages, Getenv: getenv})
	return code, out.String(), messages.String()
}

// run fails unless a command has an exit code and prints a text. It returns the standard output.
func (o *operator) run(want int, text string, args ...string) string {
	o.t.Helper()
	code, stdout, stderr := o.try(o.t.Context(), args...)
	if code != want || !strings.Contains(stdout+stderr, text) {
		o.t.Fatalf("ringctl %s: got exit code %d, want %d and %q in:\n%s%s", strings.Join(args, " "), code, want, text, stderr, stdout)
	}
	o.t.Logf("ringctl %s\n%s%s", strings.Join(args, " "), stderr, stdout)
	return stdout
}

// await repeats a command until it succeeds and prints a text.
func (o *operator) await(text string, args ...string) {
	o.t.Helper()
	until(o.t, "ringctl "+strings.Join(args, " "), func() error {
		code, stdout, stderr := o.try(o.t.Context(), args...)
		if code != 0 || !strings.Contains(stdout+stderr, text) {
			return fmt.Errorf("got exit code %d, want 0 and %q in:\n%s%s", code, text, stderr, stdout)
		}
		return nil
	})
}

// edit replaces texts in the configuration of the nodes that start later.
func (c *cluster) edit(oldNew ...string) {
	c.t.Helper()
	text, err := os.ReadFile(c.config)
	for n := 0; n < len(oldNew) && err == nil; n += 2 {
		if !bytes.Contains(text, []byte(oldNew[n])) {
			c.t.Fatalf("no %q in:\n%s", oldNew[n], text)
		}
		text = bytes.ReplaceAll(text, []byte(oldNew[n]), []byte(oldNew[n+1]))
	}
	if err := errors.Join(err, os.WriteFile(c.config, text, 0o600)); err != nil {
		c.t.Fatal(err)
	}
}

// loadInterval paces senders and queries, so that the results stay small.
const loadInterval = 100 * time.Millisecond

// steadyLoad sends spans of some tenants to a node and compares queries with what was acknowledged. Its senders hold pause
// for reading. finish ends it, and fails the test if a write failed or a result was wrong without being partial.
func steadyLoad(t *testing.T, front *node, pause *sync.RWMutex, tenants ...string) (finish func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	t.Cleanup(func() { cancel(); running.Wait() })
	repeat := func(every time.Duration, f func()) {
		running.Go(func() {
			tick := time.NewTicker(every)
			defer tick.Stop()
			for ; ctx.Err() == nil; <-tick.C {
				pause.RLock()
				f()
				pause.RUnlock()
			}
		})
	}
	var all []*traffic
	for n, tenant := range tenants {
		tr := newTraffic(t, func() string { return front.addr("otlp-http") }, tenant, "jobs")
		all = append(all, tr)
		rng, a := rand.New(rand.NewPCG(uint64(n), 1)), api{front.http, tenant}
		repeat(loadInterval, func() { _ = tr.send(t.Context(), rng, 6, 3) }) // send keeps the error
		tr.awaitAcks(3)
		exact, partial, wrong := 0, 0, false
		t.Cleanup(func() {
			cancel()
			running.Wait()
			t.Logf("%s: %d exact and %d partial results", tenant, exact, partial)
		})
		repeat(3*loadInterval, func() {
			known := tr.snapshot()
			complete, err := a.agrees(tr)
			if lookup := a.isWhole(known[(exact*31)%len(known)]); err == nil && lookup != nil {
				if complete = false; !errors.Is(lookup, errPartial) {
					err = lookup
				}
			}
			switch {
			case err != nil && !wrong:
				wrong = true
				t.Errorf("%s: %v", tenant, err)
			case complete:
				exact++
			default:
				partial++
			}
		})
	}
	return func() {
		t.Helper()
		for _, tr := range all {
			tr.awaitAcks(3)
		}
		cancel()
		running.Wait()
		for _, tr := range all {
			if acked, refused := tr.count(); refused > 0 {
				t.Errorf("%s: %d exports refused and %d acknowledged, want none refused; last: %v", tr.tenant, refused, acked, tr.lastErr)
			}
			a := api{front.http, tr.tenant}
			until(t, "each span of "+tr.tenant+" is counted once", func() error { return a.allCounted(tr) })
			a.allWhole(t, some(tr.acknowledged(), 40))
		}
	}
}
