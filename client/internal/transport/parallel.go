package transport

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/client/model"
)

// Parallel bounds how many processes are read at once, because a node encodes its whole state for each reader.
const Parallel = 16

// Failures maps the name or address of a process to the reason why it could not be read.
type Failures map[string]error

// Error returns the number of processes and the first reason.
func (f Failures) Error() string {
	first := f.Names()[0]
	return fmt.Sprintf("cannot read %s: %s: %v", model.Plural(len(f), "node"), first, f[first])
}

// Names returns the processes, sorted.
func (f Failures) Names() []string { return slices.Sorted(maps.Keys(f)) }

// Map calls f for several items at once, and returns the results in the order of the items.
func Map[T, R any](items []T, f func(T) R) []R {
	results := make([]R, len(items))
	var g errgroup.Group
	g.SetLimit(Parallel)
	for i, item := range items {
		g.Go(func() error {
			results[i] = f(item)
			return nil
		})
	}
	_ = g.Wait() // no call returns an error
	return results
}

// Each calls query for several addresses or base URLs at once. It returns the results of the calls that succeeded.
func Each[R any](addrs []string, query func(addr string) (R, error)) ([]R, Failures) {
	type outcome struct {
		result R
		err    error
	}
	outcomes := Map(addrs, func(addr string) outcome {
		result, err := query(strings.TrimSuffix(addr, "/"))
		return outcome{result, err}
	})
	var results []R
	failed := Failures{}
	for i, o := range outcomes {
		if o.err != nil {
			failed[addrs[i]] = o.err
			continue
		}
		results = append(results, o.result)
	}
	return results, failed
}
