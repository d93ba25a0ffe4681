package bucketio

import (
	"context"
	"io"
)

// ReadRange returns n bytes from an offset, or fewer if the object ends before. The object must not change meanwhile.
func (s *Scheduler) ReadRange(ctx context.Context, name string, off, n int64) ([]byte, error) {
	return s.read(ctx, name, func(ctx context.Context) ([]byte, error) {
		p := make([]byte, n) // of its own, because attempts may overlap
		got, err := s.store.ReadAt(ctx, name, p, off)
		if err == io.EOF { //nolint:errorlint // a wrapped one is a response that broke off
			err = nil
		}
		return p[:got], err
	})
}
