package compactor

import (
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

func TestTheRetentionCountsFromTheArrival(t *testing.T) {
	now, cfg := time.Unix(1_800_000_000, 0), Config{Retention: 24 * time.Hour}
	recent, old := now.Add(-time.Hour), now.Add(-48*time.Hour)
	for name, c := range map[string]struct {
		end, received time.Time
		expires       bool
	}{
		"old spans that have just arrived": {old, recent, false},
		"old spans that arrived long ago":  {old, old, true},
		"spans from the future":            {now.Add(time.Hour), old, true},
		"old spans without an arrival":     {old, time.Time{}, true},
		"new spans without an arrival":     {recent, time.Time{}, false},
	} {
		m := &block.Meta{Start: c.end, End: c.end, Received: c.received, Created: now}
		if got := len(Expired(now, []*block.Meta{m}, cfg)) == 1; got != c.expires || Removable(now, m, cfg) != got {
			t.Errorf("%s: got expired %t, removable %t, want %t", name, got, Removable(now, m, cfg), c.expires)
		}
	}
}
