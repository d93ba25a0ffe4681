package guard

import (
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/judge/stop"
)

func TestPlanWhoseLastPodIsBackEndsNow(t *testing.T) {
	now := time.Unix(1e9, 0)
	p := Plan{At: now, Turns: []stop.Turn{{Pod: "ingester-0", Ends: now}}}
	if p.sum(); !p.Ends.Equal(now) || p.Waits != "" {
		t.Errorf("got the end %v and the reason %q, want %v and none", p.Ends, p.Waits, now)
	}
}
