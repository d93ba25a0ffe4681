// Package testsize lets a test run in two sizes: the quick one of `make test`, and the full one of `make test-long`
// and CI, which set RINGCTL_TEST_LONG.
package testsize

import (
	"os"
	"testing"
)

// Long reports whether tests run in their full size.
func Long() bool { return os.Getenv("RINGCTL_TEST_LONG") != "" }

// Of returns a number of seeds or rounds in the current size: all of them, or a tenth but at least one. A minimum that
// a test expects from its rounds goes through Of too.
func Of[N int | int64 | uint64](full N) N { return Pick((full+9)/10, full) }

// Pick returns the value for the current size.
func Pick[T any](quick, full T) T {
	if Long() {
		return full
	}
	return quick
}

// OnlyLong skips a long scenario in the quick size. Another test of the same kind must stay in the quick size.
func OnlyLong(t testing.TB) {
	t.Helper()
	if !Long() {
		t.Skip("a long scenario; run make test-long, or set RINGCTL_TEST_LONG=1")
	}
}

// NotShort skips a test under -short, with which CI runs the race detector. It is for tests that are slow only for the
// amount of their data, which the detector slows down tenfold. Smaller tests must run the same goroutines.
func NotShort(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("too much data for the race detector")
	}
}
