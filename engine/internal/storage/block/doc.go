// Package block stores spans in immutable, sorted, columnar blocks.
//
// A block is a folder <tenant>/<block id>/ with three objects:
//
//	data.parquet       one row per span, one typed column per attribute, sorted by trace
//	resources.parquet  the distinct resources and scopes, joined by resource_id and scope_id
//	meta.json          summary: times, counts, sizes, row groups, attribute keys
//
// meta.json is written last, so a folder without it is not a block. The columns
// are described in docs/formats/block.md.
//
// # A tour
//
// [Columns] holds spans as columns in order of arrival, as a replica collects
// them. [Writer.Seal] sorts them by trace, computes their nested sets and writes a
// block. [Writer.Merge] merges blocks column by column, without decoding a span.
// [Open] returns a [Block], a columnar.Source whose segments are row groups.
// [Block.Find] returns one trace.
//
// Damaged bytes cause a [*CorruptError] that names the block and the part.
//
// # Files
//
// Writing, merging and reading share the layout of columns, and a merge is a reader and a writer at once. Separate
// packages would have to export all of that, so the three are groups of files:
//
//   - Writing starts in seal.go. sort.go orders the rows, derived.go computes the columns of whole traces, and
//     stripe.go and writer.go encode them.
//   - Merging starts in merge.go. mergeplan.go places the rows and drops copies, mergetables.go joins the resources,
//     and gather.go collects a column from the inputs.
//   - Reading starts in open.go and segment.go. The files whose names end in "read" decode columns, pages, spans and
//     tables; fetch.go, prefetch.go and readahead.go get their bytes.
//
// # Not in this package
//
// Packages catalog and compactor decide which blocks to read, merge and delete.
package block
