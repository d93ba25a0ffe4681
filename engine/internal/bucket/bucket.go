// Package bucket stores objects by name: bytes that are written once, read whole or
// in ranges, listed by prefix and deleted.
//
// [Bucket] is the contract. Package bucket/local implements it on a folder, package
// bucket/s3 on an S3-compatible store, bucket/gcs and bucket/azure on those of Google
// and Microsoft. The acceptance suite bucket/buckettest tests
// every sentence of the contract. There is no rename, append or lock: to make a
// group of objects appear at once, write the one that readers look for last.
package bucket

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"
	"unicode/utf8"
)

// Bucket is a store of objects. Its methods are safe for concurrent use, return
// early when ctx ends, and return errors that name the operation, the bucket and
// the object. They all refuse names that fail [CheckName].
type Bucket interface {
	// Put writes size bytes of r as the object name. Readers see the old object or the
	// whole new one, never a part. After a nil return the object is durable. If r
	// yields fewer or more bytes, Put fails and leaves the old state. A size of -1
	// means until EOF.
	Put(ctx context.Context, name string, r io.Reader, size int64) error
	// Get opens an object for reading. The caller closes it. The error wraps
	// ErrNotFound if the object does not exist.
	Get(ctx context.Context, name string) (io.ReadCloser, error)
	// ReadAt fills p from offset off. If the object ends before p is full, it returns
	// the bytes read and io.EOF. The error wraps ErrNotFound if the object does not
	// exist.
	ReadAt(ctx context.Context, name string, p []byte, off int64) (int, error)
	// List calls f for each object whose name starts with prefix, sorted by name in
	// byte order. It stops when f returns an error, and returns that error. The prefix
	// is plain text and need not end at a slash; "" lists everything.
	List(ctx context.Context, prefix string, f func(Object) error) error
	// Delete removes an object. It succeeds if the object does not exist.
	Delete(ctx context.Context, name string) error
	// Stat describes an object. The error wraps ErrNotFound if the object does not
	// exist.
	Stat(ctx context.Context, name string) (Object, error)
}

// Object describes one stored object.
type Object struct {
	Name     string
	Size     int64
	Modified time.Time // when it was last written, by the store's clock
}

var (
	// ErrNotFound is wrapped by errors of reads of objects that do not exist.
	ErrNotFound = errors.New("object not found")
	// ErrNoBucket is wrapped if the bucket or folder itself does not exist.
	ErrNoBucket = errors.New("bucket not found")
	// ErrDenied is wrapped if the store refuses access.
	ErrDenied = errors.New("access denied")
	// ErrDown is wrapped if a store could not be checked when it was opened, because it did not respond or had a fault
	// of its own. The bucket is returned with this error, and works once the store is back.
	ErrDown = errors.New("the store is unavailable")
	// ErrName is wrapped if a name is not a valid object name.
	ErrName = errors.New("bad object name")
	// ErrTooLarge is wrapped if an object exceeds the limit of [ReadAll]. A retry does not help.
	ErrTooLarge = errors.New("object is too large")
)

// MaxName is the maximum length of an object name in bytes: S3's limit minus room
// for a prefix.
const MaxName = 900

// maxPart is the maximum length of a name's part between slashes. It leaves room
// for the suffix of a temporary file.
const maxPart = 200

// CheckName returns an error that wraps ErrName unless name is valid: UTF-8, 1 to
// MaxName bytes, parts of 1 to 200 bytes separated by single slashes, no part "."
// or ".." or ending in ".tmp", no backslash, colon or control character.
func CheckName(name string) error {
	bad := func(why string) error { return fmt.Errorf("%w %q: %s", ErrName, name, why) }
	if name == "" || len(name) > MaxName {
		return bad(fmt.Sprintf("want 1 to %d bytes", MaxName))
	}
	if !utf8.ValidString(name) {
		return bad("not valid UTF-8")
	}
	for _, c := range name {
		if c < 0x20 || c == 0x7f || c == '\\' || c == ':' {
			return bad(fmt.Sprintf("character %q is not allowed", c))
		}
	}
	for part := range strings.SplitSeq(name, "/") {
		switch {
		case part == "":
			return bad("empty part")
		case part == "." || part == "..":
			return bad("part " + part)
		case len(part) > maxPart:
			return bad(fmt.Sprintf("a part is longer than %d bytes", maxPart))
		case strings.HasSuffix(part, ".tmp"):
			return bad("a part ends in .tmp, which marks unfinished files")
		}
	}
	return nil
}

// ReadAll returns the content of an object. It fails with [ErrTooLarge] if the object is larger than
// limit bytes.
func ReadAll(ctx context.Context, b Bucket, name string, limit int64) ([]byte, error) {
	rc, err := b.Get(ctx, name)
	if err != nil {
		return nil, err
	}
	defer rc.Close()
	var data []byte
	if buffered, ok := rc.(inMemory); ok {
		data = buffered.Bytes()
	} else {
		data, err = io.ReadAll(io.LimitReader(rc, limit+1))
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	if int64(len(data)) > limit {
		return nil, fmt.Errorf("read %s: %w: it has more than %d bytes", name, ErrTooLarge, limit)
	}
	return data, nil
}

// Buffered returns the body of an object that is in memory, for [Bucket.Get]. [ReadAll] takes over its bytes, so that
// layers of buckets do not each copy them.
func Buffered(data []byte) io.ReadCloser { return inMemory{bytes.NewBuffer(data)} }

type inMemory struct{ *bytes.Buffer }

func (inMemory) Close() error { return nil }

// DeletePrefix removes all objects whose names start with prefix and returns how
// many it removed. On error some may remain.
func DeletePrefix(ctx context.Context, b Bucket, prefix string) (int, error) {
	var names []string
	err := b.List(ctx, prefix, func(o Object) error {
		names = append(names, o.Name)
		return nil
	})
	if err != nil {
		return 0, err
	}
	for i, name := range names {
		if err := b.Delete(ctx, name); err != nil {
			return i, err
		}
	}
	return len(names), nil
}

// Unreadable is the name that the listing of a local bucket gives to the content of a symbolic link, or of a folder
// that it may not read, so that such a folder hides no other. A listing of that folder itself fails, and so does one
// below a name with "~".
const Unreadable = "~unreadable"
