package generator

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/checksum"
	"github.com/ringctl/ringctl/internal/support/durable"
)

// The spans that wait for the other span of their request outlast a shutdown in a file. It is written after the last
// collection and removed before the first span, so it always belongs to the saved counters. If it stayed, a crash would
// bring back spans whose requests are counted already.

const waitingSuffix = ".waiting"

func (i *instance) waitingPath() string { return filepath.Join(i.g.cfg.Dir, i.tenant+waitingSuffix) }

// saveWaiting writes the file of a stopped instance.
func (i *instance) saveWaiting() error {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.graphs == nil {
		return nil
	}
	data, err := i.graphs.Save()
	if data != nil {
		err = durable.WriteFile(i.waitingPath(), checksum.AddToJSON(data))
	}
	if err != nil {
		return fmt.Errorf("save the waiting spans of the service graph: %w", err)
	}
	return nil
}

// restoreWaiting reads and removes the file, if there is one.
func (i *instance) restoreWaiting(now time.Time) error {
	data, err := os.ReadFile(i.waitingPath())
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		err = os.Remove(i.waitingPath())
	}
	if err == nil {
		err = checksum.CheckJSON(data)
	}
	if err != nil || i.graphs == nil {
		return err
	}
	i.graphs.Tick(now)
	return i.graphs.Restore(data)
}
