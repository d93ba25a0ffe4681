package retention

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
)

var (
	quiet    = slog.New(slog.DiscardHandler)
	now      = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	fallback = Setting{Period: 336 * time.Hour}
	written  = Settings{
		Setting{Period: 2160 * time.Hour, Source: ConfigFile},
		map[string]Setting{"audit": {Period: 8760 * time.Hour, Source: Tenant}},
	}
)

func expect(t *testing.T, r *Record, tenantID string, configured Setting, want time.Duration) {
	t.Helper()
	if got := r.Of(tenantID, configured).Period; got != want {
		t.Errorf("tenant %s with %+v: got %v, want %v", tenantID, configured, got, want)
	}
}

func TestGoldenFile(t *testing.T) {
	b := new(catalogtest.Bucket)
	err := NewRecord(b, quiet).Update(t.Context(), now, written)
	got, readErr := bucket.ReadAll(t.Context(), b, ObjectName, maxObject)
	want, goldenErr := os.ReadFile("testdata/settings-v1.json")
	if err := errors.Join(err, readErr, goldenErr); err != nil || !bytes.Equal(got, want) {
		t.Fatalf("got %s and %v, want %s", got, err, want)
	}
	r := NewRecord(b, quiet)
	if err := r.Update(t.Context(), now, Settings{Shared: fallback}); err != nil {
		t.Fatal(err)
	}
	expect(t, r, "audit", fallback, 8760*time.Hour)
	expect(t, r, "other", fallback, 2160*time.Hour)
	// The file does not say which section has set the retention, so it may have been overrides.defaults.
	expect(t, r, "other", Setting{Period: time.Hour, Source: ConfigFile, InWorker: true}, 2160*time.Hour)
}

func TestNoDefaultAppliesWithoutTheRecord(t *testing.T) {
	b := new(catalogtest.Bucket)
	if err := NewRecord(b, quiet).Update(t.Context(), now, written); err != nil {
		t.Fatal(err)
	}
	r := NewRecord(b, quiet)
	b.Before = func(string, string) error { return bucket.ErrDown }
	if err := r.Update(t.Context(), now, Settings{Shared: fallback}); !errors.Is(err, bucket.ErrDown) {
		t.Errorf("got %v, want the error of the bucket", err)
	}
	expect(t, r, "other", fallback, 0)
	expect(t, r, "audit", Setting{Period: time.Hour, Source: Tenant}, time.Hour)

	b.Before = nil
	damage := func(raw []byte) []byte { return bytes.Replace(raw, []byte("7776"), []byte("0776"), 1) }
	err := errors.Join(b.Damage(ObjectName, damage), r.Update(t.Context(), now, Settings{Shared: fallback}))
	if err != nil {
		t.Fatal(err)
	}
	expect(t, r, "other", fallback, 0)
	expect(t, r, "other", Setting{Period: time.Hour, Source: ConfigFile, InWorker: true}, time.Hour)
}

func TestSettingOutlastsAFailedWrite(t *testing.T) {
	b := &catalogtest.Bucket{Before: func(op, _ string) error {
		if op == "put" {
			return bucket.ErrDown
		}
		return nil
	}}
	r := NewRecord(b, quiet)
	if err := r.Update(t.Context(), now, written); !errors.Is(err, bucket.ErrDown) {
		t.Errorf("got %v, want the error of the bucket", err)
	}
	b.Before = nil
	next, lost := NewRecord(b, quiet), Settings{Shared: fallback}
	if err := errors.Join(r.Update(t.Context(), now, lost), next.Update(t.Context(), now, lost)); err != nil {
		t.Fatal(err)
	}
	expect(t, next, "audit", fallback, 8760*time.Hour)
}
