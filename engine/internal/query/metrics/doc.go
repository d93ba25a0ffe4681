// Package metrics computes time series from spans: TraceQL metrics queries.
//
// [Prepare] compiles a [Request]. The [Plan] divides the sources into units and runs each of them. Their partial results
// are merged ([Result.Merge]), and [Plan.Series] computes averages, quantiles and arithmetic from the merged result. No
// span is decoded: the evaluation reads only the columns that it counts or groups by.
package metrics
