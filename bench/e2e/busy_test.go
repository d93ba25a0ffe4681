//go:build linux

package main

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/testing/testbin"
)

// A short busy load on one process and on three refreshes every panel, and ends with an exact count.
func TestBusy(t *testing.T) {
	t.Parallel()
	var out, progress bytes.Buffer
	c := config{tempod: testbin.Path(t, "tempod"), transport: "grpc", conns: 1}
	c.busy = busyConfig{
		layouts: "one,three", rate: 1000, qps: 6, duration: 2 * time.Second, interval: time.Second, together: true,
	}
	if err := run(t.Context(), c, &out, &progress); err != nil {
		t.Fatalf("%v\n%s", err, &progress)
	}
	for _, want := range []string{"| 0 of 12 | 0 of 12 |", "exact | true | true |", "three: 2s:", "all-2 is"} {
		if got := progress.String() + out.String(); !strings.Contains(got, want) {
			t.Errorf("%q is missing in\n%s", want, got)
		}
	}
}

func TestComplete(t *testing.T) {
	for _, c := range []struct {
		status int
		body   string
		want   bool
	}{{200, `{"series":[]}`, true}, {200, `{"status":"PARTIAL"}`, false}, {200, `{"ser`, false}, {503, `{}`, false}} {
		if err := complete(c.status, []byte(c.body), nil); (err == nil) != c.want {
			t.Errorf("%d %s: got %v, want complete: %t", c.status, c.body, err, c.want)
		}
	}
}
