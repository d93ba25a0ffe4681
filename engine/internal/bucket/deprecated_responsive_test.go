package bucket

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// slowBucket responds after a delay. A negative delay is forever.
type slowBucket struct {
	Bucket
	delay atomic.Int64
}

func (b *slowBucket) wait(ctx context.Context) error {
	delay := time.Duration(b.delay.Load())
	if delay < 0 {
		<-ctx.Done()
		return ctx.Err()
	}
	select {
	case <-time.After(delay):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (b *slowBucket) ReadAt(ctx context.Context, _ string, p []byte, _ int64) (int, error) {
	return len(p), b.wait(ctx)
}

func (b *slowBucket) Get(ctx context.Context, _ string) (io.ReadCloser, error) {
	return io.NopCloser(bytes.NewReader(nil)), b.wait(ctx)
}

func (b *slowBucket) Stat(ctx context.Context, _ string) (Object, error) {
	return Object{}, b.wait(ctx)
}

func TestResponsive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := &slowBucket{}
		store.delay.Store(int64(20 * time.Millisecond))
		b := NewResponsive(store, slog.New(slog.DiscardHandler))
		defer b.Close()
		// check reads in both ways.
		check := func(step string, within time.Duration, want error) {
			t.Helper()
			for _, read := range []func() error{
				func() error { _, err := b.ReadAt(t.Context(), "x", make([]byte, 8), 0); return err },
				func() error {
					body, err := b.Get(t.Context(), "x")
					if err == nil {
						err = body.Close()
					}
					return err
				},
			} {
				began := time.Now()
				err := read()
				if took := time.Since(began); took > within || !errors.Is(err, want) {
					t.Errorf("%s: %v after %s, want %v within %s", step, err, took, want, within)
				}
			}
		}
		check("healthy", 20*time.Millisecond, nil)

		store.delay.Store(-1)
		check("hanging", minPatience, ErrNotResponding)
		check("known to hang", 0, ErrNotResponding)

		store.delay.Store(int64(3 * time.Second)) // slow, but it works
		time.Sleep(probeTimeout + probeInterval + 7*time.Second)
		check("slow", 3*time.Second, nil)

		store.delay.Store(-1)
		check("hanging after it was slow", maxPatience, ErrNotResponding)
	})
}

// A read that takes long while the store serves others is not a sign that the store is down.
func TestResponsiveUnderLoad(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := &slowBucket{}
		store.delay.Store(int64(100 * time.Millisecond))
		b := NewResponsive(store, slog.New(slog.DiscardHandler))
		defer b.Close()
		large := make(chan error)
		go func() {
			_, err := b.ReadAt(t.Context(), "x", nil, 0)
			large <- err
		}()
		synctest.Wait()
		store.delay.Store(int64(2 * time.Second))
		go func() {
			_, err := b.ReadAt(t.Context(), "x", nil, 0)
			large <- err
		}()
		synctest.Wait()
		store.delay.Store(int64(100 * time.Millisecond))
		for range 25 {
			if _, err := b.ReadAt(t.Context(), "x", nil, 0); err != nil {
				t.Fatal(err)
			}
		}
		for range 2 {
			if err := <-large; err != nil {
				t.Error(err)
			}
		}
	})
}
