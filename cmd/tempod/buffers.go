package main

import (
	"google.golang.org/grpc/experimental"
	"google.golang.org/grpc/mem"
)

// gRPC clears each buffer that it reuses, and its own sizes jump from 32 KiB to 1 MiB. Most pushes between nodes lie
// between these, so each would hold and clear a mebibyte on both sides. The pool can only be replaced during the start.
func init() {
	sizes := []int{256}
	for size := 4 << 10; size <= 1<<20; size *= 2 {
		sizes = append(sizes, size)
	}
	experimental.SetDefaultBufferPool(mem.NewTieredBufferPool(sizes...))
}
