package bucketio

import (
	"context"
	"io"
	"sync/atomic"

	"golang.org/x/sync/errgroup"
)

// Object storage limits the speed of each response; the sizes below assume 80 MB/s. A column of long text has up to
// 16 MiB, and only a few of these fit into the memory for reading ahead. As single requests, they would keep the
// threads of a query waiting most of the time. So a large range is read in concurrent parts.
const (
	// maxUndivided is the size whose transfer takes about as long as a round trip.
	maxUndivided = 3 << 20
	maxPart      = 2 << 20
	// maxParts bounds the parts of one range that are under way, so that its query's other reads get a turn.
	maxParts = 16
)

// ReadRange returns n bytes from an offset, or fewer if the object ends before. The object must not change meanwhile.
func (s *Scheduler) ReadRange(ctx context.Context, name string, off, n int64) ([]byte, error) {
	if n <= maxUndivided {
		return s.read(ctx, name, func(ctx context.Context) ([]byte, error) {
			return s.fill(ctx, name, make([]byte, n), off)
		})
	}
	parts := (n + maxPart - 1) / maxPart
	buf, ends := make([]byte, n), make([]int64, parts)
	start := func(part int64) int64 { return n * part / parts }
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(maxParts)
	for i := range parts {
		group.Go(func() error {
			got, err := s.readPart(ctx, name, buf[start(i):start(i+1)], off+start(i))
			ends[i] = start(i) + int64(got)
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	for i := range parts {
		if ends[i] < start(i+1) {
			return buf[:ends[i]], nil
		}
	}
	return buf, nil
}

// readPart fills p, or less of it if the object ends before. Nothing writes to p after a successful return.
//
// Attempts may overlap, so only the first one reads into p, which nearly always spares a copy. If another one wins, the
// first has been cancelled but may still be writing, so the copy waits for its end.
func (s *Scheduler) readPart(ctx context.Context, name string, p []byte, off int64) (int, error) {
	var taken atomic.Bool
	returned := make(chan struct{})
	data, err := s.read(ctx, name, func(ctx context.Context) ([]byte, error) {
		if taken.Swap(true) {
			return s.fill(ctx, name, make([]byte, len(p)), off)
		}
		defer close(returned)
		return s.fill(ctx, name, p, off)
	})
	if err != nil {
		return 0, err
	}
	<-returned
	return copy(p, data), nil
}

// fill sends one request, and returns the part of p that the object has.
func (s *Scheduler) fill(ctx context.Context, name string, p []byte, off int64) ([]byte, error) {
	got, err := s.store.ReadAt(ctx, name, p, off)
	if err == io.EOF { //nolint:errorlint // a wrapped one is a response that broke off
		err = nil
	}
	return p[:got], err
}
