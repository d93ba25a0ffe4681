package renewing

import (
	"context"
	"errors"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// The service works, fails and hangs at random. Whatever it does, a caller gets the latest credentials without delay
// until they end, never gets expired ones, and otherwise learns the cause.
func TestValidCredentialsStayInUse(t *testing.T) {
	const works, fails, hangs = 0, 1, 2
	for seed := range uint64(20) {
		synctest.Test(t, func(t *testing.T) {
			var mu sync.Mutex
			var state int
			var latest time.Time
			c := New("test", func(ctx context.Context) (time.Time, time.Time, error) {
				mu.Lock()
				now, end := state, time.Now().Add(10*time.Minute)
				if now == works {
					latest = end
				}
				mu.Unlock()
				if now == works {
					return end, end, nil
				}
				if now == hangs {
					<-ctx.Done()
				}
				return time.Time{}, time.Time{}, errors.New("overloaded")
			})
			random := rand.New(rand.NewPCG(seed, 0))
			for range 300 {
				time.Sleep(fetchTimeout + time.Duration(1+random.IntN(90))*time.Second + time.Millisecond)
				mu.Lock()
				if random.IntN(8) == 0 {
					state = random.IntN(3)
				}
				wasValid := time.Now().Add(patience).Before(latest)
				mu.Unlock()
				began := time.Now()
				got, err := c.Get(t.Context())
				switch {
				case wasValid && (err != nil || time.Since(began) > patience):
					t.Fatalf("seed %d: got %v after %v, want the valid credentials", seed, err, time.Since(began))
				case err == nil && !got.After(time.Now()):
					t.Fatalf("seed %d: got expired credentials", seed)
				case err != nil && state == works:
					t.Fatalf("seed %d: got %v from a service that works", seed, err)
				case err != nil && (!errors.Is(err, ErrUnavailable) || !strings.Contains(err.Error(), "overloaded")):
					t.Fatalf("seed %d: got %v, want an outage with its cause", seed, err)
				}
			}
			time.Sleep(fetchTimeout) // the last fetch may hang
		})
	}
}

func TestARejectionIsNoOutage(t *testing.T) {
	for status, isOutage := range map[int]bool{http.StatusForbidden: false, http.StatusServiceUnavailable: true} {
		_, err := New("test", func(context.Context) (int, time.Time, error) {
			return 0, time.Time{}, WithStatus(errors.New("no"), status)
		}).Get(t.Context())
		if errors.Is(err, ErrUnavailable) != isOutage {
			t.Errorf("status %d: got %v, want an outage: %t", status, err, isOutage)
		}
	}
}
