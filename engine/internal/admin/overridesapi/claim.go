package overridesapi

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/internal/support/backoff"
	"github.com/ringctl/ringctl/internal/support/clock"
)

const (
	// claimPrefix precedes "<tenant>/<random text>" in the name of an empty object.
	claimPrefix = folder + "~claims/"
	// changeTimeout bounds a change, with the wait for other claims.
	changeTimeout = 20 * time.Second
	// claimLife is the age at which a claim belongs to a process that has died.
	claimLife = 3 * changeTimeout
)

var errClaimed = errors.New("another change of these overrides is in progress; try again in a minute")

// claim keeps all other processes from changing the settings of a tenant, until release is called. ctx must end within
// changeTimeout.
//
// Not every store has conditional writes. Instead, a process writes a claim, and then lists the claims. Of two
// processes, the one that lists later sees both claims, so they never both go on. A process that sees another claim
// withdraws its own, and tries again after a random pause.
func claim(ctx context.Context, b bucket.Bucket, id string) (release func(), _ error) {
	pauses := backoff.Policy{First: 50 * time.Millisecond, Max: 2 * time.Second, Jitter: 0.9}
	for try := 0; ; try++ {
		name := claimPrefix + id + "/" + rand.Text()
		release = func() {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), changeTimeout)
			defer cancel()
			_ = b.Delete(ctx, name) // it expires otherwise
		}
		isAlone, err := tryClaim(ctx, b, id, name)
		if isAlone {
			return release, nil
		}
		release()
		if err != nil {
			return nil, fmt.Errorf("claim the overrides: %w", err)
		}
		if clock.Sleep(ctx, pauses.Delay(try)) != nil {
			return nil, errClaimed
		}
	}
}

// tryClaim writes a claim, and reports whether it is the only one. Only the clock of the store decides about ages.
func tryClaim(ctx context.Context, b bucket.Bucket, id, name string) (isAlone bool, _ error) {
	if err := b.Put(ctx, name, strings.NewReader(""), 0); err != nil {
		return false, err
	}
	written := map[string]time.Time{}
	err := b.List(ctx, claimPrefix+id+"/", func(o bucket.Object) error {
		written[o.Name] = o.Modified
		return nil
	})
	if err != nil {
		return false, err
	}
	now, isListed := written[name]
	if !isListed {
		return false, errors.New("the store does not list a new object; tempod needs consistent listings")
	}
	delete(written, name)
	for other, at := range written {
		if now.Sub(at) < claimLife {
			return false, nil
		}
		_ = b.Delete(ctx, other) // the next change tries again
	}
	return true, nil
}
