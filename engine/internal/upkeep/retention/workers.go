package retention

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/support/checksum"
)

const (
	// WorkerPrefix starts the names of the objects by which backend workers say that they use a bucket.
	WorkerPrefix = "~workers/"
	// RenewEvery is the longest time between two writes of such an object.
	RenewEvery = time.Minute
	// claimFor is the time for which the object of a worker that was killed counts. It covers a clock that is ahead.
	claimFor = 15 * time.Minute
)

// Claim says which retention a running backend worker applies.
type Claim struct {
	Version  int    `json:"version"`
	Instance string `json:"instance"`
	Settings

	Renewed time.Time `json:"-"`
}

// Workers follows the other backend workers of a bucket.
//
// Two installations that were given one bucket share no ring, so each believes that it owns every block. The bucket is
// the only place where they can meet. Each worker publishes its retention there, and applies the longest of all.
type Workers struct {
	b        bucket.Bucket
	instance string
	name     string
	others   atomic.Pointer[map[string]Claim] // nil until the bucket has been read
}

// NewWorkers returns the Workers of an instance. With the same directory, it replaces its claim after a crash.
func NewWorkers(b bucket.Bucket, instance, dir string) *Workers {
	name := fmt.Sprintf("%s%08x", WorkerPrefix, checksum.Of([]byte(instance+"\n"+dir)))
	return &Workers{b: b, instance: instance, name: name}
}

// Others returns the claims of the other workers, by the names of their objects.
func (w *Workers) Others() map[string]Claim { return *cmp.Or(w.others.Load(), new(map[string]Claim)) }

// Period returns the longest of a retention and those that other workers have for the tenant; 0 for no limit.
func (w *Workers) Period(tenantID string, own time.Duration) time.Duration {
	if w.others.Load() == nil {
		return 0
	}
	for _, c := range w.Others() {
		own = Longer(own, c.Of(tenantID).Period)
	}
	return own
}

// Update reads the other claims and then renews this one, so that the retention also applies on a full disk.
func (w *Workers) Update(ctx context.Context, now time.Time, own Settings) error {
	others := map[string]Claim{}
	var objects []bucket.Object
	err := w.b.List(ctx, WorkerPrefix, func(o bucket.Object) error {
		objects = append(objects, o)
		return nil
	})
	if err != nil {
		return err
	}
	var newest time.Time // by the bucket's clock; a worker whose own clock is ahead must not delete live claims
	for _, o := range objects {
		if o.Modified.After(newest) {
			newest = o.Modified
		}
	}
	for _, o := range objects {
		if age := now.Sub(o.Modified); min(age, newest.Sub(o.Modified)) > 24*time.Hour {
			_ = w.b.Delete(ctx, o.Name) // the next update tries again
		} else if age < claimFor && o.Name != w.name {
			if others[o.Name], err = readClaim(ctx, w.b, o); err != nil {
				return err
			}
		}
	}
	w.others.Store(&others)
	return write(ctx, w.b, w.name, Claim{Version: version, Instance: w.instance, Settings: own})
}

func readClaim(ctx context.Context, b bucket.Bucket, o bucket.Object) (Claim, error) {
	c := Claim{Renewed: o.Modified}
	raw, err := bucket.ReadAll(ctx, b, o.Name, maxObject)
	if err != nil && !errors.Is(err, bucket.ErrNotFound) {
		return c, err
	}
	if checksum.CheckJSON(raw) != nil || json.Unmarshal(raw, &c) != nil {
		c.Settings = Settings{} // it may have had any retention
	}
	return c, nil
}

// ReadClaims returns the claims that were renewed after a time.
func ReadClaims(ctx context.Context, b bucket.Bucket, after time.Time) (claims []Claim, _ error) {
	var objects []bucket.Object
	err := b.List(ctx, WorkerPrefix, func(o bucket.Object) error {
		if o.Modified.After(after) {
			objects = append(objects, o)
		}
		return nil
	})
	for i := 0; err == nil && i < len(objects); i++ {
		var c Claim
		if c, err = readClaim(ctx, b, objects[i]); err == nil {
			claims = append(claims, c)
		}
	}
	return claims, err
}

// Leave withdraws the claim.
func (w *Workers) Leave(ctx context.Context) error { return w.b.Delete(ctx, w.name) }
