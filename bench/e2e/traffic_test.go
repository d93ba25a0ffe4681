//go:build linux

package main

import (
	"bytes"
	"io"
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/testing/testbin"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// The run itself fails unless the last counts are exact and the metric agrees with the kernel.
func TestTraffic(t *testing.T) {
	testsize.OnlyLong(t)
	var out bytes.Buffer
	c := config{tempod: testbin.Path(t, "tempod"), transport: "http", seed: 1, traffic: "3:generators=1"}
	c.growth.phase, c.busy.rate, c.busy.together = 3*time.Second, 2000, true
	if err := run(t.Context(), c, &out, io.Discard); err != nil {
		t.Fatalf("%v\n%s", err, &out)
	}
	rows := regexp.MustCompile(`\| (?:none|zstd) \| (\d+) \|`).FindAllStringSubmatch(out.String(), -1)
	if len(rows) != 2 {
		t.Fatalf("got\n%s\nwant a row without compression and a row with it", &out)
	}
	plain, _ := strconv.Atoi(rows[0][1])
	compressed, _ := strconv.Atoi(rows[1][1])
	if compressed == 0 || compressed > plain/4 {
		t.Errorf("got %d bytes a span with compression, want at most a quarter of the %d without it", compressed, plain)
	}
}
