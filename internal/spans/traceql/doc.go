// Package traceql parses, checks and prints TraceQL.
//
// [Parse] returns a checked [Query], which is either a search (with a Pipeline) or a metrics query (with a Metric). A
// [Pipeline] is a list of [Stage]s; a [Filter] contains a [Field] expression about one span. [Query.String] prints
// canonical text that parses to an equal tree.
//
// Errors are an [*Error] with line, column, message and often a suggestion; [Error.Caret] shows the position. Package
// query evaluates queries.
package traceql
