package tracefile

import (
	"errors"
	"io"
	"slices"
)

// chunk is the size of one read, and of one step of a search.
const chunk = 64 << 10

// window reads ahead without consuming, so that a reader can return to the start of a damaged record.
type window struct {
	from   io.Reader
	buf    []byte // read and not dropped
	offset int64  // of buf
	err    error  // why from has ended
}

// peek returns the next n bytes; fewer only at the end. They stay valid after further calls.
func (w *window) peek(n int) []byte {
	for len(w.buf) < n && w.err == nil {
		if len(w.buf) == cap(w.buf) { // grows with what arrives, because n may come from a damaged length
			w.buf = slices.Grow(w.buf, max(chunk, len(w.buf)))
		}
		var read int
		read, w.err = w.from.Read(w.buf[len(w.buf):cap(w.buf)])
		w.buf = w.buf[:len(w.buf)+read]
	}
	return w.buf[:min(n, len(w.buf))]
}

// drop consumes n bytes that peek has returned.
func (w *window) drop(n int) {
	w.buf = w.buf[n:]
	w.offset += int64(n)
}

// dropZeros consumes the zeros that a file starts with after it was truncated under its writer, except the last keep.
func (w *window) dropZeros(keep int) {
	for {
		head := w.peek(chunk)
		zeros := slices.IndexFunc(head, func(b byte) bool { return b != 0 })
		if zeros < 0 {
			zeros = len(head)
		}
		if zeros <= keep {
			return
		}
		w.drop(zeros - keep)
	}
}

// failure returns the error that has ended the input early, if any.
func (w *window) failure() error {
	if errors.Is(w.err, io.EOF) {
		return nil
	}
	return w.err
}

// Read implements [io.Reader].
func (w *window) Read(p []byte) (int, error) {
	if len(w.peek(1)) == 0 {
		return 0, w.err
	}
	n := copy(p, w.buf)
	w.drop(n)
	return n, nil
}
