// Package parquet reads and writes Parquet files column by column.
//
// It never builds rows. A caller passes a [Chunk]: the rows that have a value, and
// their values as integers or as codes of a [Dict]. An [Encoder] encodes chunks as
// pages of a [Group] (one row group). A [Writer] writes groups and a footer that
// DuckDB, parquet-go and hyparquet understand. [ParseTail] reads the footer, and a
// [Decoder] a chunk or a few pages at a time.
//
// The package writes only what span columns need: data pages of version 1,
// RLE/bit-packed levels and dictionary indices, PLAIN, DELTA_BINARY_PACKED, zstd,
// page checksums, page indexes, statistics and split-block bloom filters. It reads
// what it writes and, with [ParseNested] and [Decoder.NestedPage], the nested files of
// Grafana Tempo; anything else is an error, never a panic.
//
// Metadata structs come from parquet-go (packages format and encoding/thrift).
// Its row-oriented writer takes 3 to 4 times as long for span columns: see
// BenchmarkWrite.
package parquet
