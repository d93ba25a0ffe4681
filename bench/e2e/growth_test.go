//go:build linux

package main

import (
	"bytes"
	"io"
	"regexp"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/testing/testbin"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// The run itself fails unless every query is complete and the last count is exact.
func TestGrowth(t *testing.T) {
	testsize.OnlyLong(t)
	var out bytes.Buffer
	c := config{tempod: testbin.Path(t, "tempod"), transport: "http"}
	c.growth = growthConfig{clusters: "6:tenants=2", phase: 3 * time.Second}
	if err := run(t.Context(), c, &out, io.Discard); err != nil {
		t.Fatal(err)
	}
	if want := regexp.MustCompile(`\| 6:tenants=2 \|( \d+ \|){11}\n$`); !want.Match(out.Bytes()) {
		t.Errorf("got\n%s\nwant a row like %s", &out, want)
	}
}

func TestGrowthRefusesWhatItCannotRun(t *testing.T) {
	for _, text := range []string{"", "0", "7", "six", "6:zones", "6:queriers=0", "6:tempo2:partitions"} {
		if got, err := parseGrowthCluster(text); err == nil {
			t.Errorf("%q: got %+v, want an error", text, got)
		}
	}
}
