package tempoblock

import (
	"context"
	"io"
	"sync"

	"github.com/ringctl/ringctl/engine/bucket"
	"github.com/ringctl/ringctl/engine/columnar"
)

// A row takes several small reads in each of over a hundred columns, many of them side by side.
const (
	windowBytes = 64 << 10
	maxWindows  = 64
)

// object reads an object of a bucket at any offset. It rounds small reads up to windows, which it keeps.
type object struct {
	ctx  context.Context // of the one call of OpenTrace
	b    bucket.Bucket
	name string
	size int64

	mu      sync.Mutex
	windows map[int64][]byte // by offset, a multiple of windowBytes; only the last of the object is shorter
}

// ReadAt implements io.ReaderAt.
func (o *object) ReadAt(p []byte, off int64) (n int, err error) {
	if len(p) >= windowBytes || off < 0 {
		return o.fetch(p, off)
	}
	for n < len(p) {
		at := off + int64(n)
		if at >= o.size {
			return n, io.EOF
		}
		w, err := o.window(at - at%windowBytes)
		if err != nil {
			return n, err
		}
		n += copy(p[n:], w[at%windowBytes:])
	}
	return n, nil
}

func (o *object) window(off int64) ([]byte, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if w, ok := o.windows[off]; ok {
		return w, nil
	}
	w := make([]byte, min(windowBytes, o.size-off))
	if _, err := o.fetch(w, off); err != nil {
		return nil, err
	}
	if o.windows == nil || len(o.windows) == maxWindows {
		o.windows = map[int64][]byte{}
	}
	o.windows[off] = w
	return w, nil
}

func (o *object) fetch(p []byte, off int64) (int, error) {
	n, err := o.b.ReadAt(o.ctx, o.name, p, off)
	columnar.MeterFrom(o.ctx).Add(int64(n))
	return n, err
}
