// Package executor runs read requests over the sources of this process: recent data and blocks.
//
// Start with [NewQuery], open blocks with it, and call [Query.Run]; [RunRecent] does that for a replica. A run divides
// the work into units, evaluates these on several goroutines and merges the results; the goroutines have ended when it
// returns. Package query does the rest.
package executor
