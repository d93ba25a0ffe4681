// Package gen generates the traces of a web shop with twenty services, and knows the exact results of queries over
// them.
//
// Start with [Create], which writes a file of OTLP export requests, and [Open], which reads it with the times moved to
// now. The same number of spans and the same seed always give the same bytes. [Steady] needs no file.
//
// Each service has two operations and 3 to 7 pods with 20 resource attributes. A fixed random graph defines which
// operation calls which. A trace is a tree of 5 to 50 spans (log-normal, median 15): servers, HTTP and database
// clients, internal work, and producers with their consumers. Each role has its own 4 to 13 attributes. One span in 100
// fails with an exception and a stack trace. Spans of about 60 traces are mixed and grouped by resource, so that a
// trace arrives in several requests, as it does from collectors.
package gen
