package bucketio

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"math/rand"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
)

// pacedStore has one object, and sends 80 MB a second in each response.
type pacedStore struct {
	bucket.Bucket
	object   []byte
	second   func(ctx context.Context, p []byte) error // replaces the second request, unless it is nil
	requests atomic.Int32
}

func (s *pacedStore) ReadAt(ctx context.Context, _ string, p []byte, off int64) (int, error) {
	if s.requests.Add(1) == 2 && s.second != nil {
		return 0, s.second(ctx, p)
	}
	<-time.After(roundTrip + time.Duration(len(p))*time.Second/80e6)
	return bytes.NewReader(s.object).ReadAt(p, off)
}

func TestLargeRangesAreReadInParts(t *testing.T) {
	const mib, ms = 1 << 20, time.Millisecond
	object := make([]byte, 16*mib)
	rand.New(rand.NewSource(1)).Read(object)
	fails := func(err error) func(context.Context, []byte) error {
		return func(context.Context, []byte) error { return err }
	}
	writesLate := func(ctx context.Context, p []byte) error {
		<-ctx.Done()
		<-time.After(ms)
		clear(p)
		return ctx.Err()
	}
	for name, c := range map[string]struct {
		off, n   int64
		second   func(context.Context, []byte) error
		requests int32
		within   time.Duration
		err      error
	}{
		"small":             {off: 5, n: 3 * mib, requests: 1, within: 70 * ms},
		"large":             {off: 5, n: 15*mib + 3, requests: 8, within: 60 * ms},
		"ends in a part":    {off: 13 * mib, n: 8 * mib, requests: 4, within: 60 * ms},
		"ends with a part":  {off: 12 * mib, n: 8 * mib, requests: 4, within: 60 * ms},
		"a part breaks off": {n: 8 * mib, second: fails(io.ErrUnexpectedEOF), requests: 5, within: 70 * ms},
		"a part is hedged":  {n: 8 * mib, second: writesLate, requests: 5, within: 250 * ms},
		"a part is refused": {n: 4 * mib, second: fails(bucket.ErrNotFound), requests: 2, err: bucket.ErrNotFound},
	} {
		synctest.Test(t, func(t *testing.T) {
			store := &pacedStore{object: object, second: c.second}
			s, began := New(store, Config{}, slog.New(slog.DiscardHandler), nil), time.Now()
			defer s.Close()
			got, err := s.ReadRange(t.Context(), "a", c.off, c.n)
			took := time.Since(began)
			<-time.After(time.Second) // cancelled requests end too
			want := object[c.off:min(c.off+c.n, int64(len(object)))]
			if !errors.Is(err, c.err) || (err == nil && !bytes.Equal(got, want)) {
				t.Errorf("%s: got %d bytes and the error %v, want %d of the object or %v", name, len(got), err, len(want), c.err)
			}
			if n := store.requests.Load(); n != c.requests || took > c.within {
				t.Errorf("%s: got %d requests in %v, want %d within %v", name, n, took, c.requests, c.within)
			}
		})
	}
}
