package explore_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/testing/await"
	"github.com/ringctl/ringctl/internal/testing/testsize"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/explore/exploretest"
)

var (
	seeds     = flag.Int("seeds", 10, "seeds for each cause of TestCauses")
	otherAPI  = flag.String("api", "", "run TestCauses on the server with tenants at this URL, such as Tempo")
	otherOTLP = flag.String("otlp", "", "the URL of its OTLP/HTTP receiver")
)

type request = exploretest.Request

// cause is something to plant, and the row that names it.
type cause struct {
	name, query string
	hit         func(rng *rand.Rand, r request, late bool) bool
	want        string // a regular expression; "" if nothing may stand out
	spans       int
	atMiddle    bool
}

const slow, failed = "{ duration > 800ms }", "{ status = error }"

func never(*rand.Rand, request, bool) bool { return false }

func has(key string, value any) func(*rand.Rand, request, bool) bool {
	return func(_ *rand.Rand, r request, _ bool) bool { return r[key] == value }
}

// drawn gives a request an event, and one of eight values for a key. It hits those with the bad value.
func drawn(key, bad string) func(*rand.Rand, request, bool) bool {
	return func(rng *rand.Rand, r request, _ bool) bool {
		r["event:name"] = "lookup"
		r[key] = fmt.Sprint("v", rng.IntN(8))
		return r[key] == bad
	}
}

// oneCustomer gives 1 of 200 requests to a customer, a fifth of the slow ones.
func oneCustomer(rng *rand.Rand, r request, _ bool) bool {
	if rng.IntN(200) == 0 {
		r["span.customer.id"] = "c4711"
	}
	return r["span.customer.id"] == "c4711"
}

var causes = []cause{
	{name: "version", query: slow, hit: has("resource.service.version", "1.2"),
		want: `^resource.service.version = "1.2"$`},
	{name: "node", query: slow, hit: has("resource.k8s.node.name", "node-7"), want: `^resource.k8s.node.name = "node-7"$`},
	{name: "flag", query: failed, want: `^span.flag.new_cart = true$`,
		hit: func(rng *rand.Rand, r request, _ bool) bool {
			return r["span.flag.new_cart"] == true && rng.IntN(3) == 0
		}},
	{name: "number", query: slow, want: `^span.body.size >= (1[0-4]\d{3})$`,
		hit: func(_ *rand.Rand, r request, _ bool) bool { return r["span.body.size"].(int) > 12000 }},
	{name: "customer", query: slow, hit: oneCustomer, want: `^span.customer.id = "c4711"$`},
	{name: "pair", query: slow,
		want: `^span.(region = "region-1" && span.client = "client-2"|client = "client-2" && span.region = "region-1")$`,
		hit: func(_ *rand.Rand, r request, _ bool) bool {
			return r["span.region"] == "region-1" && r["span.client"] == "client-2"
		}},
	{name: "absence", query: failed, want: `^span.session = nil$`, hit: func(rng *rand.Rand, r request, _ bool) bool {
		if rng.IntN(30) == 0 {
			delete(r, "span.session")
		}
		return r["span.session"] == nil
	}},
	{name: "rollout", atMiddle: true, want: `^resource.service.version = "2.0"$`,
		hit: func(rng *rand.Rand, r request, late bool) bool {
			if late && rng.IntN(4) == 0 {
				r["resource.service.version"] = "2.0"
			}
			return false
		}},
	{name: "small-number", query: slow, want: `^span.cart.items >= 1[56]$`,
		hit: func(_ *rand.Rand, r request, _ bool) bool { return r["span.cart.items"].(int) >= 15 }},
	{name: "range", query: slow, want: `^span.load >= 0\.(39|4[01]?)\d* && span.load <= 0\.(4[89]|50?)\d*$`,
		hit: func(_ *rand.Rand, r request, _ bool) bool {
			return r["span.load"].(float64) > 0.4 && r["span.load"].(float64) < 0.5
		}},
	{name: "name", query: slow, want: `^name = "v3"$`, hit: drawn("name", "v3")},
	{name: "event", query: slow, want: `^event:name = "v3"$`, hit: drawn("event:name", "v3")},
	{name: "event-attribute", query: failed, want: `^event.cache = "v3"$`, hit: drawn("event.cache", "v3")},
	{name: "child", query: slow, want: `^>> \{ span.shard = "v3" \}$`, hit: drawn("child.shard", "v3")},
	{name: "none-in-events", query: slow, hit: drawn("event.cache", "")},
	{name: "none-in-children", query: slow, hit: drawn("child.shard", "")},
	{name: "none", query: slow, hit: never},
	{name: "none-in-long-traces", query: slow, hit: never, spans: 5},
	{name: "none-at-a-moment", atMiddle: true, hit: never},
}

// plant returns the traffic with the cause, and the comparison that should find it.
func (c cause) plant() (exploretest.Traffic, explore.CompareRequest) {
	traffic := exploretest.Traffic{Start: time.Now().Add(-3 * time.Minute).Truncate(time.Second), Length: 2 * time.Minute,
		Requests: 3000 / max(c.spans, 1), Spans: c.spans, Fail: c.query == failed, Hit: c.hit}
	r := explore.CompareRequest{Query: c.query, Service: "shop", Limit: 3,
		Range: explore.Range{Start: traffic.Start, End: traffic.Start.Add(traffic.Length)}}
	if c.atMiddle {
		r.At = traffic.Start.Add(traffic.Length / 2)
	}
	return traffic, r
}

func (c cause) isFoundIn(rows []explore.Difference) bool {
	if c.want == "" {
		return len(rows) == 0
	}
	return slices.ContainsFunc(rows, func(d explore.Difference) bool {
		return regexp.MustCompile(c.want).MatchString(d.Condition)
	})
}

// try plants the cause in a tenant for each seed, and returns how often it is found. It sends all traffic first,
// because Tempo takes seconds to show it.
func (c cause) try(t *testing.T, server exploretest.Server, seeds []int) (hits int) {
	traffic, r := c.plant()
	tenant := func(seed int) string { return fmt.Sprint(c.name, "-", traffic.Start.Unix(), "-", seed) }
	for _, seed := range seeds {
		otlp, _, _ := traffic.Generate(uint64(seed))
		server.Push(t, tenant(seed), otlp)
	}
	for _, seed := range seeds {
		api := server.Client(t, tenant(seed))
		await.Until(t, "all spans are searchable", func() error {
			m, err := explore.Metrics(t.Context(), api, explore.MetricsRequest{Query: "{} | count_over_time()",
				Service: r.Service, Range: r.Range, Instant: true})
			if err == nil && (len(m.Series) == 0 || m.Series[0].Points[0].Value != 3000) {
				err = fmt.Errorf("got %+v, want 3000 spans", m.Series)
			}
			return err
		})
		got, err := explore.Compare(t.Context(), api, r)
		if err != nil || got.Partial || got.Spans.Selected+got.Spans.Others != 3000 {
			t.Fatalf("seed %d: got %+v and the error %v, want a comparison of 3000 spans", seed, got, err)
		}
		if c.isFoundIn(got.Differences) {
			hits++
		} else {
			t.Logf("seed %d: got %+v, want %q", seed, got.Differences, c.want)
		}
	}
	return hits
}

// TestCauses requires a planted cause in the first three rows, and no row without one, for 95 % of the seeds.
func TestCauses(t *testing.T) {
	testsize.OnlyLong(t)
	for _, c := range causes {
		t.Run(c.name, func(t *testing.T) {
			server := exploretest.Server{API: *otherAPI, OTLP: *otherOTLP}
			if server.API == "" {
				server = exploretest.Start(t)
			}
			hits := 0
			for chunk := range slices.Chunk(rand.Perm(*seeds), 10) {
				hits += c.try(t, server, chunk)
			}
			t.Logf("right for %d of %d seeds", hits, *seeds)
			if hits*100 < *seeds*95 {
				t.Errorf("got %d right results of %d, want 95 %%", hits, *seeds)
			}
		})
	}
}

// TestSharesAreExact counts a customer whom compare() lists only in the selection, and a bound that a sample proposed.
func TestSharesAreExact(t *testing.T) {
	traffic, r := cause{query: slow, hit: func(rng *rand.Rand, r request, _ bool) bool {
		r["span.customer.id"] = fmt.Sprint("c", rng.IntN(100))
		if rng.IntN(40) == 0 {
			r["span.customer.id"] = "rare"
			return rng.IntN(20) > 0
		}
		return r["span.load"].(float64) > 0.97
	}}.plant()
	otlp, selected, others := traffic.Generate(1)
	server := exploretest.Start(t)
	server.Push(t, "a", otlp)
	got, err := explore.Compare(t.Context(), server.Client(t, "a"), r)
	if err != nil || len(got.Differences) != 2 {
		t.Fatalf("got %+v and the error %v, want two differences", got, err)
	}
	for _, d := range got.Differences {
		meets := func(r request) bool { return r["span.customer.id"] == "rare" }
		var bound float64
		if _, err := fmt.Sscanf(d.Condition, "span.load >= %g", &bound); err == nil {
			meets = func(r request) bool { return r["span.load"].(float64) >= bound }
		}
		count := func(requests []request) int64 {
			return int64(len(requests) - len(slices.DeleteFunc(slices.Clone(requests), meets)))
		}
		if want := (explore.Counts{Selected: count(selected), Others: count(others)}); d.Spans != want {
			t.Errorf("%s: got %+v, want %+v", d.Condition, d.Spans, want)
		}
	}
}
