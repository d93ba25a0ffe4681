package retention

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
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
	// runsFor is the time after its last write for which a worker may still run. It covers a clock that is ahead.
	runsFor = 15 * time.Minute
)

// Claim says which retention a backend worker applies.
type Claim struct {
	Version  int    `json:"version"`
	Instance string `json:"instance"`
	// Installation is the same for all workers of a cluster. A claim without it counts only while its worker runs.
	Installation string `json:"installation,omitempty"`
	Stopped      bool   `json:"stopped,omitempty"`
	Settings

	Renewed time.Time `json:"-"`
	// IsLeftover says that the worker no longer runs.
	IsLeftover bool `json:"-"`
}

// Workers follows the other backend workers of a bucket.
//
// Two installations that were given one bucket share no ring, so each believes that it owns every block. The bucket is
// the only place where they can meet. Each worker publishes its retention there, and applies the longest of all.
//
// A claim outlives its worker, because an installation that is down still wants its traces. It ends when a worker of
// the same installation or one that keeps at least as much takes its place, or when all that it has kept has expired.
type Workers struct {
	b      bucket.Bucket
	name   string
	own    Claim                            // only Update and Leave use it
	others atomic.Pointer[map[string]Claim] // nil until the bucket has been read
}

// NewWorkers returns the Workers of an instance. With the same arguments, it replaces its claim after a restart.
func NewWorkers(b bucket.Bucket, installation, instance, dir string) *Workers {
	name := fmt.Sprintf("%s%08x", WorkerPrefix, checksum.Of([]byte(installation+"\n"+instance+"\n"+dir)))
	return &Workers{b: b, name: name, own: Claim{Instance: instance, Installation: installation}}
}

// Others returns the claims of the other workers that count, by the names of their objects.
func (w *Workers) Others() map[string]Claim { return *cmp.Or(w.others.Load(), new(map[string]Claim)) }

// Extend returns a setting with the longest retention and the largest size that any worker has for the tenant.
func (w *Workers) Extend(tenantID string, own Setting) Setting {
	if w.others.Load() == nil {
		return Setting{}
	}
	for _, c := range w.Others() {
		claimed := c.Of(tenantID)
		own.Period = Longer(own.Period, claimed.Period)
		if isLess(own.Size.Bytes, claimed.Size.Bytes) {
			own.Size = claimed.Size
		}
	}
	return own
}

// Update reads the other claims and then renews this one, so that the retention also applies on a full disk.
func (w *Workers) Update(ctx context.Context, now time.Time, own Settings) error {
	var objects []bucket.Object
	var newest time.Time // by the bucket's clock; a worker whose own clock is ahead must not end claims
	err := w.b.List(ctx, WorkerPrefix, func(o bucket.Object) error {
		if o.Modified.After(newest) {
			newest = o.Modified
		}
		if o.Name != w.name {
			objects = append(objects, o)
		}
		return nil
	})
	if err != nil {
		return err
	}
	others := map[string]Claim{}
	var ended []string
	for _, o := range objects {
		c, err := readClaim(ctx, w.b, o)
		if errors.Is(err, bucket.ErrNotFound) {
			continue
		} else if err != nil {
			return err
		}
		age := min(now.Sub(o.Modified), newest.Sub(o.Modified))
		c.IsLeftover = c.Stopped || age >= runsFor
		if c.IsLeftover && !w.mustKeep(&c, age, own) {
			ended = append(ended, o.Name)
		} else {
			others[o.Name] = c
		}
	}
	w.others.Store(&others)
	if own.Shared == (Setting{}) { // the settings have not been read, and a claim without a limit would never end
		return nil
	}
	w.own.Version = version
	w.own.Settings = own
	if err := write(ctx, w.b, w.name, w.own); err != nil {
		return err
	}
	for _, name := range ended { // only now, because the own claim takes their place
		_ = w.b.Delete(ctx, name) // the next update tries again
	}
	return nil
}

// mustKeep reports whether the claim of a worker that no longer runs protects spans that the own settings would delete.
func (w *Workers) mustKeep(c *Claim, age time.Duration, own Settings) bool {
	if c.Installation == "" || c.Installation == w.own.Installation {
		return false
	}
	tenants := slices.Concat(slices.Collect(maps.Keys(c.Tenants)), slices.Collect(maps.Keys(own.Tenants)))
	tenants = append(tenants, "") // stands for the tenants without an entry
	return slices.ContainsFunc(tenants, func(id string) bool {
		claimed := c.Of(id)
		applied := own.Of(id)
		keepsMore := isLess(applied.Period, claimed.Period) || isLess(applied.Size.Bytes, claimed.Size.Bytes)
		return keepsMore && (claimed.Period <= 0 || age < claimed.Period)
	})
}

func readClaim(ctx context.Context, b bucket.Bucket, o bucket.Object) (Claim, error) {
	var c Claim
	raw, err := bucket.ReadAll(ctx, b, o.Name, maxObject)
	if err != nil {
		return c, err
	}
	if checksum.CheckJSON(raw) != nil || json.Unmarshal(raw, &c) != nil {
		c = Claim{} // it may have had any retention
	}
	c.Renewed = o.Modified
	return c, nil
}

// Leave notes that the worker has stopped, so that the other workers of its installation end its claim at once.
func (w *Workers) Leave(ctx context.Context) error {
	if w.own.Version == 0 { // it has claimed nothing
		return nil
	}
	last := w.own
	last.Stopped = true
	return write(ctx, w.b, w.name, last)
}
