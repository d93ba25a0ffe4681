package humanize

import (
	"math"
	"testing"
)

func TestNumber(t *testing.T) {
	for v, want := range map[float64]string{
		0: "0", 0.25: "0.25", 12.34: "12.3", 999.4: "999", 999.5: "1k", 4560: "4.56k", -4560: "-4.56k", 1e7: "10M",
		1e21: "1e+21", math.Inf(1): "+Inf",
	} {
		if got := Number(v); got != want {
			t.Errorf("Number(%v): got %q, want %q", v, got, want)
		}
	}
}

func TestRate(t *testing.T) {
	for v, want := range map[float64]string{0: "0/s", 0.002: "7.2/h", 0.01: "0.01/s", 12345: "12.3k/s"} {
		if got := Rate(v); got != want {
			t.Errorf("Rate(%v): got %q, want %q", v, got, want)
		}
	}
}

func TestInteger(t *testing.T) {
	for n, want := range map[int]string{0: "0", 999: "999", 1000: "1,000", 1234567: "1,234,567", -123456: "-123,456"} {
		if got := Integer(n); got != want {
			t.Errorf("Integer(%d): got %q, want %q", n, got, want)
		}
	}
}
