// Package search finds traces with TraceQL.
//
// [Prepare] compiles a [Request]. The [Plan] divides the sources into units, runs each of them and merges their results,
// newest traces first. [Run] does all of this on the calling goroutine, package executor on several.
package search
