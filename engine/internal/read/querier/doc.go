// Package querier runs jobs, the parts of a query. It queries replicas for recent spans, and reads blocks for older
// ones.
//
// Start with [New] and [Querier.RunJob]. [Rings] plans which replica answers for which spans. Replicas of this process
// and blocks are evaluated together, so that a trace that lies in both is seen whole; the responses of other nodes are
// merged with that. A replica that fails changes nothing while others have all of its spans. What is lost beyond that
// makes the response smaller, and the response names it; a job fails only if nothing could be queried.
// docs/decisions/0002-count-once.md defines recent, old and settled blocks.
//
// # Which blocks a replica reads
//
// The replica that counts a token range avoids the copies of other replicas:
//
//   - It reads its own blocks from its disk.
//   - It skips a block of another replica if it already has its own copy of every relevant span in that block. Such a
//     block is covered. The replica learns this when it confirms a count. For a tenant with many recent spans, it also
//     confirms every 15 seconds without a query, so that it can stand in for another replica cheaply.
//   - It skips a merged block as long as every input of the merge is covered, or is still on the replica's disk.
//   - It skips nothing if one of its own blocks is neither on its disk nor in the query's list. The bucket has then
//     lost that block, and the other replicas' blocks have the only copies.
//   - It never skips a recent block whose time range overlaps with an old or settled block. If both blocks have a span,
//     the query counts this span only in the recent block. Skipping the recent block could therefore lose the span.
//
// As a result, the replica sees few copies, and its cached results stay valid after a merge. It fetches nothing from
// the bucket until it has to read a merged block. It still checks the spans that it reads for copies, because a sender
// may repeat an export. The blocks keep the result of this check, and queries that need the same result share one
// attempt. The spans that are still in memory are checked again only if one has arrived that is as old as a block.
//
// # Searches and lookups
//
// With three zones, a querier calls the replicas of its own zone and of one other. It calls the remaining replicas, its
// spares, if a replica fails or seems to hang. It also calls them if a replica takes twice as long as those that have
// responded, and 100 ms at least.
//
// A request that covers blocks which are not merged yet goes to all replicas. Each replica evaluates its own blocks
// from its disk, and lists them in its response. The querier then fetches only the blocks that no replica has listed.
// It cannot skip the blocks of spares, because these may have the only copy of a span after a disk was lost. Fetching
// them instead saves no CPU time, and makes the first search after each upload several times slower.
//
// # Special cases
//
//   - Late spans. If you import a span again, its first copy is in an old block. The new copy is on a replica, so the
//     span could count twice. The replica therefore reports the timestamps of spans that fall into the time range of
//     old blocks. The query is then planned again, and treats these old blocks as recent blocks. The replica now reads
//     both copies, and counts the span once.
//   - Long outages. A replica may have been down, or unable to reach the bucket, for more than about 12 minutes. Copies
//     of its spans may then be in old blocks already. The replica uploads these spans at once, in a block that shows
//     their real age. Until that block is listed, they are late spans.
//   - A missing or outdated block list. Results are PARTIAL while the query-frontend has no list of blocks. They are
//     also PARTIAL while the list is too old, because replicas may already have dropped blocks that are not on the
//     list.
//   - A tenant has moved to another write path. The replicas of the old path confirm and count the spans that they
//     still hold. While any of them has an open record, they all confirm, because each may have missed the writes. The
//     replicas of the old path also evaluate the traces that continue on the new path (decision 0004).
//   - Views of the ring differ. A query carries a hash of the querier's view of the ring. If a replica has a different
//     view, the querier waits for up to five seconds, and plans the query again. The querier does the same if a result
//     would be partial while replicas start or stop.
package querier
