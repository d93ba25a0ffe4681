package s3

import (
	"bytes"
	"cmp"
	"context"
	"crypto/md5"
	"encoding/base64"
	"errors"
	"io"
	"maps"
	"os"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/encrypt"

	"github.com/ringctl/ringctl/engine/internal/bucket"
)

// Sizes of the parts of an upload, and so the memory that one Put uses. 10,000 parts of the default size allow
// objects of up to 156 GiB.
const (
	defaultPartSize = 16 << 20
	minPartSize     = 5 << 20
	maxPartSize     = 5 << 30
)

func (c *Config) putOptions(sse encrypt.ServerSide) minio.PutObjectOptions {
	o := minio.PutObjectOptions{
		ContentType:          "application/octet-stream",
		PartSize:             uint64(min(max(cmp.Or(c.PartSize, defaultPartSize), minPartSize), maxPartSize)),
		StorageClass:         c.StorageClass,
		ServerSideEncryption: sse,
		// Every store supports this checksum. Some cannot read a chunked body
		// with a signature.
		SendContentMd5:       true,
		DisableContentSha256: true,
	}
	if c.Tags != nil {
		o.UserTags = *c.Tags
	}
	if c.Metadata != nil {
		o.UserMetadata = *c.Metadata
	}
	return o
}

// Put implements bucket.Bucket.
func (b *Bucket) Put(ctx context.Context, name string, r io.Reader, size int64) error {
	key, err := b.key(name)
	if err != nil {
		return err
	}
	if err := b.upload(ctx, key, r, size); err != nil {
		return b.wrapError(ctx, "put", name, err)
	}
	return nil
}

func (b *Bucket) upload(ctx context.Context, key string, source io.Reader, size int64) error {
	r, o := bucket.ExactReader(ctx, source, size), *b.put
	o.UserMetadata = maps.Clone(o.UserMetadata) // the client may add to it
	onePart := size >= 0 && size <= int64(o.PartSize)
	switch file, _ := source.(*os.File); {
	case onePart && file != nil && isWhole(file, size):
		r = io.NewSectionReader(file, 0, size) // a retry reads the file again
	case onePart:
		// Buffer the object, so that the request can be retried.
		buf := bytes.NewBuffer(make([]byte, 0, size+bytes.MinRead))
		if _, err := buf.ReadFrom(r); err != nil {
			return err
		}
		r = bytes.NewReader(buf.Bytes())
	case b.ownParts:
		return b.putParts(ctx, key, r, o)
	}
	_, err := b.core.Client.PutObject(ctx, b.name, key, r, size, o)
	return err
}

// isWhole reports whether f is a regular file of a size, of which nothing was read.
func isWhole(f *os.File, size int64) bool {
	info, err := f.Stat()
	if err != nil || !info.Mode().IsRegular() || info.Size() != size {
		return false
	}
	at, err := f.Seek(0, io.SeekCurrent)
	return err == nil && at == 0
}

// putParts uploads an object in parts to Google's endpoint, for which the client would hold all of it in memory.
func (b *Bucket) putParts(ctx context.Context, key string, r io.Reader, o minio.PutObjectOptions) error {
	id, err := b.core.NewMultipartUpload(ctx, b.name, key, o)
	if err != nil {
		return err
	}
	parts, err := b.sendParts(ctx, key, id, r)
	if err == nil {
		_, err = b.core.CompleteMultipartUpload(ctx, b.name, key, id, parts, minio.PutObjectOptions{})
	}
	if err != nil {
		abort, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
		defer cancel()
		return errors.Join(err, b.core.AbortMultipartUpload(abort, b.name, key, id))
	}
	return nil
}

func (b *Bucket) sendParts(ctx context.Context, key, id string, r io.Reader) (parts []minio.CompletePart, err error) {
	buf := bytes.NewBuffer(make([]byte, 0, b.put.PartSize+bytes.MinRead))
	for {
		buf.Reset()
		n, err := buf.ReadFrom(io.LimitReader(r, int64(b.put.PartSize)))
		if err != nil || n == 0 && len(parts) > 0 {
			return parts, err
		}
		sum := md5.Sum(buf.Bytes())
		part, err := b.core.PutObjectPart(ctx, b.name, key, id, len(parts)+1, bytes.NewReader(buf.Bytes()), n,
			minio.PutObjectPartOptions{Md5Base64: base64.StdEncoding.EncodeToString(sum[:]), SSE: b.sse, DisableContentSha256: true})
		if err != nil {
			return nil, err
		}
		parts = append(parts, minio.CompletePart{PartNumber: part.PartNumber, ETag: part.ETag})
	}
}
