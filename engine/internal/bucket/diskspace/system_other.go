//go:build !linux && !darwin && !freebsd && !windows

package diskspace

import (
	"os"
	"time"
)

// measure reports no size on these systems, so only failed writes show that a disk is full.
func measure(string) (size, free Amount) { return size, free }

func device(dir string) string { return dir }

func touch(dir string) error { return os.Chtimes(dir, time.Time{}, time.Now()) }

func isFullHere(error) bool { return false }
