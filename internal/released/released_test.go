package released

import (
	"os"
	"strings"
	"testing"
)

type failures struct {
	testing.TB
	count int
}

func (f *failures) Errorf(string, ...any) { f.count++ }

func TestListsMayOnlyGrow(t *testing.T) {
	t.Setenv("RINGCTL_FREEZE", "")
	text, err := os.ReadFile("testdata/tempod-flags.txt")
	if err != nil {
		t.Fatal(err)
	}
	grown := append(strings.Fields(string(text)), "new")
	for removed := range 3 {
		got := &failures{TB: t}
		if Check(got, "tempod-flags", grown[removed:]); got.count != removed {
			t.Errorf("got %d failures, want one for each of %d removed names", got.count, removed)
		}
	}
}
