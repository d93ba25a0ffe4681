// Package compactor decides which blocks to merge or delete, and merges them.
//
// # A tour
//
// [Plan] returns the merges that are due for a tenant. It groups blocks that ended
// in the same hour and have the same level, small or old ones first, and prefers blocks
// that overlap in time, because they may contain copies of the same spans.
// [Expired] returns the blocks beyond the retention. [Replaced] returns the blocks
// that are hidden by merged blocks that every reader has noticed by now. These
// functions are pure: every worker computes the same result from the same blocks.
//
// [Merge] copies the inputs of a job to a local folder and merges them there
// with [block.Writer.Merge]; [Publish] uploads the result, meta.json last. It does not
// delete the inputs, which happens after a delay. A crash at any point leaves the
// inputs in place, and perhaps objects without a meta.json, which [Abandoned] finds.
//
// [PlanSettling] and [Settle] are the last merge of a window, after which its blocks share no span with any other.
//
// A merged block lists in Replaces its inputs and also the blocks that these
// replaced, because replicas keep their own copy of recent blocks long after the
// blocks were merged.
package compactor
