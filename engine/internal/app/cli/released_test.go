package cli

import (
	"flag"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/internal/released"
)

func TestReleasedFlags(t *testing.T) {
	var names []string
	new(options).flags(&config.Config{}).VisitAll(func(f *flag.Flag) { names = append(names, "--"+f.Name) })
	for _, target := range config.Targets() {
		names = append(names, "--target="+target)
	}
	released.Check(t, "tempod-flags", names)
}
