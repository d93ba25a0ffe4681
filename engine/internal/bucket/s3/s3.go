// Package s3 implements a bucket on S3 and stores with the same protocol (MinIO,
// Ceph, Google's interoperability endpoint).
//
// Objects of up to 16 MiB are uploaded in one request, larger ones in parts.
// Requests that fail temporarily are retried. An upload becomes visible when its last
// request succeeds, and a failed one is aborted.
package s3

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/encrypt"
	"github.com/minio/minio-go/v7/pkg/s3utils"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/bucketio"
)

// readAttempts limits how often ReadAt requests the rest of an interrupted response.
const readAttempts = 3

// Bucket is a bucket on S3. It implements [bucket.Bucket].
type Bucket struct {
	core   minio.Core
	name   string
	host   string
	prefix string
	sse    encrypt.ServerSide // nil: the default of the bucket

	put      *minio.PutObjectOptions // a pointer keeps Bucket comparable
	ownParts bool                    // see putParts
}

var _ bucket.Bucket = (*Bucket)(nil)

// Open connects to the bucket and checks that it exists. The error wraps
// [bucket.ErrNoBucket] or [bucket.ErrDenied] if that is the reason.
func Open(ctx context.Context, c Config) (*Bucket, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	transport, err := transport(&c)
	if err != nil {
		return nil, err
	}
	return open(ctx, c, transport)
}

func open(ctx context.Context, c Config, transport http.RoundTripper) (*Bucket, error) {
	creds, err := c.credentials(ctx)
	if err != nil {
		return nil, err
	}
	lookup := minio.BucketLookupType(c.LookupType)
	if c.ForcePathStyle {
		lookup = minio.BucketLookupPath
	}
	client, err := minio.New(c.Endpoint, &minio.Options{
		Creds:        creds,
		Secure:       !c.Insecure,
		Transport:    bucketio.Transport(transport),
		Region:       c.Region,
		BucketLookup: lookup,
		MaxRetries:   c.MaxRetries,
	})
	if err != nil {
		return nil, fmt.Errorf("s3 endpoint %q: %w", c.Endpoint, err)
	}
	b := &Bucket{core: minio.Core{Client: client}, name: c.Bucket, host: c.Endpoint, prefix: strings.Trim(c.Prefix, "/")}
	if b.prefix != "" {
		b.prefix += "/"
	}
	if b.sse, err = c.SSE.encryption(); err != nil {
		return nil, fmt.Errorf("s3.sse: %w", err)
	}
	client.SetS3EnableDualstack(c.DualStack || strings.Contains(c.Endpoint, ".dualstack."))
	b.put, b.ownParts = new(c.putOptions(b.sse)), s3utils.IsGoogleEndpoint(*client.EndpointURL())
	if err := b.check(ctx); err != nil {
		err = bucket.Outage(b.wrapError(ctx, "open", "", err), minio.ToErrorResponse(err).StatusCode)
		if errors.Is(err, bucket.ErrDown) {
			return b, err
		}
		return nil, err
	}
	return b, nil
}

// check lists one object. A policy that is limited to the prefix allows that, unlike HeadBucket.
func (b *Bucket) check(ctx context.Context) error {
	for o := range b.core.Client.ListObjectsIter(ctx, b.name, minio.ListObjectsOptions{Prefix: b.prefix, Recursive: true, MaxKeys: 1}) {
		return o.Err
	}
	return ctx.Err()
}

// transport returns an HTTP transport that gives up on unresponsive servers.
// Reading a body may take as long as the caller's context allows.
func transport(c *Config) (http.RoundTripper, error) {
	tls, err := c.tlsConfig()
	if err != nil {
		return nil, err
	}
	dialer := &net.Dialer{Timeout: 5 * time.Second, KeepAlive: 15 * time.Second}
	return tls.Transport(&http.Transport{
		Proxy:                 http.ProxyFromEnvironment,
		DialContext:           dialer.DialContext,
		TLSHandshakeTimeout:   10 * time.Second,
		ResponseHeaderTimeout: time.Minute,
		ExpectContinueTimeout: 10 * time.Second,
		IdleConnTimeout:       90 * time.Second,
		MaxIdleConns:          256,
		MaxIdleConnsPerHost:   256,
		DisableCompression:    true, // return objects as they were stored
		ForceAttemptHTTP2:     false,
	}), nil
}

func (b *Bucket) key(name string) (string, error) {
	if err := bucket.CheckName(name); err != nil {
		return "", err
	}
	return b.prefix + name, nil
}

// wrapError names the operation, object, bucket and server in an error, and wraps
// the matching error of package bucket.
func (b *Bucket) wrapError(ctx context.Context, op, name string, err error) error {
	var s3err minio.ErrorResponse
	switch {
	case ctx.Err() != nil && !errors.Is(err, ctx.Err()):
		err = fmt.Errorf("%w: %w", ctx.Err(), err)
	case errors.Is(err, http.ErrSchemeMismatch):
		err = fmt.Errorf("%w; for a store without TLS, set s3.insecure: true", err)
	case errors.As(err, new(x509.UnknownAuthorityError)):
		err = fmt.Errorf("%w; name the file with the store's authority in s3.tls_ca_path", err)
	case errors.As(err, &s3err):
		if s3err.StatusCode == http.StatusNotFound && !isFromStore(&s3err) {
			err = bucket.ErrNotTheStore // the library has made up the message
		} else if cause := causeOf(&s3err); cause != nil {
			err = fmt.Errorf("%w: %w", cause, err)
		}
	}
	if name == "" {
		return fmt.Errorf("%s bucket %q at %s: %w", op, b.name, b.host, err)
	}
	return fmt.Errorf("%s %q in bucket %q at %s: %w", op, b.prefix+name, b.name, b.host, err)
}

// wrapObjectError is wrapError for a request about one object. The error wraps [bucket.ErrNotFound] only if the store
// itself has said so, in the response or in a listing.
func (b *Bucket) wrapObjectError(ctx context.Context, op, name string, err error) error {
	wrapped := b.wrapError(ctx, op, name, err)
	hidesAbsence := op != "delete" && minio.ToErrorResponse(err).Code == "AccessDenied"
	if hidesAbsence || errors.Is(wrapped, bucket.ErrNotTheStore) {
		if isListed, failed := bucket.Lists(ctx, b, name); failed == nil && !isListed {
			return b.wrapError(ctx, op, name, bucket.ErrNotFound)
		}
	}
	return wrapped
}

// isFromStore reports whether an error had the body or the header of S3's errors.
func isFromStore(e *minio.ErrorResponse) bool { return e.XMLName.Local != "" || e.RequestID != "" }

func causeOf(e *minio.ErrorResponse) error {
	switch e.Code {
	case "NoSuchKey", "NoSuchVersion":
		return bucket.ErrNotFound
	case "NoSuchBucket":
		return bucket.ErrNoBucket
	case "AccessDenied", "AllAccessDisabled", "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken":
		return bucket.ErrDenied
	}
	switch e.StatusCode {
	case http.StatusNotFound:
		return bucket.ErrNotFound
	case http.StatusUnauthorized, http.StatusForbidden:
		return bucket.ErrDenied
	}
	return nil
}

// Get implements bucket.Bucket.
func (b *Bucket) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	key, err := b.key(name)
	if err != nil {
		return nil, err
	}
	body, _, _, err := b.core.GetObject(ctx, b.name, key, minio.GetObjectOptions{ServerSideEncryption: b.sse})
	if err != nil {
		return nil, b.wrapObjectError(ctx, "get", name, err)
	}
	return body, nil
}

// ReadAt implements bucket.Bucket.
func (b *Bucket) ReadAt(ctx context.Context, name string, p []byte, off int64) (int, error) {
	if len(p) == 0 {
		_, err := b.Stat(ctx, name)
		return 0, err
	}
	n := 0
	for try := 1; ; try++ {
		got, err := b.readRange(ctx, name, p[n:], off+int64(n))
		n += got
		if n == len(p) {
			return n, nil
		}
		if err == io.EOF { //nolint:errorlint // a wrapped one is a body that broke off: that is tried again
			return n, io.EOF
		}
		var s3err minio.ErrorResponse
		isFinal := errors.As(err, &s3err) || errors.Is(err, bucket.ErrName) || errors.Is(err, bucket.ErrNotFound)
		if isFinal || ctx.Err() != nil || try == readAttempts {
			return n, err
		}
	}
}

// readRange makes one request. io.EOF means that the object ends before p is full.
// After other errors of the body, p contains what was read.
func (b *Bucket) readRange(ctx context.Context, name string, p []byte, off int64) (int, error) {
	key, err := b.key(name)
	if err != nil {
		return 0, err
	}
	o := minio.GetObjectOptions{ServerSideEncryption: b.sse}
	if err := o.SetRange(off, off+int64(len(p))-1); err != nil {
		return 0, b.wrapError(ctx, "read", name, err)
	}
	body, info, _, err := b.core.GetObject(ctx, b.name, key, o)
	if err != nil {
		var s3err minio.ErrorResponse
		if errors.As(err, &s3err) && s3err.StatusCode == http.StatusRequestedRangeNotSatisfiable {
			return 0, io.EOF
		}
		return 0, b.wrapObjectError(ctx, "read", name, err)
	}
	defer body.Close()
	n, err := io.ReadFull(body, p)
	switch {
	case err == nil:
		return n, nil
	case (errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)) && int64(n) >= info.Size:
		return n, io.EOF // the server sent everything it announced
	}
	return n, b.wrapError(ctx, "read", name, err)
}

// List implements bucket.Bucket.
func (b *Bucket) List(ctx context.Context, prefix string, f func(bucket.Object) error) error {
	if prefix != "" {
		if err := bucket.CheckName(strings.TrimSuffix(prefix, "/")); err != nil {
			return err
		}
	}
	for o := range b.core.Client.ListObjectsIter(ctx, b.name, minio.ListObjectsOptions{Prefix: b.prefix + prefix, Recursive: true}) {
		if o.Err != nil {
			return b.wrapError(ctx, "list", prefix, o.Err)
		}
		name := strings.TrimPrefix(o.Key, b.prefix)
		if bucket.CheckName(name) != nil {
			continue // folder marker or object of another program
		}
		if err := f(bucket.Object{Name: name, Size: o.Size, Modified: o.LastModified}); err != nil {
			return err
		}
	}
	if err := ctx.Err(); err != nil {
		return b.wrapError(ctx, "list", prefix, err)
	}
	return nil
}

// Delete implements bucket.Bucket.
func (b *Bucket) Delete(ctx context.Context, name string) error {
	key, err := b.key(name)
	if err != nil {
		return err
	}
	if err := b.core.Client.RemoveObject(ctx, b.name, key, minio.RemoveObjectOptions{}); err != nil {
		if err = b.wrapObjectError(ctx, "delete", name, err); !errors.Is(err, bucket.ErrNotFound) {
			return err
		}
	}
	return nil
}

// Stat implements bucket.Bucket.
func (b *Bucket) Stat(ctx context.Context, name string) (bucket.Object, error) {
	key, err := b.key(name)
	if err != nil {
		return bucket.Object{}, err
	}
	info, err := b.core.Client.StatObject(ctx, b.name, key, minio.StatObjectOptions{ServerSideEncryption: b.sse})
	if err != nil {
		return bucket.Object{}, b.wrapObjectError(ctx, "stat", name, err)
	}
	return bucket.Object{Name: name, Size: info.Size, Modified: info.LastModified}, nil
}
