package ringadmin

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestPagesDoNotWaitForAClusterThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		responses, readings := make(chan string, 1), 0
		h := newHeadlines(func(context.Context) (Headline, time.Duration) {
			readings++
			select {
			case text := <-responses:
				return Headline{Text: text}, time.Second
			case <-t.Context().Done():
				return Headline{}, 0
			}
		})
		go func() { _ = h.Run(t.Context()) }()
		visit := func(after time.Duration, want string) {
			t.Helper()
			<-time.After(after)
			began := time.Now()
			if got := h.Get(t.Context()).Text; got != want || time.Since(began) > headlineGrace {
				t.Fatalf("got %q after %s, want %q within %s", got, time.Since(began), want, headlineGrace)
			}
		}
		responses <- "works"
		visit(0, "works")
		visit(5*time.Second, "works (5s ago)")
		visit(headlineMaxAge, headlinePending)
		responses <- "fails"
		synctest.Wait()
		visit(0, "fails")
		if readings != 2 {
			t.Errorf("got %d readings, want 2: visits share them", readings)
		}
	})
}
