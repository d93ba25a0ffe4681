package cli

import (
	"context"
	"errors"
	"io"
	"sync/atomic"
	"syscall"
)

// Stream is standard output or standard error. It keeps the first write that failed, because help, monitoring formats
// and messages do not report theirs.
//
// When the reader of a pipe has left, it cancels the command, which then releases its leases as it does after Ctrl-C.
type Stream struct {
	to     io.Writer
	cancel context.CancelFunc
	failed atomic.Pointer[error]
}

// NewStream returns a stream that writes to a writer, and can cancel the command.
func NewStream(to io.Writer, cancel context.CancelFunc) *Stream {
	return &Stream{to: to, cancel: cancel}
}

// Write implements io.Writer.
func (s *Stream) Write(p []byte) (int, error) {
	n, err := s.to.Write(p)
	if err != nil {
		s.failed.CompareAndSwap(nil, &err)
	}
	if errors.Is(err, syscall.EPIPE) {
		s.cancel()
	}
	return n, err
}

// Err returns the error of the first write that failed.
func (s *Stream) Err() error {
	if err := s.failed.Load(); err != nil {
		return *err
	}
	return nil
}

// Direct returns the writer behind a stream, for a terminal program or another process, which need the file itself.
func Direct(w io.Writer) io.Writer {
	if s, ok := w.(*Stream); ok {
		return s.to
	}
	return w
}
