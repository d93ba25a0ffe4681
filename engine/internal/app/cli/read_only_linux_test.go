package cli

import (
	"cmp"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"golang.org/x/sys/unix"
)

func TestDefaultsLeaveAReadOnlyDataDirectory(t *testing.T) {
	runtime.LockOSThread() // it obeys permissions also for root, and ends with the test
	caps := unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}
	root, volume := t.TempDir(), t.TempDir()
	if err := errors.Join(unix.Capset(&caps, &new([2]unix.CapUserData)[0]), os.Chmod(root, 0o500)); err != nil {
		t.Fatal(err)
	}
	log, chosen := filepath.Join(volume, "log"), filepath.Join(root, "chosen")
	for _, c := range []struct{ dataDir, generator, want string }{
		{filepath.Join(root, "var/tempo"), "", filepath.Join(log, "generator")},
		{filepath.Join(root, "var/tempo"), chosen, chosen},
		{filepath.Join(volume, "data"), "", filepath.Join(volume, "data/generator")},
	} {
		o, err := parseArgs([]string{"--data.dir", c.dataDir}, func(string) (string, bool) { return "", false }, io.Discard)
		if err != nil {
			t.Fatal(err)
		}
		path := &o.config.Generator.Storage.Path
		o.config.Storage.Trace.WAL.Path, *path = log, cmp.Or(c.generator, *path)
		if avoidReadOnlyDefaults(o, slog.New(slog.DiscardHandler)); *path != c.want {
			t.Errorf("%+v: got %s", c, *path)
		}
	}
}
