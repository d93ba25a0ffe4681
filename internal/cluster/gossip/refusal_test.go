package gossip

import (
	"strings"
	"testing"
	"testing/synctest"
)

func TestJoinRefusal(t *testing.T) {
	for name, c := range map[string]struct {
		storage, label, seeds string
		refused               bool
	}{
		"the same bucket":                {"X", "", "1 2", false},
		"another bucket":                 {"Y", "", "1 2", true},
		"another bucket and a dead seed": {"Y", "", "1 2 3", true},
		"another label":                  {"X", "other", "1 2", true},
		"a directory of its own":         {"y", "", "1", true},
		"the first node":                 {"Y", "", "2 3", false},
	} {
		synctest.Test(t, func(t *testing.T) {
			nw := simLAN(t)
			start(t, identityConfig("a", "10.0.0.1", "X", nil), host{nw, "10.0.0.1"})
			cfg := identityConfig("b", "10.0.0.2", c.storage, strings.Fields(c.seeds))
			cfg.ClusterLabel += c.label
			if err := start(t, cfg, host{nw, "10.0.0.2"}).JoinRefusal(t.Context()); (err != nil) != c.refused {
				t.Errorf("%s: got %v, want a refusal: %t", name, err, c.refused)
			}
		})
	}
}
