// Package tempoblock reads blocks that Grafana Tempo wrote in its formats vParquet3 to
// vParquet5.
//
// A Tempo block has one row per trace, in which resources, scopes, spans and
// attributes are nested. [Open] reads the schema, [File.Each] decodes all traces to
// OTLP, and [File.Find] one of them. [Convert] writes the block in the format of
// package block, so that it can be queried and merged like any other.
package tempoblock
