package overridesapi

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/support/checksum"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/support/slowlock"
)

const (
	// temporaryID takes the place of a tenant in the names of the document and of its claims.
	temporaryID     = "~temporary"
	temporaryObject = folder + temporaryID + ".json"
	// maxTemporary bounds the document in bytes.
	maxTemporary = 4 << 20
	// RetryEvery is the pause after a failed reading, and between the readings of a process without gossip.
	RetryEvery = 5 * time.Second
)

// temporaryDocument is the stored form of all temporary overrides.
type temporaryDocument struct {
	Version   int                 `json:"version"`
	Overrides []traceapi.Override `json:"overrides"`
}

var errDamaged = errors.New(temporaryObject + " in the bucket is damaged; remove it, and set the overrides again")

// Temporary holds the overrides that operators have set for a while. They are one document, so following them costs
// each process one request. It is safe for concurrent use.
type Temporary struct {
	bucket bucket.Bucket
	apply  func([]traceapi.Override)
	log    *slog.Logger

	// access is held from a reading or writing of the document until it is applied, so that an older version never
	// replaces a newer one.
	access slowlock.Mutex

	mu      sync.Mutex
	isKnown bool // the document has been read
	current []traceapi.Override
	expiry  *time.Timer
}

// NewTemporary returns the temporary overrides in b. It calls apply with those in force after each change or expiry.
func NewTemporary(b bucket.Bucket, apply func([]traceapi.Override), log *slog.Logger) *Temporary {
	return &Temporary{bucket: b, apply: apply, log: log}
}

// Run reads the document at once and then in every period, until ctx ends. With a period of 0, it stops reading after
// the first success, which suits a process that makes all changes itself.
func (t *Temporary) Run(ctx context.Context, period time.Duration) error {
	defer t.stopExpiry()
	for hasFailed := false; ; {
		var next <-chan time.Time
		err := t.Reload(ctx)
		if err != nil {
			next = time.After(RetryEvery)
		} else if period > 0 {
			next = time.After(period)
		}
		if err != nil && !hasFailed && ctx.Err() == nil {
			t.log.Warn("temporary overrides cannot be read; the previous ones remain until they expire", "err", err)
		}
		hasFailed = err != nil
		select {
		case <-ctx.Done():
			return nil
		case <-next:
		}
	}
}

// Reload reads the document, and applies it.
func (t *Temporary) Reload(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	if err := t.access.LockContext(ctx); err != nil {
		return err
	}
	defer t.access.Unlock()
	stored, err := t.read(ctx)
	if err == nil {
		t.set(stored)
	}
	return err
}

// read returns the stored overrides that have not expired.
func (t *Temporary) read(ctx context.Context) ([]traceapi.Override, error) {
	text, err := bucket.ReadAll(ctx, t.bucket, temporaryObject, maxTemporary)
	if errors.Is(err, bucket.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var stored temporaryDocument
	if err := cmp.Or(checksum.CheckJSON(text), json.Unmarshal(text, &stored)); err != nil {
		return nil, fmt.Errorf("%w: %w", errDamaged, err)
	}
	if stored.Version != 1 {
		return nil, fmt.Errorf("%w: it has the unknown version %d", errDamaged, stored.Version)
	}
	return unexpired(stored.Overrides), nil
}

func unexpired(all []traceapi.Override) []traceapi.Override {
	now := time.Now()
	return slices.DeleteFunc(slices.Clone(all), func(o traceapi.Override) bool { return !o.Until.After(now) })
}

func (t *Temporary) set(all []traceapi.Override) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.isKnown = true
	t.enforce(all)
}

// enforce applies the overrides that have not expired, and runs again when the next one does. So an override ends on
// time even while the bucket is down. The caller holds mu.
func (t *Temporary) enforce(all []traceapi.Override) {
	if all = unexpired(all); !slices.Equal(all, t.current) {
		t.current = all
		t.apply(all)
	}
	if t.expiry != nil {
		t.expiry.Stop()
	}
	if len(all) == 0 {
		return
	}
	first := slices.MinFunc(all, func(a, b traceapi.Override) int { return a.Until.Compare(b.Until) })
	t.expiry = time.AfterFunc(time.Until(first.Until), func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.enforce(t.current)
	})
}

func (t *Temporary) stopExpiry() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.expiry != nil {
		t.expiry.Stop()
	}
}

// list returns the overrides in force, which are read-only. It reads them first if that has never succeeded.
func (t *Temporary) list(ctx context.Context) ([]traceapi.Override, error) {
	t.mu.Lock()
	current := t.current
	isKnown := t.isKnown
	t.mu.Unlock()
	if isKnown {
		return current, nil
	}
	if err := t.Reload(ctx); err != nil {
		return nil, err
	}
	return t.list(ctx)
}

// change replaces the stored overrides by what edit returns. No other process changes them in between.
func (t *Temporary) change(ctx context.Context, edit func([]traceapi.Override) ([]traceapi.Override, error)) error {
	ctx, cancel := context.WithTimeout(ctx, changeTimeout)
	defer cancel()
	release, err := claim(ctx, t.bucket, temporaryID)
	if err != nil {
		return err
	}
	defer release()
	if err := t.access.LockContext(ctx); err != nil {
		return err
	}
	defer t.access.Unlock()
	all, err := t.read(ctx)
	if err != nil {
		return err
	}
	if all, err = edit(all); err != nil {
		return err
	}
	text, err := json.Marshal(temporaryDocument{Version: 1, Overrides: all})
	if err != nil {
		return err
	}
	if text = checksum.AddToJSON(text); len(text) > maxTemporary {
		return invalid("there are too many temporary overrides; lift some, or use the overrides file")
	}
	if err := t.bucket.Put(ctx, temporaryObject, bytes.NewReader(text), int64(len(text))); err != nil {
		return err
	}
	t.set(all)
	return nil
}
