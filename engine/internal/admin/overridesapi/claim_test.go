package overridesapi

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// Several processes replace the same version at once. Each takes a while between reading and writing.
func TestOneOfManyProcessesReplacesAVersion(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		var winners atomic.Int32
		var processes sync.WaitGroup
		for range 4 {
			store := openStore(t, dir, func(map[string]tenant.Settings) {})
			processes.Go(func() {
				_, _, err := store.change(t.Context(), "shop", false, func(_ tenant.Settings, v string) (tenant.Settings, error) {
					if v != noVersion {
						return nil, errVersion
					}
					time.Sleep(time.Second)
					return tenant.ParseSettings([]byte(someSettings))
				})
				if err == nil {
					winners.Add(1)
				} else if !errors.Is(err, errVersion) {
					t.Error(err)
				}
			})
		}
		processes.Wait()
		if got := winners.Load(); got != 1 {
			t.Errorf("%d processes have replaced the version, want 1", got)
		}
	})
}

func TestTheClaimOfADeadProcessExpires(t *testing.T) {
	dir, longAgo := t.TempDir(), time.Now().Add(-2*claimLife)
	synctest.Test(t, func(t *testing.T) {
		const dead = claimPrefix + "shop/dead"
		store := openStore(t, dir, func(map[string]tenant.Settings) {})
		if err := store.bucket.Put(t.Context(), dead, strings.NewReader(""), 0); err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), changeTimeout)
		defer cancel()
		if _, err := claim(ctx, store.bucket, "shop"); !errors.Is(err, errClaimed) {
			t.Errorf("beside a new claim: got %v, want %v", err, errClaimed)
		}
		if err := os.Chtimes(filepath.Join(dir, dead), longAgo, longAgo); err != nil {
			t.Fatal(err)
		}
		if _, err := claim(t.Context(), store.bucket, "shop"); err != nil {
			t.Errorf("beside an old claim: %v", err)
		}
	})
}
