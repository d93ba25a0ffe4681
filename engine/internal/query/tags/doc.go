// Package tags lists the attributes of spans and their values, for editors that complete queries.
//
// Start with [Keys] and [Values]. Both accept a query that is still being typed (filter.go). Without one they read
// dictionaries and metadata instead of data pages.
package tags
