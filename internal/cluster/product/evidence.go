package product

import (
	"regexp"
	"time"
)

// Evidence describes how a product shows that the recent data of an instance has reached the bucket, together with its
// index. A sign that is not listed here proves nothing: Loki, Mimir and Cortex exit with 0 after a failed upload.
type Evidence struct {
	// ExitCode is true if a process that uploads at its shutdown exits with 0 only after a complete upload.
	ExitCode bool
	// Idle are gauges that are all zero when an instance without writes has nothing left to upload. Flush is the request
	// with which a user makes it upload the rest.
	Idle  []Series
	Flush string

	// The other fields describe a process that still runs after the request [Exit].Shutdown. Its upload is complete
	// when the shutdown has finished, and it has then reached all Goals in their order.
	Goals []Goal
	// Shown is a series that a process has if it exports the counters of the goals. If the process has several stores,
	// the label Per tells them apart, and each store has to reach each goal.
	Shown Series
	Per   string
	// Failures is set for a product that tries only once, during the shutdown. The first goal then counts from before
	// the request, and none of these counters may rise.
	Failures []Series
	// The goals are reached at most Lag after the next multiple of Period on the clock.
	Period, Lag time.Duration

	// Source cites the files of the product.
	Source string
}

// Goal is a value that a counter has to reach.
type Goal struct {
	// Counter has to exceed by More the value that From had when the previous goal was reached. The gauge MoreOf adds to
	// More.
	Counter, From, MoreOf Series
	More                  float64
	// Waits describes the time until then.
	Waits string
}

// Selects reports whether the labels of a series of the metric match.
func (s Series) Selects(labels map[string]string) bool {
	for label, pattern := range s.Labels {
		if !regexp.MustCompile("^(?:" + pattern + ")$").MatchString(labels[label]) {
			return false
		}
	}
	return true
}

// UploadEnds estimates when an upload is complete whose shutdown has finished at a given time.
func (e *Evidence) UploadEnds(finished time.Time) time.Time {
	if e.Period == 0 {
		return finished
	}
	return finished.Truncate(e.Period).Add(e.Period + e.Lag)
}
