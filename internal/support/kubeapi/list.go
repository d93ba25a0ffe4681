package kubeapi

import (
	"context"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/internal/support/clock"
)

const (
	// watchLimit ends a watch, so that a connection that has silently broken hides no change for longer.
	watchLimit = time.Minute
	// watchPause is the pause between two watches. It joins the changes of a busy namespace.
	watchPause = 3 * time.Second
)

// List caches the objects at a path. The zero value is empty. It is safe for concurrent use.
type List[T any] struct{ last atomic.Pointer[listing[T]] }

type listing[T any] struct {
	Metadata struct{ ResourceVersion string }
	Items    []T

	at time.Time // of the request
	// watched is true while a watch has seen no change since this listing or an earlier one.
	watched *atomic.Bool
}

// Last returns the objects of the latest listing, without a request.
func (l *List[T]) Last() []T {
	if last := l.last.Load(); last != nil {
		return last.Items
	}
	return nil
}

// LastWithVersion is [List.Last] with the resource version of that listing, from which [Replay] can start.
func (l *List[T]) LastWithVersion() (items []T, version string) {
	if last := l.last.Load(); last != nil {
		return last.Items, last.Metadata.ResourceVersion
	}
	return nil, ""
}

// Get returns objects that are at most maxAge old, or that a watch shows to be current. A watch may lag, so zero
// always lists them anew.
func (l *List[T]) Get(ctx context.Context, c *Client, path string, maxAge time.Duration) ([]T, int, error) {
	last := l.last.Load()
	if last != nil && maxAge > 0 && (time.Since(last.at) < maxAge || last.watched.Load()) {
		return last.Items, http.StatusOK, nil
	}
	next := &listing[T]{at: time.Now(), watched: new(atomic.Bool)}
	code, err := c.Get(ctx, path, next)
	for err == nil {
		if last = l.last.Load(); last != nil {
			next.watched = last.watched
		}
		if (last != nil && last.at.After(next.at)) || l.last.CompareAndSwap(last, next) {
			break
		}
	}
	return next.Items, code, err
}

// Watch spares Get its requests while nothing changes, and calls changed after a change, until ctx ends. It does not
// decode events: the first one ends the watch, and a new listing follows. Without the permission to watch, Get lists.
func (l *List[T]) Watch(ctx context.Context, c *Client, path string, changed func()) {
	for pause := time.Duration(0); clock.Sleep(ctx, pause) == nil; {
		pause = watchLimit
		if _, _, err := l.Get(ctx, c, path, 0); err == nil && l.last.Load().watch(ctx, c, path) {
			changed()
			pause = watchPause
		}
	}
}

// watch waits for the first event after the listing, and reports whether the server has accepted the watch.
func (l *listing[T]) watch(ctx context.Context, c *Client, path string) bool {
	ctx, cancel := context.WithTimeout(ctx, watchLimit)
	defer cancel()
	path, query, _ := strings.Cut(path, "?")
	path += "?watch=1&resourceVersion=" + url.QueryEscape(l.Metadata.ResourceVersion) + "&" + query
	resp, err := c.send(ctx, http.MethodGet, path, nil)
	if err != nil {
		return false
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return false
	}
	l.watched.Store(true)
	defer l.watched.Store(false)
	_, _ = resp.Body.Read(make([]byte, 1)) // an error ends the watch as an event does
	return true
}
