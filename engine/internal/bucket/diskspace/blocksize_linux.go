package diskspace

import (
	"cmp"

	"golang.org/x/sys/unix"
)

// blockSize returns the unit of the counts. Bsize is only the best size for a write, and far larger on virtiofs.
func blockSize(s *unix.Statfs_t) int64 {
	return int64(cmp.Or(s.Frsize, s.Bsize)) //nolint:unconvert // the type differs between processors
}
