package humanize

import (
	"testing"
	"time"
)

func TestFormats(t *testing.T) {
	for _, c := range []struct{ got, want string }{
		{List([]string{"a", "b"}, 2), "a, b"},
		{List([]string{"a", "b", "c"}, 2), "a, b and 1 more"},
		{Counts(map[string]int{"b": 1, "a": 1, "c": 2}), "2 c, 1 a, 1 b"},
		{Count(0, "node"), "0 nodes"},
		{Count(1, "node"), "1 node"},
		{Duration(0), "0s"},
		{Duration(10 * time.Minute), "10m"},
		{Duration(time.Hour), "1h"},
		{Duration(time.Hour + 10*time.Second), "1h0m10s"},
	} {
		if c.got != c.want {
			t.Errorf("got %q, want %q", c.got, c.want)
		}
	}
}

func TestEditDistance(t *testing.T) {
	if d := EditDistance("kitten", "sitting", 3); d != 3 {
		t.Errorf("got %d, want 3", d)
	}
	if d := EditDistance("a", "abcdef", 2); d <= 2 {
		t.Errorf("got %d, want more than the limit", d)
	}
}
