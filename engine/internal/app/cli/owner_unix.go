//go:build unix

package cli

import (
	"os"
	"syscall"
)

func isOfAnotherUser(info os.FileInfo) bool {
	stat, ok := info.Sys().(*syscall.Stat_t)
	return ok && stat.Uid != 0 && int(stat.Uid) != os.Geteuid() // root reads everything, and owns mounted volumes
}
