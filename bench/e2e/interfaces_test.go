//go:build linux

package main

import (
	"bytes"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/testing/testbin"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// The run itself fails unless each operation has the expected results.
func TestInterfaces(t *testing.T) {
	testsize.OnlyLong(t)
	var out bytes.Buffer
	c := config{tempod: testbin.Path(t, "tempod"), transport: "http", seed: 1, spans: 2000, conns: 1, runs: 1}
	c.interfaces = interfacesConfig{rows: ".", roundTrips: []time.Duration{time.Millisecond}}
	if err := run(t.Context(), c, &out, io.Discard); err != nil {
		t.Fatal(err)
	}
	for _, row := range []string{"tempod restore", "gRPC: metrics", "ringctl traces import", "receiver: Jaeger, Thrift"} {
		if !strings.Contains(out.String(), "| "+row+" |") {
			t.Errorf("got\n%s\nwant the row %q", &out, row)
		}
	}
	if strings.Contains(out.String(), "| 0 |\n") {
		t.Errorf("got\n%s\nwant that each operation uses the link", &out)
	}
}
