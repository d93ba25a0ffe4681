package recent

import (
	"time"
)

// isOutdated reports whether spans that arrived at a time, in Unix ns, are outdated if they are uploaded at another.
// They have then stayed here for much longer than usual, because the process or the bucket was down. Their block must
// show their real age, so that queries compare it with the old blocks that have the other copies.
func (s *Store) isOutdated(arrival int64, upload time.Time) bool {
	return s.cfg.Upload != nil && upload.Sub(time.Unix(0, arrival)) > s.cfg.MaxAge+max(s.cfg.KeepLocal/2, time.Minute)
}
