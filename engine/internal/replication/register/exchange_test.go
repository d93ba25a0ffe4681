package register

import (
	"context"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// A live-store does not follow the ring of the ingesters, so only a caller tells it that one of them has left.
func TestOneExchangeSettlesWhoeverHasMissedTheClosingOfARecord(t *testing.T) {
	for _, closer := range []string{"caller", "witness"} {
		for _, state := range []ringapi.HolderState{ringapi.HolderEmpty, ringapi.HolderCopied} {
			calls := 0
			processes := map[string]*Register{}
			call := func(ctx context.Context, addr string, ours *peerpb.Records) (*peerpb.Records, error) {
				calls++
				return processes[addr].Exchange(ctx, ours)
			}
			left := ringapi.Holder{
				Disk: "0123456789ab", Version: time.Now().UnixMilli(), State: ringapi.HolderHolds,
				Ring: ringapi.HeldByIngesters,
			}
			for _, name := range []string{"caller", "witness"} {
				cfg := Config{File: filepath.Join(t.TempDir(), "records"), Exchange: call}
				processes[name] = Open(cfg, slog.New(slog.DiscardHandler))
				processes[name].learn(&entry{Holder: left})
			}
			processes[closer].close(left, state)

			processes["caller"].exchange(t.Context(), "witness", nil, nil)
			for name, r := range processes {
				if got := r.records[left.Disk].State; got != state {
					t.Errorf("the %s has closed a record: the %s has the state %s, want %s", closer, name, got, state)
				}
			}
			calls = 0
			processes["caller"].exchange(t.Context(), "witness", nil, nil)
			if calls != 1 {
				t.Errorf("the %s has closed a record as %s: the next exchange takes %d calls, want 1", closer, state, calls)
			}
		}
	}
}
