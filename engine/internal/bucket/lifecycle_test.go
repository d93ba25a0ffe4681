package bucket

import (
	"strings"
	"testing"
	"time"
)

func TestHarm(t *testing.T) {
	retention := func(tenantPrefix string) time.Duration {
		if tenantPrefix == "archive" {
			return 0
		}
		return 14 * 24 * time.Hour
	}
	for _, c := range []struct {
		root          string
		rule          LifecycleRule
		marks, blocks bool
	}{
		{"", LifecycleRule{Days: 30}, true, false},
		{"", LifecycleRule{Days: 7}, true, true},
		{"/prod/", LifecycleRule{Days: 7, Prefix: "pro"}, true, true},
		{"prod", LifecycleRule{Days: 7, Prefix: "production/"}, false, false},
		{"prod", LifecycleRule{Days: 7, Prefix: "prod/shop/"}, false, true},
		{"prod", LifecycleRule{Days: 30, Prefix: "prod/shop/"}, false, false},
		{"", LifecycleRule{Days: 3650, Prefix: "archive/"}, false, true},
		{"", LifecycleRule{Days: 1, Prefix: "~marks/shop/"}, true, false},
		{"", LifecycleRule{Days: 1, Prefix: "~index/"}, false, false},
		{"", LifecycleRule{Days: 30, Suffix: ".parquet"}, false, false},
		{"", LifecycleRule{Days: 30, Suffix: ".json"}, true, false},
		{"", LifecycleRule{Days: 1, Suffix: ".log"}, false, false},
	} {
		got := c.rule.Harm(c.root, retention)
		if strings.Contains(got, "pins") != c.marks || strings.Contains(got, "blocks") != c.blocks {
			t.Errorf("%+v below %q: got %q, want pins %t and blocks %t", c.rule, c.root, got, c.marks, c.blocks)
		}
	}
}
