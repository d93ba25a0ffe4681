// Package catalog lists the blocks that queries read.
//
// # A tour
//
// A [Scanner] lists the objects of a bucket and reads the meta.json of new blocks.
// Blocks never change, so it reads each one once. The result is a [TenantBlocks]
// for each tenant. [Visible] selects the blocks to read: a merged block hides its
// inputs, and of two blocks with the same spans one is hidden. So queries read
// every span exactly once, at every moment of a merge, a deletion or a crash.
//
// Listing every object in every process would be expensive. The backend worker
// therefore writes an [Index] of the visible blocks for each tenant. A [Catalog]
// polls these indexes: one listing of a small prefix, and one read for each index
// that changed. A worker with many tenants renews their unchanged indexes with one
// object, see [RenewIndexes]. If an index is missing, damaged or old, the catalog
// lists the blocks themselves.
//
// A catalog answers from a snapshot in memory, which each poll replaces, and keeps
// recently used blocks open.
//
// # Not in this package
//
// Package compactor decides what to merge and delete. Blocks that cannot be read
// are logged, counted and left out.
//
// docs/formats/bucket.md describes the objects.
package catalog
