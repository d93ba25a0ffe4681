package journal

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

const (
	listTimeout     = 5 * time.Second
	concurrentReads = 16
)

func refuse(w http.ResponseWriter, code ringapi.Code, message string) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(ringapi.StatusOf(code).HTTP)
	_ = json.NewEncoder(w).Encode(ringapi.Error{Code: code, Message: message}) // fails only if the client has left
}

// Handler serves [ringapi.PathJournal] to the requests for which seesAllTenants holds.
func (s *Store) Handler(seesAllTenants func(*http.Request) bool) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if !seesAllTenants(r) {
			refuse(w, ringapi.CodeDenied, "the journal can name any tenant; use the gossip port or a token for all tenants")
			return
		}
		s.ServeHTTP(w, r)
	}
}

// ServeHTTP serves the journal to any caller. While the bucket is down, it sends what waits in this process.
func (s *Store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	since, badSince := strconv.ParseInt(cmp.Or(r.URL.Query().Get("since"), "0"), 10, 64)
	until, badUntil := strconv.ParseInt(cmp.Or(r.URL.Query().Get("until"), "0"), 10, 64)
	if badSince != nil || badUntil != nil {
		refuse(w, ringapi.CodeInvalid, "since and until must be Unix seconds")
		return
	}
	ctx := r.Context()
	waiting := s.waiting() // first, so that a recording which is uploaded meanwhile is in one of both lists
	listing, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	names, err := s.list(listing)
	if err != nil {
		s.log.Warn("the journal cannot be listed", "err", err)
		w.Header().Set(ringapi.JournalMissing, "the events in the bucket, which cannot be read")
	}
	names = slices.Compact(slices.Sorted(slices.Values(slices.AppendSeq(names, maps.Keys(waiting)))))
	names = names[firstNeeded(names, time.Unix(since, 0)):]
	if until != 0 {
		names = names[:endOfNeeded(names, until)]
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	for batch := range slices.Chunk(names, concurrentReads) {
		texts, err := s.readAll(ctx, batch, waiting)
		if err != nil {
			s.log.Warn("the journal cannot be read", "err", err)
			panic(http.ErrAbortHandler) // the client must not take a part for the whole
		}
		for _, text := range texts {
			if _, err := w.Write(text); err != nil {
				return
			}
		}
	}
}

// endOfNeeded returns the number of recordings that the events until a time need. That includes the next recording of
// rings, because only its first line says whether the time was in a gap.
func endOfNeeded(names []string, until int64) int {
	for i, name := range names {
		if start, _ := startOf(name); strings.HasSuffix(name, kindRings) && start.Unix() > until {
			return i + 1
		}
	}
	return len(names)
}

func (s *Store) readAll(ctx context.Context, names []string, waiting map[string][]byte) ([][]byte, error) {
	texts := make([][]byte, len(names))
	reads, ctx := errgroup.WithContext(ctx)
	for i, name := range names {
		if texts[i] = waiting[name]; texts[i] != nil {
			continue
		}
		reads.Go(func() (err error) {
			texts[i], err = bucket.ReadAll(ctx, s.bucket, prefix+name, maxObject)
			if errors.Is(err, bucket.ErrNotFound) { // it has just expired
				return nil
			}
			return err
		})
	}
	return texts, reads.Wait()
}
