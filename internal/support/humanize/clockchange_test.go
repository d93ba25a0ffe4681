package humanize

import (
	"strings"
	"testing"
	"time"
	_ "time/tzdata"
)

func TestTimesAtAChangeOfTheClocks(t *testing.T) {
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	firstHalfPastTwo := time.Date(2026, 10, 25, 0, 30, 0, 0, time.UTC).In(berlin)
	for _, c := range []struct {
		text  string
		later time.Duration
		want  string
	}{
		{"2026-10-25 02:15", 0, "use 2026-10-25T02:15:00+02:00 or 2026-10-25T02:15:00+01:00"},
		{"2026-10-25 02:15+01:00", 0, "2026-10-25T01:15:00Z"},
		{"2026-10-25 03:00", 0, "2026-10-25T02:00:00Z"},
		{"02:15", 0, "2026-10-25T00:15:00Z"},
		{"02:15", time.Hour, "occurs twice"},
		{"2026-03-29 02:15", 0, "does not exist"},
	} {
		at, err := ParseTime(c.text, firstHalfPastTwo.Add(c.later))
		got := at.UTC().Format(time.RFC3339)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", c.text, got, c.want)
		}
	}
}
