// Package querytest tests the evaluation of queries. [ParseSpans] reads small traces from text and [Random] generates
// large ones. [Memory] holds them as a segment. [Reference] evaluates queries in the simplest way, span by span. [Vary]
// stores the same spans in other encodings, so that segments of any storage can be compared with both.
package querytest
