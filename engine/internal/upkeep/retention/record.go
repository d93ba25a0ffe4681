package retention

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/support/checksum"
)

const (
	// Prefix starts the name of the record in the bucket.
	Prefix = "~retention/"
	// ObjectName is the name of the record.
	ObjectName = Prefix + "settings.json"
	version    = 1
	maxObject  = 64 << 20

	// rereadAfter is the age at which the record is read again, for what other workers have written.
	rereadAfter = time.Minute
	// remindAfter separates the warnings about one missing setting.
	remindAfter = time.Hour
)

type document struct {
	Version int `json:"version"`
	Settings
}

// Record follows the settings that have applied to a bucket.
type Record struct {
	b       bucket.Bucket
	log     *slog.Logger
	applied atomic.Pointer[Settings] // nil until the bucket has been read

	// Only Update uses these.
	configured        Settings
	updated, reminded time.Time
	unsaved           bool // the last write has failed
}

// NewRecord returns a Record that has not read the bucket yet.
func NewRecord(b bucket.Bucket, log *slog.Logger) *Record { return &Record{b: b, log: log} }

// Of returns the setting that applies to a tenant with a configured one. Until the record has been read, any tenant
// may have had higher limits, so only a tenant's own setting applies.
func (r *Record) Of(tenantID string, configured Setting) Setting {
	earlier := Setting{Source: Tenant, Size: Size{Source: Tenant}}
	if applied := r.applied.Load(); applied != nil {
		earlier = applied.Of(tenantID)
	}
	return configured.after(earlier)
}

// Update reads the record and notes the configured settings in it, if they have changed or the last update is old.
// Calls must not overlap.
func (r *Record) Update(ctx context.Context, now time.Time, configured Settings) error {
	isNew := !configured.equal(r.configured)
	if !isNew && !r.unsaved && now.Sub(r.updated) < rereadAfter {
		return nil
	}
	stored, err := read(ctx, r.b, ObjectName, r.log)
	if err != nil {
		return fmt.Errorf("read the retention that was set: %w", err)
	}
	earlier := stored
	if r.unsaved { // the setting may have gone missing since
		earlier = *r.applied.Load()
	}
	next := configured.after(earlier)
	r.applied.Store(&next)
	if isNew || now.Sub(r.reminded) >= remindAfter {
		r.configured, r.reminded = configured, now
		r.warn(configured, next)
	}
	r.unsaved = true
	neverSet := !stored.Shared.isWritten() && !next.Shared.isWritten()
	if !next.equal(stored) && (!neverSet || !maps.Equal(next.Tenants, stored.Tenants)) {
		if err := write(ctx, r.b, ObjectName, document{version, next}); err != nil {
			return fmt.Errorf("record the configured retention: %w", err)
		}
	}
	r.updated, r.unsaved = now, false
	return nil
}

// Applied returns the settings that apply. They have no limit until the record has been read.
func (r *Record) Applied() Settings { return *cmp.Or(r.applied.Load(), new(Settings)) }

func write(ctx context.Context, b bucket.Bucket, name string, value any) error {
	raw, err := json.Marshal(value)
	if err != nil {
		return err
	}
	raw = checksum.AddToJSON(raw)
	return b.Put(ctx, name, bytes.NewReader(raw), int64(len(raw)))
}

// Read returns the settings of a record, or of its copy under another name.
func Read(ctx context.Context, b bucket.Bucket, name string) (Settings, error) {
	return read(ctx, b, name, slog.New(slog.DiscardHandler))
}

// read returns the stored settings. A damaged record may have had any retention, so it stands for one without a limit,
// which every written value replaces.
func read(ctx context.Context, b bucket.Bucket, name string, log *slog.Logger) (Settings, error) {
	raw, err := bucket.ReadAll(ctx, b, name, maxObject)
	switch {
	case errors.Is(err, bucket.ErrNotFound):
		return Settings{}, nil
	case err != nil && !errors.Is(err, bucket.ErrTooLarge):
		return Settings{}, err
	}
	var d document
	if err != nil || checksum.CheckJSON(raw) != nil || json.Unmarshal(raw, &d) != nil || d.Version != version {
		log.Warn("the record of the retention is damaged; the default retention is not applied; "+
			"set block_retention explicitly", "object", name)
		return Settings{Shared: Setting{Source: ConfigFile, InWorker: true}}, nil
	}
	return d.Settings, nil
}

// warn logs the settings that apply in place of the configured ones.
func (r *Record) warn(configured, applied Settings) {
	for _, id := range append([]string{"*"}, slices.Sorted(maps.Keys(applied.Tenants))...) {
		kept, fallback := applied.Of(id), configured.Of(id)
		if kept.Period != fallback.Period {
			key := kept.key()
			if id != "*" { // a tenant with an entry may not inherit a shorter retention, see [Configuration.Of]
				key = Tenant.key("block_retention")
			}
			r.log.Warn("a retention that was set is missing from the configuration, and still applies; to change it, set "+
				key, "tenant", id, "retention", max(kept.Period, 0), "ignored_fallback", fallback.Period)
		}
		if kept.Size != fallback.Size {
			r.log.Warn("a size limit that was set is missing from the configuration, and still applies; to change it, set "+
				kept.Size.Source.key("max_stored_bytes"), "tenant", id, "bytes", kept.Size.Bytes,
				"ignored_fallback", fallback.Size.Bytes)
		}
	}
}
