package humanize

import (
	"strings"
	"testing"
)

func TestNearest(t *testing.T) {
	names := []string{"enabled", "ingester-1", "ingester-2", "ingester-3", "ingester-4", "rootName", "enabled"}
	for word, want := range map[string]string{
		"enabeld":   "enabled",
		"ROOTNAME":  "rootName",
		"root":      "rootName",
		"ingster-4": "ingester-4 ingester-1 ingester-2",
		"querier":   "",
		"":          "",
	} {
		if got := strings.Join(Nearest(word, names), " "); got != want {
			t.Errorf("%q: got %q, want %q", word, got, want)
		}
	}
}
