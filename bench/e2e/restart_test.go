//go:build linux

package main

import (
	"io"
	"strings"
	"testing"
	"time"
)

func TestRestartRefusesWhatItCannotRun(t *testing.T) {
	for text, want := range map[string]string{"3": "at least 6", "6:tenants=2": "one tenant", "six": "cannot read"} {
		c := config{restarts: text, growth: growthConfig{phase: time.Second}, busy: busyConfig{rate: 1}}
		if err := measureRestarts(t.Context(), c, io.Discard); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want an error with %q", text, err, want)
		}
	}
}
