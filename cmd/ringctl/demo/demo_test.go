package demo

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/testbin"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// leftovers returns the directories of demos in tmp, and the processes that use them.
func leftovers(t *testing.T, tmp string) []string {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(tmp, dirPrefix+"*"))
	if err != nil {
		t.Fatal(err)
	}
	processes, err := filepath.Glob("/proc/[0-9]*/cmdline")
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range processes {
		if args, err := os.ReadFile(p); err == nil && strings.Contains(string(args), tmp) {
			found = append(found, p)
		}
	}
	return found
}

func TestScript(t *testing.T) {
	tempod := testbin.Path(t, "tempod")
	tmp := t.TempDir()
	t.Setenv("TMPDIR", tmp)
	var out strings.Builder
	if err := RunScript(t.Context(), Options{Tempod: tempod, Out: &out, Seed: 1}); err != nil {
		t.Fatalf("%v\n%s", err, out.String())
	}
	for _, want := range []string{"✓ status: 19 nodes", "ingester 9/9 healthy", "✓ write and read a trace, replicated path", "✓ write and read a trace, partitions path",
		"✓ kill ingester-b-1", "✓ write and read a trace without it", "✓ forget ingester-b-1", "✓ deactivate partition 1", "✓ read all acknowledged traces"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("missing %q in\n%s", want, out.String())
		}
	}
	if left := leftovers(t, tmp); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}

func TestKafkaScript(t *testing.T) {
	testsize.OnlyLong(t)
	tempod := testbin.Path(t, "tempod")
	tmp := t.TempDir()
	t.Setenv("TMPDIR", tmp)
	var out strings.Builder
	if err := RunScript(t.Context(), Options{Tempod: tempod, Out: &out, Seed: 1, WritePath: "kafka"}); err != nil {
		t.Fatalf("%v\n%s", err, out.String())
	}
	for _, want := range []string{"✓ status: 21 nodes", "; block-builder ", "✓ write and read a trace, kafka path", "✓ read all acknowledged traces"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("missing %q in\n%s", want, out.String())
		}
	}
	if left := leftovers(t, tmp); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}

func TestInterrupt(t *testing.T) {
	testsize.OnlyLong(t)
	tempod := testbin.Path(t, "tempod")
	tmp := t.TempDir()
	t.Setenv("TMPDIR", tmp)
	ctx, interrupt := context.WithCancel(t.Context())
	var out strings.Builder
	err := Run(ctx, Options{Tempod: tempod, Out: &out}, func(ctx context.Context, _ *Cluster) error {
		interrupt()
		<-ctx.Done()
		return ctx.Err()
	})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("err = %v\n%s", err, out.String())
	}
	if left := leftovers(t, tmp); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}

func TestTempodNotFound(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	err := Run(t.Context(), Options{Out: &strings.Builder{}}, nil)
	if err == nil || !strings.Contains(err.Error(), "make build") {
		t.Errorf("err = %v", err)
	}
}
