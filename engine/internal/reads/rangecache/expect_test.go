package rangecache

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/internal/clock"
)

func TestExpectedRangesStayUntilTheyAreRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStore(3000)
		r := New(s, Config{AheadBytes: 4000}) // no cache, and room for two ranges
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		wantAhead := func(when string, want int64) {
			t.Helper()
			if synctest.Wait(); r.ahead.Load() != want {
				t.Errorf("%s: got %d bytes ahead, want %d", when, r.ahead.Load(), want)
			}
		}
		for _, start := range []int64{0, 0, 1000, 2000} {
			r.Expect(ctx, Range{Name: object, Start: start, End: start + 1000})
		}
		_ = clock.Sleep(ctx, time.Second)
		s.wantRequests(t, 2)
		s.check(t, r, 100, 900)
		s.wantRequests(t, 0)
		wantAhead("after a read", 1000)
		cancel()
		wantAhead("after the query", 0)
	})
}
