package load_test

import (
	"context"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/judge/load"
	"github.com/ringctl/ringctl/internal/judge/load/loadtest"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

func measure(t *testing.T, c *loadtest.Cluster) *load.Report {
	t.Helper()
	r, err := c.Meter().Measure(t.Context(), c.Snapshot(), time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// TestPredictionsComeTrue makes the predicted change in the simulation, and measures again.
func TestPredictionsComeTrue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for seed := range uint64(testsize.Of(100)) {
			random, c := rand.New(rand.NewPCG(seed, 1)), loadtest.New(seed)
			for _, zone := range [][]string{{"", "", ""}, {"a", "b", "c"}}[seed%2] {
				c.Add(3+random.IntN(3), 16+random.IntN(100), zone)
			}
			for n := range 1 + random.IntN(5) {
				c.Tenants = append(c.Tenants,
					loadtest.Tenant{ID: fmt.Sprint("t", n), Rate: 100 + random.IntN(3000), Shard: 3 * random.IntN(3)})
			}
			w := model.WhatIf{Ring: "ingester", Tenants: []string{"t0"}, ShardSize: new(3 * random.IntN(4)),
				Remove: []string{"ingester-4", "ingester-8"}[:random.IntN(3)]}
			p := measure(t, c).Predict(w)
			c.Tenants[0].Shard = *w.ShardSize
			for _, id := range w.Remove {
				delete(c.Ring.Instances, id)
			}
			after := measure(t, c)
			for _, m := range after.Ring("ingester").Instances {
				if got := p.After[m.ID]; math.Abs(got-*m.Rate) > 0.1**m.Rate+30 {
					t.Errorf("seed %d: got the prediction %.0f for %s, want about %.0f", seed, got, m.ID, *m.Rate)
				}
			}
			if len(p.Limits) != len(c.Tenants) {
				t.Errorf("seed %d: got %d limits, want one for each of %d tenants", seed, len(p.Limits), len(c.Tenants))
			}
			for _, l := range p.Limits {
				if want := after.Tenant(l.After.Tenant).Limit; math.Abs(l.After.Share()/want.Share()-1) > 0.1 {
					t.Errorf("seed %d: got the prediction %s, want about %s", seed, l.After, want)
				}
			}
		}
	})
}

func TestRatesAcrossARestartAreUnknown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := loadtest.New(1)
		c.Add(3, 8, "")
		c.Tenants = []loadtest.Tenant{{ID: "a", Rate: 300}}
		s, m := c.Snapshot(), c.Meter()
		for i, want := range []string{"unknown", "300", "unknown", "300"} {
			if i == 2 {
				c.Started = time.Now()
			}
			<-time.After(time.Minute)
			r, err := m.Read(t.Context(), s)
			if err != nil {
				t.Fatal(err)
			}
			instance, tenant := load.Cell(r.Member("ingester", "ingester-0").Rate, ""), r.Tenant("a").RateText()
			if instance != want || tenant != want {
				t.Errorf("reading %d: got %s for the instance and %s for the tenant, want %s", i, instance, tenant, want)
			}
		}
	})
}

// BenchmarkTenants measures 300 ingesters with 2,000 tenants over HTTP, as ringctl tenants does. Time and memory
// include the window of five seconds and the simulated servers.
func BenchmarkTenants(b *testing.B) {
	for _, shard := range []int{30, 0} {
		b.Run(fmt.Sprint("shard=", shard), func(b *testing.B) {
			c := loadtest.Large(shard)
			s, m := c.Snapshot(), c.Meter()
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				_ = c.WriteMetrics(w, r.URL.Path) // the meter notices it
			}))
			defer server.Close()
			m.Open = func(_ context.Context, url string) (io.ReadCloser, error) {
				resp, err := server.Client().Get(server.URL + url)
				if err != nil {
					return nil, err
				}
				return resp.Body, nil
			}
			for b.Loop() {
				r, err := m.Measure(b.Context(), s, load.DefaultWindow)
				if err != nil || len(r.Tenants) != len(c.Tenants) || len(r.Unread) > 0 {
					b.Fatalf("got an incomplete report (%v), want all tenants and instances", err)
				}
			}
			var memory runtime.MemStats
			runtime.ReadMemStats(&memory)
			b.ReportMetric(float64(memory.Sys)/1e6, "MB-from-OS")
		})
	}
}
