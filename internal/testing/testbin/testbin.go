// Package testbin gives tests the programs ringctl and tempod.
//
// `make test` builds them once and names their folder in RINGCTL_TEST_BIN. Without that, each package links its own,
// and calls [Remove] from its TestMain.
package testbin

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
)

// built is the folder that this process has created, if any.
var built string

var folder = sync.OnceValues(func() (_ string, err error) {
	if dir := os.Getenv("RINGCTL_TEST_BIN"); dir != "" {
		return dir, nil
	}
	if built, err = os.MkdirTemp(tempDir, "ringctl-test-"); err != nil {
		return "", err
	}
	const cmd = "github.com/ringctl/ringctl/cmd/"
	build := exec.Command("go", "build", "-ldflags=-w", "-o", built, cmd+"ringctl", cmd+"tempod")
	if out, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("go build: %w\n%s", err, out)
	}
	return built, nil
})

// tempDir is read at the start, because a test may set TMPDIR to a folder that ends with it.
var tempDir = os.TempDir()

// Path returns the path of a program. With -short it skips the test.
func Path(t testing.TB, name string) string {
	t.Helper()
	if testing.Short() {
		t.Skip("starts processes; not with -short")
	}
	return EvenIfShort(t, name)
}

// EvenIfShort is [Path] for tests in which the race detector should watch a client of the program.
func EvenIfShort(t testing.TB, name string) string {
	t.Helper()
	dir, err := folder()
	if err != nil {
		t.Fatal(err)
	}
	if runtime.GOOS == "windows" {
		name += ".exe"
	}
	path := filepath.Join(dir, name)
	if _, err := os.Stat(path); err != nil { // this also makes go test repeat the test after the program has changed
		t.Fatalf("%v; run make build", err)
	}
	return path
}

// Verify lets tempod check a configuration file, and returns all settings as tempod reads them. The flags come first.
func Verify(t testing.TB, config string, flags ...string) (string, error) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "tempod.yaml")
	if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	args := slices.Concat(flags, []string{"--config.verify", "--config.file=" + file})
	cmd := exec.CommandContext(t.Context(), Path(t, "tempod"), args...)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	settings, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%w: %s", err, &stderr)
	}
	return string(settings), nil
}

// Remove deletes the programs if this process has built them.
func Remove() {
	if built != "" {
		_ = os.RemoveAll(built) // it is in the directory for temporary files
	}
}
