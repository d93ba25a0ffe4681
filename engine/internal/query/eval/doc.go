// Package eval evaluates TraceQL filters and pipelines on one segment of spans.
//
// [NewPipeline] compiles a pipeline, and a [Scan] reads the columns that it needs. A filter becomes a bitmap of rows: a
// comparison with a dictionary-coded column is evaluated once per dictionary entry, and if no entry matches, no data page
// is read (comparison.go). Relations between spans use the nested-set numbers of [columnar.Nester] (spanset_op.go).
// Expressions without a faster way are evaluated row by row (getter.go), with the same rules: a missing attribute is nil,
// and comparisons with nil or between different types are false (value.go).
package eval
