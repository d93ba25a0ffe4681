// Package tempoblock reads blocks that Grafana Tempo wrote in its formats vParquet3 to
// vParquet5.
//
// A Tempo block has one row per trace, in which resources, scopes, spans and
// attributes are nested. [OpenBlock] presents it to queries in place, one row per span,
// and reads only the columns that they use. [Open] reads the schema, [File.Each] decodes
// all traces to OTLP, and [File.Find] one of them. [Convert] writes the block in the
// format of package block, so that it can be merged like any other.
package tempoblock
