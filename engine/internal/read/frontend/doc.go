// Package frontend serves Tempo's query API over HTTP and gRPC.
//
// Start with New, Routes and RegisterStreaming. A client request becomes a session
// (session.go) with a query.Request, which run.go divides into jobs for queriers
// and whose responses it merges. traces.go, search.go, tags.go and metrics.go read
// the parameters of each endpoint and encode its response; stream.go sends partial
// results while jobs are running.
//
// A query on whole traces evaluates each trace in one job. docs/decisions/0004-whole-traces.md explains why, and
// defines boundary blocks and far blocks. The following sections have the details.
//
// # Ranges of trace IDs
//
// A job on old blocks reads one range of IDs. From the first and the last row group, it reads only the pages that it
// needs. Two kinds of ID need special handling:
//
//   - A 64-bit ID is stored as 128 bits whose upper half is zero, so all these IDs would fall into the first range. For
//     such IDs, the ranges apply to the lower half instead.
//   - The IDs of AWS X-Ray and Datadog begin with a timestamp. These IDs are not spread evenly, so the ID range of each
//     job is computed from the lowest and the highest ID of each block. This method has a weakness if the same blocks
//     also contain random IDs. The lowest and the highest ID are then far apart, and all IDs with timestamps fall into
//     the range of one job. The result is still correct, but that job has more work than the other jobs.
//
// # Boundary blocks
//
// A merge can put recent spans and much older spans into one block. This block is recent, but starts early, so its
// boundary blocks are older than usual. The query-frontend goes back by at most two additional hours to include them.
//
// # Traces in several partitions
//
// When tokens move, a trace may continue on another live-store. The old owner of the tokens still has the start of the
// trace, and remains responsible for evaluating the trace. For a query, the old owner lists the IDs of all such traces.
// The other live-stores send the spans with these trace IDs to the old owner, which then evaluates the whole traces. So
// spans cross the network only if their trace is on more than one live-store. As long as any live-store has traces of
// moved tokens, a query needs two more rounds of calls. The type Split in engine/internal/query describes the steps.
//
// A trace can also be split when you change a tenant's write_path, the setting that chooses how spans travel from
// distributors to replicas. The replicas that received the tenant's spans before the change then act as the old owner
// of all their traces: they collect the remaining spans, and evaluate the whole traces.
//
// # Far blocks
//
// In a large bucket, the query first runs without the far blocks. Two searches then find the traces that can have begun
// earlier: those without a root, and those that last longer than the margin. The trace indexes and bloom filters show
// which far blocks have these traces. Nothing shows that a trace continues later, so a query that depends on later
// spans also needs all later blocks. Usually no far block is needed. Otherwise the query runs again with them, or is
// marked if they are too many. A search that reaches its limit skips these steps, because the traces that a search
// lists are always looked up in all blocks. reach.go has the rules.
//
// A count of root spans also takes a span without a parent ID for the beginning of its trace. It reads a margin of five
// minutes, or of one minute around an hour that a summary answers. There it finds the Zipkin client span that shares
// its ID with a server span. A client waits for its server, so only a wrong clock separates the two.
//
// # Traces that continue
//
// Each recent trace is open until it has been looked up in the old blocks of the query. That happens once, and not in
// each query. Replicas divide their traces into batches that never change: a row group of a block, or the traces that
// begin in 4,096 rows of a head. The query-frontend remembers in which blocks it has looked up each batch, and which
// traces it has found. Only those traces stay open.
//
// Along with its result, each replica lists its open traces and its new batches. The queriers of the old blocks then
// look up these IDs, which takes one more round of calls. Usually they find none, and the query is done. continued.go
// has the steps for the other case.
//
// A query that summaries answer needs only the test for root spans, which is right in each part of a trace. Such a
// query looks up the open traces only in the boundary blocks, in the blocks that it scans, and in blocks that may share
// spans with these. So a chart of a week still opens few blocks.
package frontend
