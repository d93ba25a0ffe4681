// Package backendworker merges blocks in the bucket and deletes old ones.
//
// Start with [New] and [Worker.Run]. A worker has one type for each of its jobs, and runs them all at once:
//
//   - maintenanceWorker lists the bucket at a fixed interval. For each tenant that it owns, it writes the index that
//     readers poll, deletes blocks that were replaced or are older than the retention, and removes the remains of
//     interrupted uploads. With a local bucket it also frees the disk; see space.go.
//   - mergeWorker runs the jobs of [compactor.Plan] and [compactor.PlanSettling] that it owns, alternating between
//     tenants.
//   - marksWorker rewrites the blocks that have deleted traces, and adds late spans to pins.
//   - indexWorker writes the trace indexes, and summaryWorker the summaries of hours.
//
// An [Owner] decides which jobs this worker runs, based on the ring of workers. One worker owns all merges of a
// tenant's window and level, so workers with different lists of blocks do not spoil each other's work. Two workers may
// briefly own the same job: catalog.Visible hides the duplicate output.
//
// All state is in the bucket. A worker may be killed at any moment and restarted here or elsewhere.
package backendworker
