package humanize

import (
	"math"
	"testing"
	"time"
)

func TestPercentagesAreNeverRoundedToNothingOrEverything(t *testing.T) {
	for p, want := range map[float64][4]string{
		0:            {"0.0%", "0%", "0%", "0%"},
		0.003:        {"<0.1%", "<0.1%", "<0.1%", "<0.1%"},
		0.4:          {"0.4%", "0.4%", "0.4%", "0.4%"},
		10:           {"10.0%", "10.0%", "10%", "10%"},
		33.33:        {"33.3%", "33.3%", "33.3%", "33%"},
		99.6:         {"99.6%", "99.6%", "99.6%", "99.6%"},
		99.97:        {">99.9%", ">99.9%", ">99.9%", ">99.9%"},
		100.00000002: {"100.0%", "100%", "100%", "100%"},
	} {
		if got := [4]string{DecimalPercent(p), Percent(p), ShortPercent(p), WholePercent(p)}; got != want {
			t.Errorf("%v: got %q, want %q", p, got, want)
		}
	}
}

func TestAges(t *testing.T) {
	for d, want := range map[time.Duration][2]string{
		0:                 {"0s", "0s"},
		-62 * time.Second: {"-1m2s", "-1m02s"},
		25 * time.Hour:    {"25h0m", "1d01h"},
		2400 * time.Hour:  {"100d0h", "100d"},
	} {
		if got := [2]string{Age(d), SteadyAge(d)}; got != want {
			t.Errorf("%v: got %q, want %q", d, got, want)
		}
	}
}

func TestBytes(t *testing.T) {
	for n, want := range map[int64]string{0: "0 B", 999: "999 B", 5131: "5.1 kB", 9960: "10 kB", 296731: "297 kB",
		999_600: "1.0 MB", math.MaxInt64: "9.2 EB"} {
		if got := Bytes(n); got != want {
			t.Errorf("%d: got %q, want %q", n, got, want)
		}
	}
}
