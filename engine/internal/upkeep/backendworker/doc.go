// Package backendworker merges blocks in the bucket and deletes old ones.
//
// Start with [New] and [Worker.Run]. A worker does three things at once:
//
//   - Maintenance, at a fixed interval: it lists the bucket. For each tenant that it
//     owns, it writes the index that readers poll, deletes blocks that were replaced
//     or are older than the retention, and removes the remains of interrupted uploads.
//     With a local bucket it also frees the disk; see space.go.
//   - Merges, by default one large and a few small ones at a time: it runs the jobs of
//     [compactor.Plan] and [compactor.PlanSettling] that it owns, alternating between tenants.
//   - For each tenant that it owns, it rewrites the blocks that have deleted traces, and
//     adds late spans to pins.
//
// An [Owner] decides which jobs this worker runs, based on the ring of workers. Two
// workers may briefly own the same job: catalog.Visible hides the duplicate output. A worker that is behind offers
// its jobs to the idle workers of its [Team]; see share.go.
//
// All state is in the bucket. A worker may be killed at any moment and restarted
// here or elsewhere.
package backendworker
