package config

import (
	"testing"

	"github.com/ringctl/ringctl/internal/testing/textforms"
)

func TestFileFromWindows(t *testing.T) {
	t.Setenv("LEVEL", "warn")
	textforms.Each(t, func(t *testing.T, write func(string) string) {
		c := Default(TargetAll, "data")
		err := ReadFile(&c, write("server:\n  log_level: ${LEVEL}\n  log_format: ${NO_FORMAT:-json}\n"), true)
		if err != nil || c.Server.LogLevel != "warn" || c.Server.LogFormat != "json" {
			t.Errorf("got %q, %q and %v, want warn and json", c.Server.LogLevel, c.Server.LogFormat, err)
		}
	})
}
