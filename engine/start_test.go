package engine_test

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"reflect"
	"regexp"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine"
)

func TestAFailedStartFreesItsDirectory(t *testing.T) {
	dir := t.TempDir()
	start := func(ctx context.Context, more string) (*engine.Process, error) {
		cfg := engine.Default(engine.TargetAll, dir)
		if err := engine.ParseConfig(&cfg, []byte(freePorts+more)); err != nil {
			t.Fatal(err)
		}
		return engine.Start(ctx, cfg, slog.New(slog.DiscardHandler))
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	_, err := start(ctx, "ingester: {lifecycler: {min_ready_duration: 1h}}")
	if !errors.Is(err, context.DeadlineExceeded) {
		t.Fatalf("a start that takes an hour: got %v, want the error of the context", err)
	}
	p, err := start(t.Context(), "")
	if err != nil {
		t.Fatalf("the next start: %v", err)
	}
	if err := errors.Join(p.Stop(), p.Stop()); err != nil {
		t.Errorf("stopping twice: %v", err)
	}
}

// go doc does not show the fields of an alias, so the comment of Config lists them.
func TestConfigDescribesItsFields(t *testing.T) {
	source, err := os.ReadFile("aliases.go")
	if err != nil {
		t.Fatal(err)
	}
	for f := range reflect.TypeFor[engine.Config]().Fields() {
		if f.IsExported() && !regexp.MustCompile(`//\t`+f.Name+` +\S+ +`+f.Tag.Get("yaml")+`\n`).Match(source) {
			t.Errorf("got no line for %s and its key %s in the comment of Config, want one", f.Name, f.Tag.Get("yaml"))
		}
	}
}
