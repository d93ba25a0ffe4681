package livestore

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/cluster/spanlog"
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

// Kafka lets a client with the permission Describe see that a partition is empty, and refuses only its fetches.
func TestAnEmptyPartitionWithoutPermissionIsNotReadable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := FollowerConfig{Store: recent.Config{Dir: t.TempDir()}}
		f, err := NewFollower(cfg, nil, slog.New(slog.DiscardHandler), nil)
		if err != nil {
			t.Fatal(err)
		}
		defer f.store.Close()
		f.caughtUp.Store(true)
		f.failure.Store(&readFailure{kerr.TopicAuthorizationFailed, time.Now()})
		time.Sleep(6 * time.Second) // the client tries again after five seconds, and the follower pauses for one
		if !spanlog.IsDenied(f.Readable()) || !spanlog.IsDenied(f.Ready()) {
			t.Errorf("got %v and %v, want both to name the permission", f.Readable(), f.Ready())
		}
		f.failure.Store(&readFailure{kerr.BrokerNotAvailable, time.Now()})
		if f.Readable() == nil || errors.Is(f.Ready(), kerr.BrokerNotAvailable) {
			t.Errorf("got %v and %v, want an outage of Kafka to leave the process ready", f.Readable(), f.Ready())
		}
	})
}
