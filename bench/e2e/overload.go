//go:build linux

package main

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	overloadFor = time.Minute
	// overloadSenders is the number of exports that may be in progress. The senders drop further exports, as collectors
	// with full queues do.
	overloadSenders = 512
)

var errDropped = errors.New("all senders are busy")

// prepareOverload generates the additional exports, because the machine could not do that during the overload.
func (r *restartRun) prepareOverload() (exports []countedExport, err error) {
	c := r.c
	c.seed, c.busy.rate = c.seed+1, c.overload-c.busy.rate
	return generateUsual(c, c.busy.rate*int(overloadFor.Seconds()))
}

// overload spreads additional exports over a minute, and multiplies the queries as much as the spans. These exports do
// not wait for each other, and are not repeated. The requests in progress at the end go on within a group.
func (r *restartRun) overload(ctx context.Context, requests *errgroup.Group, exports []countedExport) error {
	began, distributor := time.Now(), r.server.running("distributor")[0]
	minute, cancel := context.WithTimeout(ctx, overloadFor)
	defer cancel()
	for range r.c.overload/r.c.busy.rate - 1 {
		for _, path := range r.paths() {
			requests.Go(func() error {
				eachSecond(minute, func() { requests.Go(func() error { return r.ask(ctx, path) }) })
				return nil
			})
		}
	}
	senders := make(chan struct{}, overloadSenders)
	for n, e := range exports {
		if err := waitUntil(ctx, began.Add(overloadFor*time.Duration(n)/time.Duration(len(exports)))); err != nil {
			return err
		}
		select {
		case senders <- struct{}{}:
		default:
			r.noteExport(errDropped, 0)
			continue
		}
		r.sent.Add(int64(e.spans))
		requests.Go(func() error {
			defer func() { <-senders }()
			if r.export(ctx, distributor, e.body) == nil {
				r.acked.Add(int64(e.spans))
			}
			return nil
		})
	}
	return nil
}
