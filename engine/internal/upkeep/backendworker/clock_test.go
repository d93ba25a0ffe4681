package backendworker

import (
	"strings"
	"testing"
	"time"
)

// TestWrongClockDeletesNothing runs a worker whose clock is a month ahead of the bucket's, and then right again.
// Readers must see the block all the time.
func TestWrongClockDeletesNothing(t *testing.T) {
	e := newEnvironment(t)
	e.upload(strings.Fields("first"))
	w, ahead := e.worker("w"), time.Duration(0)
	w.cfg.Now = func() time.Time { return e.now.Add(ahead) }
	for _, ahead = range []time.Duration{0, 30 * 24 * time.Hour, 0} {
		for range 5 {
			e.now = e.now.Add(5 * time.Minute)
			if err := w.Maintain(t.Context()); (err != nil) != (ahead > 0) {
				t.Errorf("with the clock %v ahead: got %v, want an error only for a wrong clock", ahead, err)
			}
			if err := e.reader.Refresh(t.Context()); err != nil || len(e.reader.Blocks("t")) != 1 {
				t.Errorf("with the clock %v ahead: got blocks %v and %v, want the one that was uploaded",
					ahead, e.reader.Blocks("t"), err)
			}
		}
	}
}

// TestReaderRecoversFromAJump polls once with a clock that is an hour ahead. It must see the next index all the same.
func TestReaderRecoversFromAJump(t *testing.T) {
	e := newEnvironment(t)
	known := func() int {
		if err := e.reader.Refresh(t.Context()); err != nil {
			t.Fatal(err)
		}
		return len(e.reader.Blocks("t"))
	}
	for _, args := range []string{"first", "second"} {
		e.upload(strings.Fields(args))
		if err := e.worker("w").Maintain(t.Context()); err != nil {
			t.Fatal(err)
		}
		if known() == 2 {
			return
		}
		e.now = e.now.Add(time.Hour)
		known()
		e.now = e.now.Add(time.Second - time.Hour)
	}
	t.Errorf("got %d blocks, want 2", len(e.reader.Blocks("t")))
}
