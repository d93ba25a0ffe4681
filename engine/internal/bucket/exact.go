package bucket

import (
	"context"
	"errors"
	"fmt"
	"io"
)

// ErrSize is wrapped if a reader yields fewer or more bytes than announced.
var ErrSize = errors.New("object does not have the announced size")

// ExactReader returns a reader for implementations of Put. It fails with the error
// of ctx when that ends, and with ErrSize if r does not yield exactly size bytes.
// It detects extra bytes before it returns the last ones, so that a store that
// counts bytes never completes the object. With size -1 any number of bytes is right.
// If r breaks off with io.ErrUnexpectedEOF, that too is ErrSize.
func ExactReader(ctx context.Context, r io.Reader, size int64) io.Reader {
	return &exactReader{ctx: ctx, r: r, size: size, left: size}
}

type exactReader struct {
	ctx        context.Context
	r          io.Reader
	size       int64
	left       int64
	endChecked bool
}

type readerFunc func([]byte) (int, error)

// Read implements io.Reader.
func (f readerFunc) Read(p []byte) (int, error) { return f(p) }

func (e *exactReader) Read(p []byte) (int, error) {
	if err := e.ctx.Err(); err != nil {
		return 0, err
	}
	if e.size < 0 {
		return e.read(p)
	}
	if e.left == 0 {
		if err := e.checkEnd(); err != nil {
			return 0, err
		}
		return 0, io.EOF
	}
	if int64(len(p)) > e.left {
		p = p[:e.left]
	}
	n, err := e.read(p)
	e.left -= int64(n)
	switch {
	case errors.Is(err, io.EOF) && e.left > 0:
		return 0, fmt.Errorf("%w: %d bytes, announced %d", ErrSize, e.size-e.left, e.size)
	case err != nil && !errors.Is(err, io.EOF):
		return n, err
	case e.left == 0:
		if err := e.checkEnd(); err != nil {
			return 0, err
		}
	}
	return n, nil
}

// read hides the identity of errors that look like an end. A download that breaks off returns io.ErrUnexpectedEOF, and
// so does io.ReadFull for the last part of an object. An upload that confuses the two stores a shorter object.
func (e *exactReader) read(p []byte) (int, error) {
	n, err := e.r.Read(p)
	isEnd := err == io.EOF //nolint:errorlint // only this very value is an end
	if !isEnd && (errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)) {
		err = fmt.Errorf("%w: its source ended early: %s", ErrSize, err.Error())
	}
	return n, err
}

// checkEnd verifies that r ends after the announced size.
func (e *exactReader) checkEnd() error {
	if e.endChecked {
		return nil
	}
	var b [1]byte
	n, err := io.ReadFull(readerFunc(e.read), b[:])
	if n > 0 {
		return fmt.Errorf("%w: more than the announced %d bytes", ErrSize, e.size)
	}
	if err != io.EOF {
		return err
	}
	e.endChecked = true
	return nil
}
