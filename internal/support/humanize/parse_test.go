package humanize

import (
	"math/rand/v2"
	"testing"
	"time"
)

func TestParseDuration(t *testing.T) {
	const day = 24 * time.Hour
	for text, want := range map[string]time.Duration{
		"0": 0, "90s": 90 * time.Second, "7d": 7 * day, "1.5d": 36 * time.Hour, "2w": 14 * day,
		"1w2d3h4m": 9*day + 3*time.Hour + 4*time.Minute, "-1d12h": -36 * time.Hour,
		"1y": 365 * day, "1y1w1d": 373 * day, "1.5h": 90 * time.Minute, "250us": 250 * time.Microsecond,
	} {
		if got, err := ParseDuration(text); got != want || err != nil {
			t.Errorf("%q: got %v, %v, want %v", text, got, err, want)
		}
	}
	for _, text := range []string{"", "7", "d", "1..2d", "7days", "99999999w", "1d-2h", "293y"} {
		if got, err := ParseDuration(text); err == nil {
			t.Errorf("%q: got %v, want an error", text, got)
		}
	}
}

func TestParseTime(t *testing.T) {
	now := time.Date(2026, 1, 2, 9, 0, 0, 0, time.FixedZone("", 2*60*60))
	for text, want := range map[string]string{
		"now": "2026-01-02T07:00:00Z", "2d": "2025-12-31T07:00:00Z", "3m10s ago": "2026-01-02T06:56:50Z",
		"now-1w": "2025-12-26T07:00:00Z", "2026-01-01": "2025-12-31T22:00:00Z", "08:30": "2026-01-02T06:30:00Z",
		"23:30:01": "2026-01-01T21:30:01Z", "12-31 23:00:00": "2025-12-31T21:00:00Z",
		"2026-01-01 10:00:00 UTC": "2026-01-01T10:00:00Z", "2026-01-01 10:00:00 +0100": "2026-01-01T09:00:00Z",
		"1767225600": "2026-01-01T00:00:00Z", "1767225600500": "2026-01-01T00:00:00.5Z",
	} {
		if got, err := ParseTime(text, now); err != nil || got.UTC().Format(time.RFC3339Nano) != want {
			t.Errorf("%q: got %v, %v, want %s", text, got.UTC(), err, want)
		}
	}
	for _, text := range []string{"", "7", "2026", "25:00", "2026-02-30", "soon"} {
		if got, err := ParseTime(text, now); err == nil {
			t.Errorf("%q: got %v, want an error", text, got)
		}
	}
}

func TestPrintedTimesAreAccepted(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		now := time.Unix(1.7e9+random.Int64N(1e8), 0).In(time.FixedZone("", (random.IntN(25)-12)*60*60))
		want := now.Add(-time.Duration(random.IntN(24*60*60)) * time.Second)
		for _, text := range []string{want.Format(time.RFC3339), want.UTC().Format("2006-01-02 15:04:05Z"),
			want.Format(time.DateTime), want.Format("01-02 15:04:05"), want.Format(time.TimeOnly),
			Duration(now.Sub(want)) + " ago"} {
			if got, err := ParseTime(text, now); err != nil || !got.Equal(want) {
				t.Fatalf("%q at %v: got %v, %v, want %v", text, now, got, err, want)
			}
		}
	}
}
