package membership

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
)

// EventKind is the kind of an [Event].
type EventKind int8

// The kinds of events of instances and partitions.
const (
	EventFound            EventKind = iota // the entry existed at the start
	EventPhase                             // the instance entered a state
	EventConflict                          // another instance has the same tokens; others selected
	EventTokensChanged                     // the tokens in the ring changed
	EventReadOnly                          // read-only was set or cleared
	EventReAdded                           // the entry was missing and was added again
	EventIDConflict                        // another process uses the same id
	EventClockBehind                       // the clock is behind the timestamp of the entry
	EventUnregistered                      // the entry was removed at shutdown
	EventKept                              // the entry was kept at shutdown
	EventForgot                            // an instance without heartbeats was removed
	EventForgetSkipped                     // instances without heartbeats were not removed
	EventCreated                           // the partition was created
	EventOwned                             // the owner was registered
	EventOwnerReAdded                      // the owner was missing and was registered again
	EventPromoted                          // the partition became active
	EventDeleted                           // an abandoned partition was deleted
	EventOwnerRemoved                      // the owner was removed at shutdown
	EventPartitionMissing                  // the partition is missing and is not created
	EventOwnerForgot                       // an owner without instance was removed
	EventChanged                           // another process changed the state or the lock
	EventRetired                           // the partition was removed with its last owner
	EventTokensMoved                       // a rebalance moved tokens
	EventTokensCorrected                   // a new instance chose its tokens again
)

var eventLog = [...]struct {
	text  string
	level slog.Level
}{
	EventFound:            {"found existing entry", slog.LevelInfo},
	EventPhase:            {"entered state", slog.LevelInfo},
	EventConflict:         {"resolved token conflict", slog.LevelWarn},
	EventTokensChanged:    {"tokens changed by another process", slog.LevelWarn},
	EventReadOnly:         {"read-only changed", slog.LevelInfo},
	EventReAdded:          {"added missing entry again", slog.LevelWarn},
	EventIDConflict:       {"another process uses the same instance id", slog.LevelError},
	EventClockBehind:      {"clock is behind the last heartbeat", slog.LevelWarn},
	EventUnregistered:     {"unregistered", slog.LevelInfo},
	EventKept:             {"kept entry", slog.LevelInfo},
	EventForgot:           {"removed instance without heartbeats", slog.LevelWarn},
	EventForgetSkipped:    {"kept instances without heartbeats", slog.LevelWarn},
	EventCreated:          {"partition created", slog.LevelInfo},
	EventOwned:            {"registered partition owner", slog.LevelInfo},
	EventOwnerReAdded:     {"registered missing partition owner again", slog.LevelWarn},
	EventPromoted:         {"partition activated", slog.LevelInfo},
	EventDeleted:          {"deleted abandoned partition", slog.LevelWarn},
	EventOwnerRemoved:     {"removed partition owner", slog.LevelInfo},
	EventPartitionMissing: {"partition is missing", slog.LevelError},
	EventOwnerForgot:      {"removed owner without instance", slog.LevelWarn},
	EventChanged:          {"partition changed", slog.LevelInfo},
	EventRetired:          {"removed partition with its last owner", slog.LevelInfo},
	EventTokensMoved:      {"tokens moved by another process", slog.LevelInfo},
	EventTokensCorrected:  {"chose tokens again, because other instances started at the same time", slog.LevelInfo},
}

// Event is an event in the lifecycle of an instance or a partition. Subject is the instance, owner or
// partition.
type Event struct {
	Kind    EventKind
	Subject string
	// Args are alternating keys and values for slog.
	Args []any
}

func newEvent(kind EventKind, subject string, args ...any) Event {
	return Event{Kind: kind, Subject: subject, Args: args}
}

// String returns the event in one line.
func (n Event) String() string {
	var b strings.Builder
	b.WriteString(eventLog[n.Kind].text + ": " + n.Subject)
	for i := 0; i+1 < len(n.Args); i += 2 {
		fmt.Fprintf(&b, " %v=%v", n.Args[i], n.Args[i+1])
	}
	return b.String()
}

func (n Event) log(ctx context.Context, log *slog.Logger) {
	log.Log(ctx, eventLog[n.Kind].level, eventLog[n.Kind].text, append([]any{"subject", n.Subject}, n.Args...)...)
}

var errNotRegistered = errors.New("the instance is not registered")
