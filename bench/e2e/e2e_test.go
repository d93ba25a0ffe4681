//go:build linux

package main

import (
	"bytes"
	"context"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/bench/gen"
	"github.com/ringctl/ringctl/internal/testing/shapes"
	"github.com/ringctl/ringctl/internal/testing/testbin"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

func TestMain(m *testing.M) {
	defer testbin.Remove()
	m.Run()
}

// A small measurement finds every trace and gets correct results.
func TestSmall(t *testing.T) {
	testsize.OnlyLong(t)
	if runtime.GOOS != "linux" {
		t.Skip("CPU time and memory are read from /proc")
	}
	for _, transport := range []string{"grpc", "http"} {
		t.Run(transport, func(t *testing.T) {
			t.Parallel()
			var out, progress bytes.Buffer
			c := config{tempod: testbin.Path(t, "tempod"), spans: 6000, seed: 3, transport: transport, conns: 2,
				runs: 5, recent: true, verify: 50,
				dir: t.TempDir(), age: time.Second, block: 2000, bucket: transport == "grpc", faults: 5}
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
			defer cancel()
			if err := run(ctx, c, &out, &progress); err != nil {
				t.Fatalf("%v\n%s", err, &progress)
			}
			for _, want := range []string{"right after the ack | 50 of 50", "when settled | 50 of 50", "| status_500_all |", "| span.db.statement |", "yardsticks"} {
				if !strings.Contains(out.String(), want) {
					t.Errorf("%q is missing", want)
				}
			}
			if strings.Contains(out.String(), "wrong") {
				t.Error("results are wrong")
			}
			t.Logf("%s%s", &progress, &out)
		})
	}
}

// A small measurement of a shape gets correct results from the bucket.
func TestShapes(t *testing.T) {
	var out, progress bytes.Buffer
	c := config{tempod: testbin.Path(t, "tempod"), spans: 3000, transport: "http", shapes: "events"}
	c.alike = true
	if err := run(t.Context(), c, &out, &progress); err != nil || !strings.Contains(out.String(), "| events | 600 |") {
		t.Fatalf("got %v and\n%s%s\nwant a row for the shape", err, &progress, &out)
	}
}

func TestJudge(t *testing.T) {
	count := shapes.Query{Kind: shapes.Count, Want: 3}
	for body, want := range map[string]string{
		`{"series":[{"samples":[{"value":1},{"value":2}]}]}`:                      "",
		`{"series":[{"samples":[{"value":2}]}]}`:                                  "counts 2 instead of 3",
		`{"series":[{"samples":[{"value":3}]}],"status":"PARTIAL","message":"m"}`: "is partial: m",
	} {
		if got := judge(count, 200, []byte(body), nil); got != want {
			t.Errorf("%s: got %q, want %q", body, got, want)
		}
	}
}

func TestWithinHour(t *testing.T) {
	for minute := range 120 {
		now := time.Date(2026, 1, 2, 3, minute, 7, 0, time.UTC)
		base := withinHour(now)
		end := base.Add(gen.Window)
		if end.After(now) || now.Sub(end) > 13*time.Minute || !base.Truncate(time.Hour).Equal(end.Add(50*time.Second).Truncate(time.Hour)) {
			t.Errorf("at %s: %s to %s", now, base, end)
		}
	}
}
