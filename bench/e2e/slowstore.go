//go:build linux

package main

import (
	"bytes"
	"cmp"
	"io"
	"io/fs"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"
)

// The behaviour of a slowStore.
const (
	firstByte      = 30 * time.Millisecond
	bytesPerSecond = 80e6 // of one response
	slowFirstByte  = 2 * time.Second
)

const storeBucket = "traces"

// slowStore is an S3 server with the latency of a real one.
type slowStore struct {
	*httptest.Server
	s3          http.Handler
	backend     *s3mem.Backend
	wrote       atomic.Pointer[time.Time] // the last meta.json
	faulty      atomic.Bool               // 1 % of the requests are slow, and 1 % fail
	gets, bytes atomic.Int64
	requests    atomic.Int64 // of any kind
}

// newSlowStore serves a copy of some blocks below root.
func newSlowStore(root string, blocks []meta) (*slowStore, error) {
	backend := s3mem.New()
	if err := backend.CreateBucket(storeBucket); err != nil {
		return nil, err
	}
	for _, m := range blocks {
		for _, object := range []string{"data.parquet", "resources.parquet", "meta.json"} {
			if _, err := putFile(backend, root, filepath.Join(m.Tenant, m.ID, object)); err != nil {
				return nil, err
			}
		}
	}
	s := &slowStore{backend: backend, s3: gofakes3.New(backend, gofakes3.WithLogger(gofakes3.DiscardLog())).Server()}
	s.Server = httptest.NewUnstartedServer(s)
	s.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError) // hedging cancels responses
	s.Start()
	return s, nil
}

// putFile copies a file below root into the bucket, and returns its size.
func putFile(backend *s3mem.Backend, root, name string) (int, error) {
	data, err := fs.ReadFile(os.DirFS(root), name)
	if err == nil {
		header := map[string]string{"Last-Modified": time.Now().UTC().Format(http.TimeFormat)}
		_, err = backend.PutObject(storeBucket, name, header, bytes.NewReader(data), int64(len(data)), nil)
	}
	return len(data), err
}

func (s *slowStore) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.requests.Add(1)
	if r.Method == http.MethodGet && !r.URL.Query().Has("prefix") {
		s.gets.Add(1)
	}
	delay, fault := firstByte, -1
	if s.faulty.Load() {
		fault = rand.IntN(100)
	}
	if fault == 0 {
		delay = slowFirstByte
	}
	select {
	case <-r.Context().Done():
		return
	case <-time.After(delay):
	}
	if fault == 1 {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	unchunk(r)
	s.s3.ServeHTTP(&pacedWriter{ResponseWriter: w, total: &s.bytes, due: time.Now()}, r)
	if r.Method == http.MethodPut && isMeta(r.URL.Path) {
		s.wrote.Store(new(time.Now()))
	}
}

// unchunk removes the signatures from a part of an upload, as Tempo sends it. The S3 server would store them.
func unchunk(r *http.Request) {
	size := r.Header.Get("X-Amz-Decoded-Content-Length")
	if n, err := strconv.ParseInt(size, 10, 64); err == nil && r.URL.Query().Has("partNumber") {
		r.Body, r.ContentLength = io.NopCloser(httputil.NewChunkedReader(r.Body)), n
		r.Header.Set("Content-Length", size)
	}
}

// lastBlock returns the time at which the last block was written, or zero.
func (s *slowStore) lastBlock() time.Time { return *cmp.Or(s.wrote.Load(), new(time.Time)) }

// size returns the number of objects and their bytes.
func (s *slowStore) size() (objects, bytes int64, err error) {
	list, err := s.backend.ListBucket(storeBucket, nil, gofakes3.ListBucketPage{})
	if err != nil {
		return 0, 0, err
	}
	for _, object := range list.Contents {
		bytes += object.Size
	}
	return int64(len(list.Contents)), bytes, nil
}

// pacedWriter sends bytesPerSecond.
type pacedWriter struct {
	http.ResponseWriter
	total *atomic.Int64
	due   time.Time // of the bytes written so far
}

func (w *pacedWriter) Write(p []byte) (written int, err error) {
	for len(p) > written && err == nil {
		var n int
		n, err = w.ResponseWriter.Write(p[written:min(written+128<<10, len(p))])
		written += n
		w.total.Add(int64(n))
		w.due = w.due.Add(time.Duration(float64(n) / bytesPerSecond * float64(time.Second)))
		if wait := time.Until(w.due); wait > time.Millisecond {
			time.Sleep(wait)
		}
	}
	return written, err
}

// isMeta reports whether an object describes a block of Tempo or of tempod.
func isMeta(name string) bool {
	return strings.HasSuffix(name, "/meta.json") || strings.HasSuffix(name, "/meta.tempod.json")
}
