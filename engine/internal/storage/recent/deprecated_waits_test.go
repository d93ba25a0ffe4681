package recent

import (
	"fmt"
	"testing"
	"time"
)

func TestSmallHeadsOfManyTenantsAreCutAtMaxAge(t *testing.T) {
	const tenants = 120
	now := time.Now()
	s := small(t, Config{Dir: t.TempDir(), MaxSmallAge: time.Hour, Now: func() time.Time { return now }})
	for i := range tenants {
		if err := s.Push(t.Context(), fmt.Sprint("t", i), spansWithKeys(0, 1, 1)); err != nil {
			t.Fatal(err)
		}
	}
	now = now.Add(s.cfg.MaxAge)
	s.cutAndSeal(t.Context())
	for i := range tenants {
		if got := len(s.tenants[fmt.Sprint("t", i)].blocks); got != 1 {
			t.Fatalf("tenant %d: got %d blocks, want 1", i, got)
		}
	}
}
