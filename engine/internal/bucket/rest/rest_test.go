package rest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/buckettest"
)

// store is a server with objects, and the API that talks to it. Packages gcs and azure test the real APIs.
type store struct {
	client *Client
	url    string

	mu      sync.Mutex
	objects map[string][]byte
	fault   func(http.ResponseWriter) bool // answers a request itself
}

func newStore(t *testing.T) *store {
	s := &store{objects: map[string][]byte{}, client: NewClient(nil, nil)}
	server := httptest.NewServer(s)
	t.Cleanup(server.Close)
	s.url = server.URL
	return s
}

func (s *store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.fault != nil && s.fault(w) {
		return
	}
	key := strings.TrimPrefix(r.URL.Path, "/")
	data, found := s.objects[key]
	switch {
	case r.Method == http.MethodPut:
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return // the sender has left
		}
		s.objects[key] = body
	case key == "":
		names := []string{}
		for name := range s.objects {
			if strings.HasPrefix(name, r.FormValue("prefix")) && name > r.FormValue("page") {
				names = append(names, name)
			}
		}
		slices.Sort(names)
		page := []bucket.Object{}
		for _, name := range names[:min(len(names), 100)] {
			page = append(page, bucket.Object{Name: name, Size: int64(len(s.objects[name])), Modified: time.Unix(1, 0)})
		}
		json.NewEncoder(w).Encode(page) //nolint:errcheck // the client sees it
	case !found:
		w.WriteHeader(http.StatusNotFound)
	case r.Method == http.MethodDelete:
		delete(s.objects, key)
	default:
		http.ServeContent(w, r, "", time.Unix(1, 0), strings.NewReader(string(data)))
	}
}

func (s *store) ContentURL(key string) string { return s.url + "/" + url.PathEscape(key) }

func (s *store) Stat(ctx context.Context, key string) (bucket.Object, error) {
	resp, _, err := s.client.Call(ctx, Request{Method: http.MethodHead, URL: s.ContentURL(key)})
	if err != nil {
		return bucket.Object{}, err
	}
	return bucket.Object{Size: resp.ContentLength, Modified: time.Unix(1, 0)}, nil
}

func (s *store) List(ctx context.Context, prefix, page string) (objects []bucket.Object, next string, err error) {
	_, body, err := s.client.Call(ctx, Request{Method: http.MethodGet, URL: s.url + "/?" + url.Values{"prefix": {prefix}, "page": {page}}.Encode()})
	if err == nil {
		err = json.Unmarshal(body, &objects)
	}
	if len(objects) == 100 {
		next = objects[99].Name
	}
	return objects, next, err
}

func (s *store) Delete(ctx context.Context, key string) error {
	_, _, err := s.client.Call(ctx, Request{Method: http.MethodDelete, URL: s.ContentURL(key)})
	return err
}

func (s *store) Put(ctx context.Context, key string, data []byte) error {
	_, _, err := s.client.Call(ctx, Request{Method: http.MethodPut, URL: s.ContentURL(key), Body: data})
	return err
}

func (s *store) PutParts(ctx context.Context, key string, parts *Parts) error {
	var all []byte
	for !parts.Last() {
		data, err := parts.Next()
		if err != nil {
			return err
		}
		all = append(all, data...)
	}
	return s.Put(ctx, key, all)
}

func (s *store) open(t *testing.T) *Bucket {
	t.Helper()
	b, err := Open(t.Context(), s, s.client, "the test store", "/some/prefix/")
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestAcceptance(t *testing.T) {
	buckettest.Run(t, func(t *testing.T) bucket.Bucket { return newStore(t).open(t) })
}

// TestFaults fails each third request in one of the ways of an overloaded store.
func TestFaults(t *testing.T) {
	s := newStore(t)
	b := s.open(t)
	n := 0
	s.mu.Lock()
	s.fault = func(w http.ResponseWriter) bool {
		switch n++; n % 9 {
		case 3:
			w.WriteHeader(http.StatusServiceUnavailable)
		case 6:
			w.WriteHeader(http.StatusTooManyRequests)
		case 0:
			panic(http.ErrAbortHandler) // breaks the connection
		default:
			return false
		}
		return true
	}
	s.mu.Unlock()
	for i := range 20 {
		name, content := fmt.Sprintf("block/%d", i), strings.Repeat(fmt.Sprint(i), 1000)
		if err := b.Put(t.Context(), name, strings.NewReader(content), -1); err != nil {
			t.Fatal(err)
		}
		p := make([]byte, 100)
		if _, err := b.ReadAt(t.Context(), name, p, 500); err != nil || string(p) != content[500:600] {
			t.Fatalf("%q %v", p, err)
		}
	}
}

// TestInterruptedBody cuts each response after 100 bytes.
func TestInterruptedBody(t *testing.T) {
	s := newStore(t)
	b := s.open(t)
	if err := b.Put(t.Context(), "a", strings.NewReader(strings.Repeat("x", 1000)), 1000); err != nil {
		t.Fatal(err)
	}
	s.mu.Lock()
	s.fault = func(w http.ResponseWriter) bool {
		w.Header().Set("Content-Length", "1000")
		w.WriteHeader(http.StatusPartialContent)
		w.Write(make([]byte, 100)) //nolint:errcheck // as wanted
		return true
	}
	s.mu.Unlock()
	if n, err := b.ReadAt(t.Context(), "a", make([]byte, 250), 0); n != 250 || err != nil {
		t.Errorf("%d bytes, %v", n, err)
	}
	if n, err := b.ReadAt(t.Context(), "a", make([]byte, 500), 0); n != 300 || !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("%d bytes, %v", n, err)
	}
}

func TestErrors(t *testing.T) {
	for code, want := range map[int]error{http.StatusForbidden: bucket.ErrDenied, http.StatusNotFound: bucket.ErrNoBucket} {
		s := newStore(t)
		s.fault = func(w http.ResponseWriter) bool {
			w.Header().Set("X-Ms-Request-Id", "1")
			http.Error(w, "why", code)
			return true
		}
		_, err := Open(t.Context(), s, s.client, "the test store", "")
		if !errors.Is(err, want) || !strings.Contains(err.Error(), "the test store") || !strings.Contains(err.Error(), "why") {
			t.Errorf("status %d: %v", code, err)
		}
	}
}

func TestAProxyWithoutARouteHidesNoObject(t *testing.T) {
	s := newStore(t)
	s.fault = func(w http.ResponseWriter) bool { http.Error(w, "no route", http.StatusNotFound); return true }
	b, err := Open(t.Context(), s, s.client, "the test store", "")
	if !errors.Is(err, bucket.ErrDown) {
		t.Fatalf("got %v, want an outage", err)
	}
	_, getErr := bucket.ReadAll(t.Context(), b, "a", 1)
	_, statErr := b.Stat(t.Context(), "a")
	for _, err := range []error{getErr, statErr, b.Delete(t.Context(), "a")} {
		if err == nil || errors.Is(err, bucket.ErrNotFound) {
			t.Errorf("got %v, want an error that does not call the object missing", err)
		}
	}
}
