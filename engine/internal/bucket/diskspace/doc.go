// Package diskspace measures a file system, and tells each writer how much of it may be used.
//
// Work that frees space needs some first: a log becomes a block before it is trimmed, and a block is written again
// without its deleted traces before it is removed. So writers stop in an order, as the free space falls below each of
// these levels:
//
//	target   with retention by free space, the oldest blocks leave the index
//	floor    merges stop, caches shrink, and blocks that have left the index are removed without the usual delay
//	reserve  spans are refused; only upkeep goes on
//
// Another program can take the reserve too. Starting, querying and removing blocks therefore write nothing that they
// depend on. Small writes that must succeed, such as the record of a deletion, get space from files that a [Disk]
// keeps for them; see [Disk.Spend].
//
// All levels count bytes and inodes. A nil *Disk, and a file system that reports no size, have room for everything.
package diskspace
