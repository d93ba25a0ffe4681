package recent

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/checksum"
	"github.com/ringctl/ringctl/internal/support/durable"
)

// completeName is the file with the time since which the store has kept every span that it accepted.
const completeName = "complete-since"

// CompleteSince returns the time since which the store has kept every span that it accepted: its creation, or the last time
// that it found damage. Earlier spans may have been lost with a disk.
func (s *Store) CompleteSince() time.Time { return s.complete }

// HasFoundDamage reports whether the store has found damaged files at this start.
func (s *Store) HasFoundDamage() bool { return s.damaged }

// loadComplete reads the time of [Store.CompleteSince], or starts anew if the folder is new or damaged.
func (s *Store) loadComplete() {
	path := filepath.Join(s.cfg.Dir, completeName)
	if text, err := os.ReadFile(path); err == nil && !s.damaged && isSound(path, text) {
		if s.complete.UnmarshalText(text) == nil {
			return
		}
	}
	s.complete = s.cfg.Now()
	text, err := s.complete.MarshalText()
	if err == nil {
		err = errors.Join(durable.WriteFile(path+sumSuffix, sumOf(text)), durable.WriteFile(path, text))
	}
	if err != nil { // the next start takes its own time
		s.log.Warn("recent spans: cannot record since when they are complete", "err", err)
	}
}

// sumSuffix ends the name of the file with the checksum of another, in which earlier releases accept no further text.
const sumSuffix = ".crc32c"

func sumOf(text []byte) []byte { return fmt.Appendf(nil, "%08x", checksum.Of(text)) }

// isSound reports whether the text of a file matches its checksum, if it has one.
func isSound(path string, text []byte) bool {
	sum, err := os.ReadFile(path + sumSuffix)
	return err != nil || bytes.Equal(sum, sumOf(text))
}
