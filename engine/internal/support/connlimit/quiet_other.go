//go:build !linux

package connlimit

import "time"

// sinceData returns 0, so that the oldest connections are closed.
func sinceData(uintptr) time.Duration { return 0 }
