package recent

import (
	"context"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket/diskspace"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/wal"
)

// Config configures a store. Zero values mean the defaults, which suit a laptop.
type Config struct {
	// Dir is the folder of the log and the blocks.
	Dir string
	// MaxRows cuts a head at this number of spans. Default 131,072.
	MaxRows int
	// MaxAge cuts a head when its oldest span is this old. Default 5m.
	MaxAge time.Duration
	// HoldBack keeps traces that got a span this recently out of a cut by age, so that
	// few traces are split. Default 5s.
	HoldBack time.Duration
	// TenantBytes and NodeBytes bound the spans, in OTLP bytes, that are not yet in a
	// block. Defaults 128 MiB and 256 MiB.
	TenantBytes, NodeBytes int64
	// Scarce reports whether the process is close to its memory limit. The store then makes do with a quarter of
	// NodeBytes, and frees large buffers instead of reusing them. It may be nil.
	Scarce func() bool
	// Limits returns the limits of a tenant and is called for each push; nil means no
	// limits.
	Limits func(tenantID string) Limits
	// PushWait bounds how long a push waits for room before it is refused. Default 2s.
	PushWait time.Duration
	// KeepLocal keeps an uploaded block here until every querier finds it in the
	// bucket. Default 15m.
	KeepLocal time.Duration
	// Upload copies a finished block to the bucket; nil keeps blocks here for good. It
	// may be called again for the same block after an error or a crash.
	Upload func(ctx context.Context, tenantID, dir string, m *block.Meta) error
	// FlushConcurrency is the number of tenants that Flush and Run work on at once. Above 1, Upload is called
	// concurrently for small blocks of different tenants. Default 1.
	FlushConcurrency int
	// Tick is the period of all checks for age. Default 1s.
	Tick time.Duration
	// Level is the zstd level of blocks. Default 1, because they will be merged.
	Level int
	// CacheBytes bounds the cache for reading local blocks. Default 32 MiB.
	CacheBytes int64
	// Cache takes its place if it is not nil. Several stores may share it.
	Cache *block.Cache
	// Count gets a function that returns the bytes that count against NodeBytes. Close calls stop. It may be nil.
	Count func(reserved func() int64) (stop func())
	// Now replaces time.Now.
	Now func() time.Time
	// WAL is handed to the log.
	WAL wal.Options
	// Disk is the file system of Dir, whose reserve pushes leave free, and BucketDisk that of a local bucket. Blocks are
	// kept small enough for both. Nil: it has room for everything.
	Disk, BucketDisk *diskspace.Disk
	// Removed reports whether an uploaded block has left the bucket again. While Disk is short of space, the copy of
	// such a block is removed early. It may be nil.
	Removed func(ctx context.Context, tenantID string, id block.ID) bool
	// BlockID returns the ID of the block that the current spans of a tenant will become. Set it when the spans come from
	// a log elsewhere that keeps them: the store then starts empty, logs nothing, and cuts heads only in CutAll and Flush.
	// The spans between two such calls are accepted even above TenantBytes and NodeBytes, so the caller must bound them.
	BlockID func(tenantID string) block.ID
}

// isScratch reports whether the next start discards the folder, so that nothing needs to wait for the disk.
func (c *Config) isScratch() bool { return c.BlockID != nil }

func (c *Config) setDefaults() {
	def := func(v *int64, d int64) {
		if *v <= 0 {
			*v = d
		}
	}
	dur := func(v *time.Duration, d time.Duration) {
		if *v <= 0 {
			*v = d
		}
	}
	if c.MaxRows <= 0 {
		c.MaxRows = 131072
	}
	dur(&c.MaxAge, 5*time.Minute)
	dur(&c.HoldBack, 5*time.Second)
	dur(&c.PushWait, 2*time.Second)
	dur(&c.KeepLocal, 15*time.Minute)
	dur(&c.Tick, time.Second)
	def(&c.TenantBytes, 128<<20)
	def(&c.NodeBytes, 256<<20)
	def(&c.CacheBytes, 32<<20)
	c.FlushConcurrency = max(c.FlushConcurrency, 1)
	if c.Level <= 0 {
		c.Level = 1
	}
	if c.Limits == nil {
		c.Limits = func(string) Limits { return Limits{} }
	}
	if c.Scarce == nil {
		c.Scarce = func() bool { return false }
	}
	if c.Cache == nil {
		c.Cache = block.NewCache(c.CacheBytes)
	}
	if c.Count == nil {
		c.Count = func(func() int64) func() { return func() {} }
	}
	if c.Now == nil {
		c.Now = time.Now
	}
}
