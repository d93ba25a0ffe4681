package settings

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/support/durable"
	"github.com/ringctl/ringctl/internal/support/folderlock"
)

func (d Dirs) markPath(name string) string {
	return filepath.Join(d.State, "marks", fmt.Sprintf("%.16x", sha256.Sum256([]byte(name))))
}

// Mark returns the time that an earlier command has saved under a name; zero if there is none.
func (d Dirs) Mark(name string) time.Time {
	t, _ := time.Parse(time.RFC3339Nano, string(d.MarkValue(name)))
	return t
}

// MarkValue returns the value under a name; nil if there is none.
func (d Dirs) MarkValue(name string) []byte {
	if d.State == "" {
		return nil
	}
	value, _ := os.ReadFile(d.markPath(name)) // a lost mark only repeats work
	return value
}

// SetMark saves a time under a name. The zero time removes it.
func (d Dirs) SetMark(name string, t time.Time) error {
	if err := makeDir(d.State, "XDG_STATE_HOME", "marks"); err != nil {
		return err
	}
	path := d.markPath(name)
	if t.IsZero() {
		if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	}
	return durable.WriteFile(path, []byte(t.Format(time.RFC3339Nano)))
}

// UpdateMark replaces the value under a name while no other command does. update returns nil for no change.
func (d Dirs) UpdateMark(ctx context.Context, name string, update func(value []byte) ([]byte, error)) error {
	if err := makeDir(d.State, "XDG_STATE_HOME", "marks"); err != nil {
		return err
	}
	path := d.markPath(name)
	lock, err := folderlock.Acquire(filepath.Dir(path))
	for errors.Is(err, folderlock.ErrInUse) && clock.Sleep(ctx, 10*time.Millisecond) == nil {
		lock, err = folderlock.Acquire(filepath.Dir(path))
	}
	if err != nil {
		return err
	}
	value, err := update(d.MarkValue(name))
	if err == nil && value != nil {
		err = durable.WriteFile(path, value)
	}
	return errors.Join(err, lock.Close())
}
