// Package renewing keeps credentials that a service issues for a limited time. It renews them early, and keeps using
// them until their end while the service fails.
package renewing

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net/http"
	"sync"
	"time"
)

var (
	// ErrUnavailable is wrapped if there are no valid credentials, and the fault may pass.
	ErrUnavailable = errors.New("the credential service is unavailable")
	// ErrRefused is wrapped by a [Fetch] whose service has rejected this process.
	ErrRefused = errors.New("the credential service refuses this process")
)

const (
	// Reread is the time after which credentials without an end are fetched again, because their file may change.
	Reread = 10 * time.Second
	// pause is the least time between two fetches.
	pause = time.Second
	// patience is the time for which the caller that starts a renewal waits, although it has valid credentials.
	patience     = 200 * time.Millisecond
	fetchTimeout = 30 * time.Second
	logEvery     = time.Minute
)

// Fetch returns new credentials and their end, which is zero if they have none. Calls do not overlap.
type Fetch[T any] func(context.Context) (_ T, expires time.Time, _ error)

// Credentials are the latest result of a [Fetch]. They are safe for concurrent use.
type Credentials[T any] struct {
	name  string
	fetch Fetch[T]

	mu       sync.Mutex
	value    T
	hasValue bool
	expires  time.Time
	err      error         // of the last fetch
	next     time.Time     // no fetch starts before it
	fetching chan struct{} // closed when the fetch in progress ends; nil without one
	logged   time.Time
}

// New returns credentials that are first fetched when they are needed. name says whose they are, as in "AWS".
func New[T any](name string, fetch Fetch[T]) *Credentials[T] {
	return &Credentials[T]{name: name, fetch: fetch}
}

// Get returns valid credentials. It waits for the service only if there are none.
func (c *Credentials[T]) Get(ctx context.Context) (T, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	starts := c.fetching == nil && !time.Now().Before(c.next)
	if starts {
		c.fetching = make(chan struct{})
		go c.renew() // all callers share it, and it ends with fetchTimeout
	}
	if starts || (c.fetching != nil && !c.isValid()) {
		c.await(ctx)
	}
	if c.isValid() {
		return c.value, nil
	}
	var none T
	if c.err != nil {
		return none, c.err
	}
	return none, fmt.Errorf("%s credentials: %w: it has not responded yet", c.name, ErrUnavailable)
}

func (c *Credentials[T]) isValid() bool {
	return c.hasValue && (c.expires.IsZero() || time.Now().Before(c.expires))
}

// await unlocks c while it waits for the fetch in progress.
func (c *Credentials[T]) await(ctx context.Context) {
	if c.isValid() {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, patience)
		defer cancel()
	}
	done := c.fetching
	c.mu.Unlock()
	defer c.mu.Lock()
	select {
	case <-done:
	case <-ctx.Done():
	}
}

func (c *Credentials[T]) renew() {
	ctx, cancel := context.WithTimeout(context.Background(), fetchTimeout)
	defer cancel()
	value, expires, err := c.fetch(ctx)
	c.mu.Lock()
	defer c.mu.Unlock()
	close(c.fetching)
	c.fetching = nil
	now := time.Now()
	if err != nil {
		c.fail(err, now)
		return
	}
	if c.err != nil {
		slog.Info("credentials are renewed again", "of", c.name)
	}
	c.value, c.hasValue, c.expires, c.err = value, true, expires, nil
	switch life := expires.Sub(now); {
	case expires.IsZero():
		c.next = now.Add(Reread)
	case life <= pause: // this clock is ahead, or the service extends old credentials; the server decides
		c.expires, c.next = now.Add(Reread), now.Add(Reread/2)
	default:
		c.next = now.Add(max(life*4/5, pause))
	}
}

func (c *Credentials[T]) fail(err error, now time.Time) {
	if !errors.Is(err, ErrRefused) && !errors.As(err, new(*fs.PathError)) {
		err = fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	c.err, c.next = fmt.Errorf("%s credentials: %w", c.name, err), now.Add(pause)
	if !c.isValid() {
		return // the callers report the error
	}
	if now.Sub(c.logged) >= logEvery {
		c.logged = now
		slog.Warn("cannot renew credentials; the previous ones remain in use until they expire", "err", c.err,
			"expires", c.expires)
	}
}

// WithStatus wraps [ErrRefused] in the error of a fetch if the HTTP status of the service is a rejection.
func WithStatus(err error, status int) error {
	if status == http.StatusUnauthorized || status == http.StatusForbidden {
		return fmt.Errorf("%w: %w", ErrRefused, err)
	}
	return err
}
