package ringadmin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/durable"
)

// auditor records each attempted change in the log and in a file (JSON Lines).
type auditor struct {
	log      *slog.Logger
	path     string
	makeRoom func(write func() error) error // may be nil
	mu       sync.Mutex                     // serializes writes
}

// write records an attempt. It opens the file for each line, so that log rotation can move it.
func (a *auditor) write(ctx context.Context, rec ringapi.Audit) error {
	level, msg := slog.LevelInfo, "ring changed over HTTP"
	if rec.Error != "" {
		level, msg = slog.LevelWarn, "ring change over HTTP refused"
	}
	a.log.Log(ctx, level, msg, "action", rec.Action, "ring", rec.Ring, "subject", rec.Subject,
		"actor", rec.Actor, "remote", rec.Remote, "reason", rec.Reason, "before", rec.Before, "after", rec.After, "err", rec.Error)
	if a.path == "" {
		return nil
	}
	b, err := json.Marshal(rec)
	if err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	return a.append(append(b, '\n'))
}

// check returns an error if the file is not writable. Changes that cannot be recorded are refused.
func (a *auditor) check() error {
	if a.path == "" {
		return nil
	}
	return a.append(nil)
}

func (a *auditor) append(line []byte) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.makeRoom == nil {
		return a.appendOnce(line)
	}
	return a.makeRoom(func() error { return a.appendOnce(line) })
}

// appendOnce writes a line whole or not at all: a part of one would spoil the next line too.
func (a *auditor) appendOnce(line []byte) error {
	if err := os.MkdirAll(filepath.Dir(a.path), 0o700); err != nil { // a process without storage has no data directory yet
		return fmt.Errorf("audit log: %w", err)
	}
	f, err := durable.Open(a.path, os.O_APPEND|os.O_CREATE|os.O_WRONLY)
	if err != nil {
		return fmt.Errorf("audit log: %w", err)
	}
	info, err := f.Stat()
	if err == nil {
		var n int
		if n, err = f.Write(line); err != nil && n > 0 {
			err = errors.Join(err, os.Truncate(a.path, info.Size()))
		}
	}
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return fmt.Errorf("audit log: %w", err)
	}
	return nil
}
