package cli

import (
	"github.com/ringctl/ringctl/client/model"
)

// ParseFailOn returns the rank of the verdict at which a command fails.
func ParseFailOn(s string) (int, error) {
	rank, ok := map[string]int{"warning": model.Warning.Rank(), "critical": model.Critical.Rank(), "never": 100}[s]
	if !ok {
		return 0, UsageError("invalid --fail-on %q: use warning, critical or never", s)
	}
	return rank, nil
}
