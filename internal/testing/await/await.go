// Package await lets tests wait for other processes, which send them no events.
package await

import (
	"context"
	"testing"
	"time"
)

const (
	patience = 2 * time.Minute // for a busy machine with a slow disk
	interval = 30 * time.Millisecond
)

// Until polls f until it returns nil. After two minutes the test fails with the last error of f.
func Until(t testing.TB, what string, f func() error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for {
		err := f()
		if err == nil {
			return
		}
		select {
		case <-ctx.Done():
			t.Fatalf("%s: %v", what, err)
		case <-tick.C:
		}
	}
}
