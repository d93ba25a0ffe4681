// Package columnar is the contract between storage and the evaluation of queries. A [Source] is a list of [Segment]s,
// each up to 131 k spans with one typed [Column] per attribute. A column is read into a [Vector], for the rows of a
// [Bitmap]. Rows refer to a [Table] of resources and instrumentation scopes.
//
// Blocks and heads implement this package and know nothing of TraceQL; the packages below query evaluate over it and
// know nothing of files. It also contains what both must do alike: [Nester] numbers the spans of a trace, [Meter]
// counts reads, and [Damage] records unreadable rows.
package columnar
