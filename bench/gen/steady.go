package gen

import (
	"io"
	"sync"
	"time"
)

// Steady returns a load of at least that many spans, which is generated while it is read. If it is sent at rate spans
// a second from began on, its traces have started shortly before they are sent.
func Steady(spans int64, seed uint64, rate int, began time.Time) *File {
	after := func(spans int64) time.Duration { return time.Duration(spans) * time.Second / time.Duration(rate) }
	r, w := io.Pipe()
	p := &pipe{PipeReader: r}
	p.writer.Go(func() {
		truth := &Truth{}
		w.CloseWithError(write(w, newModel(seed, truth), spans, func() time.Duration { return after(truth.Spans) }))
	})
	// The first request of mixed traces has spans of the last one, and nearly all traces end within a second.
	return &File{p, p, uint64(began.Add(-after(mixedSpans) - time.Second).UnixNano())}
}

// pipe is a load that a goroutine writes.
type pipe struct {
	*io.PipeReader
	writer sync.WaitGroup
}

// Close ends the writer and waits for it.
func (p *pipe) Close() error {
	defer p.writer.Wait()
	return p.PipeReader.Close()
}
