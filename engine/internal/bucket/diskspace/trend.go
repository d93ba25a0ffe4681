package diskspace

import (
	"slices"
	"time"
)

const (
	// trendWindow is the time over which the usual rate is averaged.
	trendWindow = 6 * time.Hour
	// Logs and merges take space and give it back within trendPeak. So that rate compares the most space that was left
	// in two such periods, which lie at least two of them apart.
	trendPeak = 10 * time.Minute
	// A flood takes the share floodShare of the disk within floodWindow. Its rate counts at once.
	floodShare  = 0.1
	floodWindow = time.Hour
	// trendHorizon bounds a forecast.
	trendHorizon = 365 * 24 * time.Hour
)

// trend follows the share of a disk that is left.
type trend struct{ samples []sample }

type sample struct {
	at   time.Time
	left float64
}

// add records a measurement. When much space has been freed, the earlier ones would hide that it is filling again.
func (t *trend) add(at time.Time, left float64) {
	for i, s := range slices.Backward(t.samples) {
		if at.Sub(s.at) > trendWindow || left-s.left > floodShare {
			t.samples = t.samples[i+1:]
			break
		}
	}
	t.samples = append(t.samples, sample{at, left})
}

// timeLeft returns when nothing will be left. It returns false if the disk does not fill, or if it is too early.
func (t *trend) timeLeft() (time.Duration, bool) {
	if len(t.samples) == 0 {
		return 0, false
	}
	first, last := t.samples[0], t.samples[len(t.samples)-1]
	var early, late, usual, flood float64 // the latter two are shares per second
	for _, s := range t.samples {
		age := last.at.Sub(s.at)
		if s.at.Sub(first.at) <= trendPeak {
			early = max(early, s.left)
		}
		if age <= trendPeak {
			late = max(late, s.left)
		}
		if age <= floodWindow && s.left-last.left >= floodShare {
			flood = (s.left - last.left) / age.Seconds()
		}
	}
	if apart := last.at.Sub(first.at) - trendPeak; apart >= 2*trendPeak {
		usual = (early - late) / apart.Seconds()
	}
	rate := max(usual, flood)
	if seconds := last.left / rate; rate > 0 && seconds < trendHorizon.Seconds() {
		return time.Duration(max(seconds, 1) * float64(time.Second)), true
	}
	return 0, false
}
