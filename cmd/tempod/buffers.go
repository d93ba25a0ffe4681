package main

import (
	"google.golang.org/grpc/experimental"
	"google.golang.org/grpc/mem"
)

// gRPC clears each buffer that it reuses, and its own sizes jump from 32 KiB to 1 MiB. A push of a few hundred spans
// would therefore hold and clear a mebibyte on both nodes. gRPC allows replacing the pool only in an init function.
func init() {
	sizes := []int{256}
	for size := 4 << 10; size <= 1<<20; size *= 2 {
		sizes = append(sizes, size)
	}
	experimental.SetDefaultBufferPool(mem.NewTieredBufferPool(sizes...))
}
