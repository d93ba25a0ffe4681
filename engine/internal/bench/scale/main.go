// Scale computes what large installations take from measured constants, and writes the tables of
// docs/explanations/scaling.md:
//
//	go run ./engine/internal/bench/scale
//
// With -check it measures the constants that depend on the number of blocks, in a bucket of small blocks:
//
//	go run ./engine/internal/bench/scale -check 10000
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
)

func main() {
	blocks := flag.Int("check", 0, "measure with a bucket of `N` blocks")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := run(ctx, *blocks, os.Stdout, os.Stderr)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "scale:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, blocks int, out, progress io.Writer) (err error) {
	if blocks == 0 {
		_, err := io.WriteString(out, tables())
		return err
	}
	dir, err := os.MkdirTemp("", "ringctl-scale-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	r, err := check(ctx, dir, blocks, progress)
	if err != nil {
		return err
	}
	_, err = io.WriteString(out, r.table())
	return err
}
