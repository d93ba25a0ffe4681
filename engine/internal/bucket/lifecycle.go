package bucket

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// LifecycleRule removes the current version of objects some days after they were written, or makes it unreadable.
type LifecycleRule struct {
	Name string
	Days int
	// Prefix and Suffix select the objects by their keys in the store.
	Prefix, Suffix string
}

// Harm returns what a rule takes from a tempod whose objects lie below root; "" if nothing. retention returns the
// longest retention of the tenants whose names start with a text, 0 for no limit.
func (r LifecycleRule) Harm(root string, retention func(tenantPrefix string) time.Duration) string {
	if root = strings.Trim(root, "/"); root != "" {
		root += "/"
	}
	if !overlap(r.Prefix, root) {
		return ""
	}
	prefix := r.Prefix[min(len(root), len(r.Prefix)):]
	var harms []string
	takesMarks := r.Suffix == "" && overlap(prefix, "~marks/")
	if takesMarks || (r.matchesAny("overrides.json") && overlap(prefix, "overrides/")) {
		harms = append(harms, "pins, deletions or the limits that tenants have set")
	}
	isOfTenants := !strings.HasPrefix(prefix, "~") && !strings.HasPrefix(prefix, "overrides/")
	if isOfTenants && r.matchesAny("data.parquet", "resources.parquet", "meta.json") {
		tenantPrefix, _, _ := strings.Cut(prefix, "/")
		if keep := retention(tenantPrefix); keep == 0 || time.Duration(r.Days)*24*time.Hour < keep {
			harms = append(harms, "blocks within their retention")
		}
	}
	if len(harms) == 0 {
		return ""
	}
	return fmt.Sprintf("after %d days the rule deletes or archives %s", r.Days, strings.Join(harms, ", and "))
}

func (r LifecycleRule) matchesAny(files ...string) bool {
	return slices.ContainsFunc(files, func(file string) bool { return strings.HasSuffix("/"+file, r.Suffix) })
}

// overlap reports whether some key has both prefixes.
func overlap(a, b string) bool { return strings.HasPrefix(a, b) || strings.HasPrefix(b, a) }
