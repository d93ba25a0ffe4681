//go:build linux

package main

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"time"
)

// withFaults runs the same queries on a healthy and on a faulty store, in turns. Without a cache, each
// of them reads from the store. A query that fails or is partial ends the run.
func (v *investigation) withFaults(ctx context.Context, out io.Writer) error {
	kinds := []string{"lookups", "searches", "metrics"}
	times := [2]map[string][]time.Duration{{}, {}}
	random := rand.New(rand.NewPCG(v.c.seed, 0))
	const tinyCache = 1
	err := v.with(ctx, oneProcess, v.onBucket(tinyCache), func(s *server) error {
		for range v.c.faults {
			kind, path := v.randomQuery(random)
			for faulty, of := range times {
				v.store.faulty.Store(faulty == 1)
				r, err := v.run(ctx, s, path)
				if err != nil {
					return err
				}
				of[kind], of["all"] = append(of[kind], r.took), append(of["all"], r.took)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	fmt.Fprint(out, "| queries | median, ms | with faults | 99th percentile, ms | with faults |\n|---|---|---|---|---|\n")
	for _, kind := range append(kinds, "all") {
		if healthy, faulty := times[0][kind], times[1][kind]; len(healthy) > 0 {
			fmt.Fprintf(out, "| %s (%d) | %d | %d | %d | %d |\n", kind, len(healthy),
				percentile(healthy, 50), percentile(faulty, 50), percentile(healthy, 99), percentile(faulty, 99))
		}
	}
	fmt.Fprintln(out)
	return nil
}

func (v *investigation) randomQuery(random *rand.Rand) (kind, path string) {
	filter := fmt.Sprintf("{duration>%dus}", random.IntN(500_000))
	switch n := random.IntN(10); {
	case n < 5:
		return "lookups", "/api/v2/traces/" + v.traces[random.IntN(len(v.traces))]
	case n < 9:
		return "searches", v.search(filter)
	}
	return "metrics", v.metrics(filter + " | rate()")
}

// percentile returns milliseconds.
func percentile(times []time.Duration, p int) int64 {
	slices.Sort(times)
	return times[(len(times)-1)*p/100].Milliseconds()
}
