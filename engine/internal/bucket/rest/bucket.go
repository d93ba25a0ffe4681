package rest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/bucket"
)

// PartSize is the size of the parts of an upload and the memory that one Put uses.
const PartSize = 16 << 20

// API is the protocol of a store. Its errors are those of the [Client].
type API interface {
	// ContentURL returns where the content of an object is read, with a Range header if wanted.
	ContentURL(key string) string
	// Stat returns the size and time of an object.
	Stat(ctx context.Context, key string) (bucket.Object, error)
	// List returns a page of the objects whose keys start with prefix, sorted, and the next page, "" after the last.
	List(ctx context.Context, prefix, page string) (objects []bucket.Object, next string, err error)
	// Delete removes an object.
	Delete(ctx context.Context, key string) error
	// Put writes an object in one request.
	Put(ctx context.Context, key string, data []byte) error
	// PutParts writes an object in parts of PartSize. It becomes visible as a whole after the last part.
	PutParts(ctx context.Context, key string, parts *Parts) error
}

// Bucket is a bucket on a store with an API. It implements [bucket.Bucket].
type Bucket struct {
	api    API
	client *Client
	place  string // the bucket and its server, for errors
	prefix string
}

var _ bucket.Bucket = (*Bucket)(nil)

// Open checks that the bucket exists. The error wraps [bucket.ErrNoBucket] or [bucket.ErrDenied] if that is the reason.
func Open(ctx context.Context, api API, client *Client, place, prefix string) (*Bucket, error) {
	b := &Bucket{api, client, place, strings.Trim(prefix, "/")}
	if b.prefix != "" {
		b.prefix += "/"
	}
	if _, _, err := api.List(ctx, b.prefix, ""); err != nil {
		failed := new(StatusError)
		if errors.As(err, &failed) && failed.Code == http.StatusNotFound && failed.IsFromStore {
			return nil, fmt.Errorf("open %s: %w: %w", place, bucket.ErrNoBucket, err)
		}
		if err = bucket.Outage(b.wrapError(ctx, "open", "", err), failed.Code); errors.Is(err, bucket.ErrDown) {
			return b, err
		}
		return nil, err
	}
	return b, nil
}

// wrapError names the operation, object, bucket and server in an error, and wraps the matching error of package bucket.
func (b *Bucket) wrapError(ctx context.Context, op, name string, err error) error {
	var failed *StatusError
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil && !errors.Is(err, ctx.Err()):
		err = fmt.Errorf("%w: %w", ctx.Err(), err)
	case errors.As(err, &failed) && failed.Code == http.StatusNotFound && !failed.IsFromStore && !b.lacks(ctx, op, name):
		err = fmt.Errorf("%w: %w", bucket.ErrNotTheStore, err)
	case errors.As(err, &failed) && failed.Code == http.StatusNotFound:
		err = fmt.Errorf("%w: %w", bucket.ErrNotFound, err)
	case errors.As(err, &failed) && (failed.Code == http.StatusForbidden || failed.Code == http.StatusUnauthorized):
		err = fmt.Errorf("%w: %w", bucket.ErrDenied, err)
	case errors.As(err, &failed) && failed.Code == http.StatusConflict && strings.Contains(failed.Message, "BlobArchived"):
		err = fmt.Errorf("%w: the blob is archived; rehydrate it first: %w", bucket.ErrDenied, err) // S3 denies it too
	}
	if name == "" {
		return fmt.Errorf("%s %s: %w", op, b.place, err)
	}
	return fmt.Errorf("%s %q in %s: %w", op, b.prefix+name, b.place, err)
}

// lacks reports whether an operation was about an existing object, and a listing shows that the object is missing.
func (b *Bucket) lacks(ctx context.Context, op, name string) bool {
	if op == "open" || op == "list" || op == "put" {
		return false
	}
	isListed, err := bucket.Lists(ctx, b, name)
	return err == nil && !isListed
}

// Put implements bucket.Bucket.
func (b *Bucket) Put(ctx context.Context, name string, r io.Reader, size int64) error {
	if err := bucket.CheckName(name); err != nil {
		return err
	}
	room := int64(PartSize)
	if size >= 0 && size < room {
		room = size + 1 // shows that the object ends here
	}
	parts := &Parts{r: bucket.ExactReader(ctx, r, size), buf: make([]byte, room)}
	first, err := parts.Next()
	switch {
	case err != nil:
	case parts.Last():
		err = b.api.Put(ctx, b.prefix+name, first)
	default:
		parts.first = first
		err = b.api.PutParts(ctx, b.prefix+name, parts)
	}
	return b.wrapError(ctx, "put", name, err)
}

// Parts divides an object that is uploaded.
type Parts struct {
	r     io.Reader
	buf   []byte
	first []byte // was read, but not returned by Next
	last  bool
}

// Next returns the next part, which is valid until the call after it. Only the last one is shorter than PartSize; it may be empty.
func (p *Parts) Next() ([]byte, error) {
	if first := p.first; first != nil {
		p.first = nil
		return first, nil
	}
	n, err := io.ReadFull(p.r, p.buf)
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) { // never from the source, see bucket.ExactReader
		p.last, err = true, nil
	}
	return p.buf[:n], err
}

// Last reports whether Next has returned the last part.
func (p *Parts) Last() bool { return p.last }

// Get implements bucket.Bucket.
func (b *Bucket) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	if err := bucket.CheckName(name); err != nil {
		return nil, err
	}
	resp, err := b.client.Do(ctx, Request{Method: http.MethodGet, URL: b.api.ContentURL(b.prefix + name)})
	if err != nil {
		return nil, b.wrapError(ctx, "get", name, err)
	}
	return resp.Body, nil
}

// readAttempts limits how often ReadAt requests the rest of an interrupted response.
const readAttempts = 3

// ReadAt implements bucket.Bucket.
func (b *Bucket) ReadAt(ctx context.Context, name string, p []byte, off int64) (int, error) {
	if len(p) == 0 {
		_, err := b.Stat(ctx, name)
		return 0, err
	}
	if err := bucket.CheckName(name); err != nil {
		return 0, err
	}
	n := 0
	for try := 1; ; try++ {
		got, ended, err := b.readRange(ctx, name, p[n:], off+int64(n))
		n += got
		var failed *StatusError
		switch {
		case n == len(p):
			return n, nil
		case ended:
			return n, io.EOF
		case errors.As(err, &failed) || ctx.Err() != nil || try == readAttempts:
			return n, b.wrapError(ctx, "read", name, err)
		}
	}
}

// readRange makes one request. It reports whether the object ends before p is full. After an error, p contains what was read.
func (b *Bucket) readRange(ctx context.Context, name string, p []byte, off int64) (n int, ended bool, err error) {
	resp, err := b.client.Do(ctx, Request{Method: http.MethodGet, URL: b.api.ContentURL(b.prefix + name),
		Header: map[string]string{"Range": fmt.Sprintf("bytes=%d-%d", off, off+int64(len(p))-1)}, Accept: []int{http.StatusRequestedRangeNotSatisfiable}})
	if err != nil {
		return 0, false, err
	}
	defer resp.Body.Close()
	switch {
	case resp.StatusCode == http.StatusRequestedRangeNotSatisfiable:
		return 0, true, nil
	case resp.StatusCode != http.StatusPartialContent && resp.ContentLength != 0: // an empty object has no ranges
		return 0, false, fmt.Errorf("the server ignores ranges: status %d", resp.StatusCode)
	}
	n, err = io.ReadFull(resp.Body, p)
	return n, resp.ContentLength >= 0 && int64(n) >= resp.ContentLength, err
}

// List implements bucket.Bucket.
func (b *Bucket) List(ctx context.Context, prefix string, f func(bucket.Object) error) error {
	if prefix != "" {
		if err := bucket.CheckName(strings.TrimSuffix(prefix, "/")); err != nil {
			return err
		}
	}
	for page, more := "", true; more; more = page != "" {
		objects, next, err := b.api.List(ctx, b.prefix+prefix, page)
		if err != nil {
			return b.wrapError(ctx, "list", prefix, err)
		}
		page = next
		for _, o := range objects {
			if o.Name = strings.TrimPrefix(o.Name, b.prefix); bucket.CheckName(o.Name) != nil {
				continue // folder marker or object of another program
			}
			if err := f(o); err != nil {
				return err
			}
		}
	}
	return nil
}

// Delete implements bucket.Bucket.
func (b *Bucket) Delete(ctx context.Context, name string) error {
	if err := bucket.CheckName(name); err != nil {
		return err
	}
	if err := b.wrapError(ctx, "delete", name, b.api.Delete(ctx, b.prefix+name)); !errors.Is(err, bucket.ErrNotFound) {
		return err
	}
	return nil
}

// Stat implements bucket.Bucket.
func (b *Bucket) Stat(ctx context.Context, name string) (bucket.Object, error) {
	if err := bucket.CheckName(name); err != nil {
		return bucket.Object{}, err
	}
	o, err := b.api.Stat(ctx, b.prefix+name)
	o.Name = name
	return o, b.wrapError(ctx, "stat", name, err)
}
