package journal

import (
	"os"
	"path/filepath"
	"time"
)

// The modification time of an empty file says until when this process has watched the cluster. After a crash, a gap in
// the journal starts there. The time stays on the disk, so that an idle cluster writes nothing to the bucket. Errors
// are ignored, because a gap then only starts earlier, at the last event.
const watchedFile = "watched"

func (s *Store) noteWatched() {
	path := filepath.Join(s.dir, watchedFile)
	now := time.Now()
	if os.Chtimes(path, now, now) != nil {
		_ = os.WriteFile(path, nil, 0o600)
	}
}

// lastWatched returns the zero time if this disk has never recorded.
func (s *Store) lastWatched() time.Time {
	info, err := os.Stat(filepath.Join(s.dir, watchedFile))
	if err != nil {
		return time.Time{}
	}
	return info.ModTime()
}
