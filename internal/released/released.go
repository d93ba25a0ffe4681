// Package released lets tests check that the names of earlier releases still exist: flags, commands,
// configuration keys, chart values, routes and metrics.
//
// The lists in testdata may only grow. A new name needs no entry; `make freeze` adds all current
// names when a release is prepared.
package released

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/reference"
)

// Freezing reports whether Check adds the current names to its list.
func Freezing() bool { return os.Getenv("RINGCTL_FREEZE") != "" }

// Check fails the test for each name of a list that is not among the current names. The implied names exist too, but
// follow from others, so they are not added to the list.
func Check(t testing.TB, list string, current []string, implied ...string) {
	t.Helper()
	path := reference.Path(t, "internal/released/testdata/"+list+".txt")
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	names := strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' || r == '\r' })
	for _, name := range names {
		if !slices.Contains(current, name) && !slices.Contains(implied, name) {
			t.Errorf("%s: %q was released and is gone; keep it as an alias", list, name)
		}
	}
	if !Freezing() {
		return
	}
	names = append(names, current...)
	slices.Sort(names)
	if err := os.WriteFile(path, []byte(strings.Join(slices.Compact(names), "\n")+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
}
