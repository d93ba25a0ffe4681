// Package overridesapi lets tenants change some of their limits over HTTP, as Tempo's user-configurable overrides do.
//
// The settings of a tenant are one JSON document in a bucket. A [Store] reads them regularly, in every process that
// applies limits. An [API] serves /api/overrides in query-frontends.
//
// Beside these documents lies that of the blocks and limits which operators set for a while; see [Temporary].
package overridesapi

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/support/checksum"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

const (
	folder   = "overrides/" // as in Tempo, so that its documents are found
	document = "/overrides.json"
	// maxDocument bounds the settings of a tenant in bytes.
	maxDocument = 1 << 20
	pollTimeout = 30 * time.Second
)

// noVersion is the version of settings that do not exist.
const noVersion = "0"

// errVersion reports that the settings have changed since the client read them.
var errVersion = errors.New("the version does not match; read the overrides again")

// errInvalid reports a stored document that is not valid. It can be replaced or removed, but not read or patched.
var errInvalid = errors.New("the stored overrides are not valid")

// Store holds the settings of all tenants. Safe for concurrent use.
type Store struct {
	bucket bucket.Bucket
	apply  func(map[string]tenant.Settings)
	log    *slog.Logger
	failed prometheus.Counter

	writing sync.Mutex // held while documents are changed or compared
	mu      sync.Mutex
	read    map[string]bucket.Object // by tenant: the document in current
	current map[string]tenant.Settings
}

// NewStore returns a store for the documents in b. It calls apply with the settings of all tenants after each change.
func NewStore(b bucket.Bucket, apply func(map[string]tenant.Settings), log *slog.Logger, reg prometheus.Registerer) *Store {
	s := &Store{bucket: b, apply: apply, log: log, read: map[string]bucket.Object{}, current: map[string]tenant.Settings{},
		failed: prometheus.NewCounter(prometheus.CounterOpts{Name: "tempo_overrides_user_configurable_overrides_reload_failed_total",
			Help: "Failed attempts to read the overrides that tenants set themselves."})}
	reg.MustRegister(s.failed)
	return s
}

// Run reads changed documents at once and then in every period, until ctx ends.
func (s *Store) Run(ctx context.Context, period time.Duration) error {
	tick := time.NewTicker(period)
	defer tick.Stop()
	for {
		if err := s.poll(ctx); err != nil && ctx.Err() == nil {
			s.failed.Inc()
			s.log.Error("user-configurable overrides could not be read; the previous ones remain in use", "err", err)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

// poll reads the documents that have changed. One that cannot be read keeps its last content.
func (s *Store) poll(ctx context.Context) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	found := map[string]bucket.Object{}
	err := s.bucket.List(ctx, folder, func(o bucket.Object) error {
		id, ok := strings.CutSuffix(strings.TrimPrefix(o.Name, folder), document)
		if ok && tenant.Valid(id) == nil {
			found[id] = o
		}
		return nil
	})
	if err != nil {
		return err
	}
	s.mu.Lock()
	known := maps.Clone(s.read)
	s.mu.Unlock()
	var errs []error
	for id, o := range found {
		if known[id] != o {
			settings, _, err := s.get(ctx, id)
			if err == nil {
				s.set(id, settings, o)
			} else if !errors.Is(err, bucket.ErrNotFound) {
				errs = append(errs, fmt.Errorf("tenant %s: %w", id, err))
			}
		}
	}
	for id := range known {
		if _, ok := found[id]; !ok {
			s.set(id, nil, bucket.Object{})
		}
	}
	return errors.Join(errs...)
}

// set replaces the settings of a tenant, nil removes them.
func (s *Store) set(id string, settings tenant.Settings, from bucket.Object) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.current = maps.Clone(s.current)
	if settings == nil {
		delete(s.current, id)
		delete(s.read, id)
	} else {
		s.current[id], s.read[id] = settings, from
	}
	s.apply(s.current)
}

// get reads the settings of a tenant and their version. The error wraps bucket.ErrNotFound if there are none.
func (s *Store) get(ctx context.Context, id string) (tenant.Settings, string, error) {
	text, err := bucket.ReadAll(ctx, s.bucket, folder+id+document, maxDocument)
	if err != nil {
		return nil, "", err
	}
	if checksum.CheckBlank(text) != nil { // people edit these documents, so their checksum cannot prove damage
		s.log.Warn("the overrides of a tenant differ from what the API stored: they were edited, or are damaged; "+
			"check them, and POST them again", "tenant", id, "version", versionOf(text))
	}
	settings, err := tenant.ParseSettings(text)
	if err != nil {
		err = fmt.Errorf("%w; replace or remove them with If-Match: %s: %w", errInvalid, versionOf(text), err)
	}
	return settings, versionOf(text), err
}

func versionOf(text []byte) string {
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:8])
}

// editFunc returns new settings, or nil to remove them.
type editFunc func(old tenant.Settings, version string) (tenant.Settings, error)

// change replaces the settings of a tenant by what edit returns, nil removes them. It returns the new settings and their
// version. No other process changes them in between.
// With keepsOld, edit builds on the old settings, which must then be valid.
func (s *Store) change(ctx context.Context, id string, keepsOld bool, edit editFunc) (tenant.Settings, string, error) {
	ctx, cancel := context.WithTimeout(ctx, changeTimeout)
	defer cancel()
	release, err := claim(ctx, s.bucket, id)
	if err != nil {
		return nil, "", err
	}
	defer release()
	s.writing.Lock()
	defer s.writing.Unlock()
	old, version, err := s.get(ctx, id)
	if errors.Is(err, bucket.ErrNotFound) {
		version, err = noVersion, nil
	}
	if err != nil && (keepsOld || !errors.Is(err, errInvalid)) {
		return nil, "", err
	}
	settings, err := edit(old, version)
	if err != nil {
		return nil, "", err
	}
	name := folder + id + document
	if settings == nil {
		if err := s.bucket.Delete(ctx, name); err != nil {
			return nil, "", err
		}
		s.set(id, nil, bucket.Object{})
		return nil, noVersion, nil
	}
	text, err := json.Marshal(settings)
	if err != nil {
		return nil, "", err
	}
	text = checksum.AddBlank(text)
	if err := s.bucket.Put(ctx, name, bytes.NewReader(text), int64(len(text))); err != nil {
		return nil, "", err
	}
	s.set(id, settings, bucket.Object{}) // the next poll reads it once more
	return settings, versionOf(text), nil
}
