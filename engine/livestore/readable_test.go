package livestore

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"

	"github.com/ringctl/ringctl/engine/recent"
	"github.com/ringctl/ringctl/engine/spanlog"
)

var errTooFewPartitions = errors.New("the topic has no partition 1")

// shortTopic has only partition 0, and cannot grow.
type shortTopic struct{ Log }

func (shortTopic) Status(context.Context) (map[int32]spanlog.PartitionStatus, error) {
	return map[int32]spanlog.PartitionStatus{0: {}}, nil
}

func (shortTopic) Grow(context.Context, int32) error { return errTooFewPartitions }

func TestAMissingPartitionIsNotReadable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := FollowerConfig{Partition: 1, Store: recent.Config{Dir: t.TempDir()}}
		f, err := NewFollower(cfg, shortTopic{}, slog.New(slog.DiscardHandler), nil)
		if err != nil {
			t.Fatal(err)
		}
		go func() { _ = f.Run(t.Context()) }()
		synctest.Wait()
		if !errors.Is(f.Readable(), errTooFewPartitions) || !errors.Is(f.Ready(), errTooFewPartitions) {
			t.Errorf("got %v and %v, want both to name the missing partition", f.Readable(), f.Ready())
		}
	})
}
