package recent

import "time"

// EndWaits does nothing.
//
// Deprecated: Every head is cut at Config.MaxAge, so there are no waits to end.
func (s *Store) EndWaits(time.Time) {}
