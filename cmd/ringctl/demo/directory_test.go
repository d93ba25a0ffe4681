package demo

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/support/folderlock"
	"github.com/ringctl/ringctl/internal/testing/testbin"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// TestMain also runs the demo that a test kills.
func TestMain(m *testing.M) {
	if tempod := os.Getenv("RINGCTL_TEST_DEMO_TEMPOD"); tempod != "" {
		ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
		defer stop()
		err := Run(ctx, Options{Tempod: tempod, Out: os.Stdout}, func(ctx context.Context, _ *Cluster) error {
			fmt.Println("ready")
			<-ctx.Done()
			return nil
		})
		if err != nil {
			os.Exit(1)
		}
		os.Exit(0)
	}
	defer testbin.Remove()
	m.Run()
}

// TestKilledDemo checks that the processes of a killed demo stop by themselves, and that only then the next demo removes
// its directory.
func TestKilledDemo(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	tempod := testbin.Path(t, "tempod")
	tmp := t.TempDir()
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), "RINGCTL_TEST_DEMO_TEMPOD="+tempod, "TMPDIR="+tmp)
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		cmd.Process.Kill() //nolint:errcheck // already ended
		cmd.Wait()         //nolint:errcheck // killed
	})
	output, ready := "", false
	for lines := bufio.NewScanner(stdout); !ready && lines.Scan(); {
		output += lines.Text() + "\n"
		ready = lines.Text() == "ready"
	}
	if !ready {
		t.Fatalf("the demo is not ready:\n%s", output)
	}
	go io.Copy(io.Discard, stdout) //nolint:errcheck // ends with the demo
	if n, err := removeAbandoned(tmp); n != 0 || err != nil {
		t.Fatalf("removed %d directories of a running demo, %v", n, err)
	}
	cmd.Process.Kill() //nolint:errcheck // seen by Wait
	cmd.Wait()         //nolint:errcheck // killed
	if left := leftovers(t, tmp); len(left) == 0 {
		t.Fatal("the killed demo left no directory, so this test proves nothing")
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for removed := 0; removed == 0; {
		if removed, err = removeAbandoned(tmp); err != nil {
			t.Fatal(err)
		}
		running := leftovers(t, tmp)
		if removed > 0 && len(running) > 0 {
			t.Errorf("removed while %v are running", running)
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			t.Fatalf("not removed: %v", running)
		}
	}
}

// abandonedDir creates what a killed demo leaves.
func abandonedDir(t *testing.T, dir string) string {
	t.Helper()
	if err := os.MkdirAll(filepath.Join(dir, "ingester-a"), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{folderlock.Name, configName, "ingester-a.log"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("x"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestRemoveAbandoned(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("links and owners differ on Windows")
	}
	tmp, elsewhere := t.TempDir(), t.TempDir()
	at := func(name string) string { return filepath.Join(tmp, dirPrefix+name) }
	without := func(dir, name string) {
		if err := os.Remove(filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	abandonedDir(t, at("dead1"))
	abandonedDir(t, at("dead2"))
	lock, err := folderlock.Acquire(abandonedDir(t, at("alive")))
	if err != nil {
		t.Fatal(err)
	}
	defer lock.Close()
	without(abandonedDir(t, at("no-lock")), folderlock.Name)
	without(abandonedDir(t, at("starting")), configName)
	abandonedDir(t, filepath.Join(tmp, "other-name"))
	if err := os.Symlink(abandonedDir(t, filepath.Join(elsewhere, "linked")), at("link")); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(at("file"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(abandonedDir(t, at("shared")), 0o777); err != nil {
		t.Fatal(err)
	}
	if n, err := removeAbandoned(tmp); n != 2 || err != nil {
		t.Errorf("removed %d, %v", n, err)
	}
	var left []string
	entries, err := os.ReadDir(tmp)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		left = append(left, e.Name())
	}
	want := "other-name ringctl-demo-alive ringctl-demo-file ringctl-demo-link ringctl-demo-no-lock ringctl-demo-shared ringctl-demo-starting"
	if got := strings.Join(left, " "); got != want {
		t.Errorf("left\n%s\nwant\n%s", got, want)
	}
	if _, err := os.Stat(filepath.Join(elsewhere, "linked", configName)); err != nil {
		t.Error("followed a link:", err)
	}
}
