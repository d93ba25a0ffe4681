// Package backoff computes the delays between the attempts of an operation that keeps failing.
package backoff

import (
	"math/rand/v2"
	"time"
)

// Policy describes delays that grow from First to Max.
type Policy struct {
	First, Max time.Duration
	// Factor is the ratio of one delay to the one before; 0 means 2.
	Factor int
	// Jitter is the largest share that is taken off a delay at random, so that processes which failed together do not
	// retry together.
	Jitter float64
}

// Delay returns the time to wait before a retry. The first retry has the number 0.
func (p Policy) Delay(retry int) time.Duration {
	d, factor := min(p.First, p.Max), time.Duration(max(p.Factor, 2))
	for ; retry > 0 && 0 < d && d < p.Max; retry-- {
		if d > p.Max/factor { // the product might overflow
			d = p.Max
		} else {
			d *= factor
		}
	}
	return d - time.Duration(float64(d)*p.Jitter*rand.Float64())
}
