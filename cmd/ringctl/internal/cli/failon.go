package command

import (
	"github.com/ringctl/ringctl/client/model"
)

// parseFailOn returns the rank of the verdict at which a command fails.
func parseFailOn(s string) (int, error) {
	rank, ok := map[string]int{"warning": model.Warning.Rank(), "critical": model.Critical.Rank(), "never": 100}[s]
	if !ok {
		return 0, usageError("invalid --fail-on %q: use warning, critical or never", s)
	}
	return rank, nil
}
