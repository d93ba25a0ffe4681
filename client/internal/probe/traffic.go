package probe

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/clock"
)

const (
	// maxSampled bounds how many distributors and how many query-frontends are read. The requests of each pass all
	// instances, so a few see nearly all that fails.
	maxSampled = 4
	// Counters only grow, so it takes two readings to see what fails now. They are at least shortestWindow apart, and
	// an earlier one than longestWindow would show failures that are over.
	shortestWindow = time.Second
	longestWindow  = 10 * time.Second
	// hangingReadings outlast the ten seconds for which Tempo holds a write while Kafka is down.
	hangingReadings = 12
)

// sample is one reading of the counters of a process.
type sample struct {
	at                     time.Time
	writes, calls, queries map[string]count // by the called instance, or ""
	// traffic and queried are the difference from the reading before; nil if there was none.
	traffic *ringapi.Traffic
	queried *ringapi.Outcomes
	// cluster names the processes that were ready at the time.
	cluster string

	tenants   tenantCounts
	admission *ringapi.Admission // their difference

	refused, faulted count // see [product.Counters]
	intervals        []interval

	indexAge time.Duration
	// writtenTo are the addresses of all ingesters to which the process has written, by the name of their ring.
	writtenTo map[string][]string
}

// count has the value of counters. failed is by the labels that tell failures from other requests.
type count struct {
	total  float64
	failed map[string]float64
	// succeeded and underWay are valid if countsSuccess is true; see [product.Counters].Succeeded. What is under way is
	// not part of total, because a write that hangs would otherwise look like one that has succeeded.
	succeeded, underWay float64
	countsSuccess       bool
}

// readTraffic reads from the metrics of distributors and query-frontends whether their requests succeed. tempod has
// reported that already.
func (r *round) readTraffic(ctx context.Context) {
	var sampled []*model.Process
	for _, role := range []string{"distributor", "query-frontend"} {
		running := slices.DeleteFunc(slices.Clone(r.Processes), func(p *model.Process) bool {
			return p.URL == "" || !p.Runs(role) || product.Named(p.Product).Traffic.Writes.All.Metric == ""
		})
		for _, p := range running[:min(len(running), maxSampled)] {
			if !slices.Contains(sampled, p) {
				sampled = append(sampled, p)
			}
		}
	}
	unready := slices.ContainsFunc(r.Processes, func(p *model.Process) bool { return p.NotReady != "" })
	earlier := r.prober.Last().samples
	cluster := r.readyProcesses()
	samples := transport.Map(sampled, func(p *model.Process) sample {
		before := earlier[p.URL]
		now := r.measure(ctx, p, before, unready)
		now.remember(&before, cluster)
		return now
	})
	r.samples = map[string]sample{}
	for i, p := range sampled {
		p.Queries, r.samples[p.URL] = samples[i].queried, samples[i]
		p.IndexAge = samples[i].indexAge
		if p.Runs("distributor") {
			p.Traffic, p.Admission = samples[i].traffic, samples[i].admission
			p.Arrivals, _ = samples[i].arrivals()
		}
	}
}

// measure returns the next sample of a process. Without a recent one before it, it waits for a second reading only
// if that can matter: if a request has ever failed, or if traffic may show that a process serves although it is
// unready.
func (r *round) measure(ctx context.Context, p *model.Process, before sample, unready bool) sample {
	if time.Since(before.at) < shortestWindow {
		return before
	}
	first, now := before.at.IsZero(), r.read(ctx, p)
	now.follow(&before)
	if time.Since(before.at) > longestWindow {
		matters := unready || now.anyFailed() || (r.prober.AwaitRefusals && now.anyRefused())
		if now.at.IsZero() || !matters || clock.Sleep(ctx, shortestWindow) != nil {
			return now
		}
		before, now = now, r.read(ctx, p)
		now.follow(&before)
		now = r.awaitOutcome(ctx, p, &before, now)
	}
	if first && r.prober.AwaitRefusals {
		now = r.awaitSteady(ctx, p, now)
	}
	if !now.at.IsZero() {
		now.traffic = &ringapi.Traffic{Writes: now.writes[""].since(before.writes[""])}
		now.admission = now.tenants.since(before.tenants)
		now.queried = new(now.queries[""].since(before.queries[""]))
		for _, instance := range slices.Sorted(maps.Keys(now.calls)) {
			o := now.calls[instance].since(before.calls[instance])
			o.Instance = instance
			now.traffic.Calls = append(now.traffic.Calls, o)
		}
	}
	return now
}

// awaitOutcome reads on as long as writes are under way and none has ended since the sample before.
func (r *round) awaitOutcome(ctx context.Context, p *model.Process, before *sample, now sample) sample {
	for range hangingReadings {
		writes := now.writes[""]
		if writes.underWay == 0 || writes.total != before.writes[""].total || clock.Sleep(ctx, shortestWindow) != nil {
			break
		}
		now = r.read(ctx, p)
		now.follow(before)
	}
	return now
}

// awaitSteady reads on for a few seconds, as long as it is open whether refusals come from an occasional stranger.
func (r *round) awaitSteady(ctx context.Context, p *model.Process, now sample) sample {
	for range steadyRefusals {
		if _, undecided := now.arrivals(); !undecided || clock.Sleep(ctx, shortestWindow) != nil {
			break
		}
		next := r.read(ctx, p)
		next.follow(&now)
		now = next
	}
	return now
}

// read returns the counters of a process; the zero value if it does not respond.
func (r *round) read(ctx context.Context, p *model.Process) sample {
	m, ok := r.metrics(ctx, p)
	if !ok {
		return sample{}
	}
	return sampleOf(m, p, time.Now())
}

// metrics reads the metrics of a process. Without them, nothing is known about its traffic and its progress.
func (r *round) metrics(ctx context.Context, p *model.Process) (_ transport.Metrics, ok bool) {
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	all, _ := r.prober.Net.Metrics(ctx, []string{p.URL})
	if len(all) == 0 {
		return transport.Metrics{}, false
	}
	return all[0], true
}

func sampleOf(m transport.Metrics, p *model.Process, at time.Time) sample {
	traffic := product.Named(p.Product).Traffic
	writesWith := func(status product.Series) count {
		return counts(m, product.Counters{All: traffic.Writes.All, Failed: status})[""]
	}
	return sample{at: at, writes: counts(m, traffic.Writes), calls: counts(m, traffic.Calls),
		queries: counts(m, traffic.Queries), tenants: countTenants(m, p),
		refused: writesWith(traffic.Writes.Refused), faulted: writesWith(traffic.Writes.Faulted),
		indexAge: indexAge(m, p), writtenTo: writtenTo(m, p)}
}

// indexAge returns the age of the oldest tenant index that a process has polled; zero if it shows none.
func indexAge(m transport.Metrics, p *model.Process) (oldest time.Duration) {
	index := product.Named(p.Product).Index
	if index == nil {
		return 0
	}
	for _, s := range m.Series(index.Age) {
		oldest = max(oldest, time.Duration(s.Value*float64(time.Second)))
	}
	return oldest
}

func (s *sample) anyRefused() bool {
	return s.tenants.anyRefused() || len(s.refused.failed)+len(s.faulted.failed) > 0
}

func (s *sample) anyFailed() bool {
	failed := func(c count) bool { return len(c.failed) > 0 }
	return failed(s.writes[""]) || failed(s.queries[""]) ||
		slices.ContainsFunc(slices.Collect(maps.Values(s.calls)), failed)
}

// counts adds up the series of some counters for each called instance.
func counts(m transport.Metrics, counters product.Counters) map[string]count {
	out := map[string]count{}
	for _, s := range matching(m, counters.All) {
		c := out[s.Labels[counters.Instance]]
		c.total += s.Value + s.Count
		out[s.Labels[counters.Instance]] = c
	}
	for _, s := range matching(m, counters.Failed) {
		if s.Value+s.Count == 0 {
			continue
		}
		var cause []string
		for _, label := range slices.Sorted(maps.Keys(counters.Failed.Labels)) {
			if _, selectsAll := counters.All.Labels[label]; !selectsAll {
				cause = append(cause, label+" "+transport.OneLine(s.Labels[label]))
			}
		}
		c := out[s.Labels[counters.Instance]]
		if c.failed == nil {
			c.failed = map[string]float64{}
		}
		c.failed[strings.Join(cause, ", ")] += s.Value + s.Count
		out[s.Labels[counters.Instance]] = c
	}
	if counters.Succeeded.Metric != "" {
		c := out[""]
		c.succeeded, c.countsSuccess = m.Sum(counters.Succeeded.Metric), true
		c.underWay = max(c.total-c.succeeded-c.failed[""], 0)
		c.total -= c.underWay
		out[""] = c
	}
	if failed := out[""].failed; failed != nil {
		for _, s := range matching(m, counters.Excused) {
			failed[""] -= s.Value
		}
	}
	return out
}

func matching(m transport.Metrics, wanted product.Series) []transport.Series {
	all := m.Series(wanted.Metric)
	for label, pattern := range wanted.Labels {
		whole := regexp.MustCompile("^(?:" + pattern + ")$")
		all = slices.DeleteFunc(all, func(s transport.Series) bool { return !whole.MatchString(s.Labels[label]) })
	}
	return all
}

// since returns the requests between an earlier count and this one, with the most frequent cause of failures. After a
// restart of the process it returns none.
func (c count) since(before count) (o ringapi.Outcomes) {
	if c.total < before.total {
		return o
	}
	most := 0
	for _, cause := range slices.Sorted(maps.Keys(c.failed)) {
		n := int(c.failed[cause] - before.failed[cause])
		o.Failed += max(n, 0)
		if n > most {
			o.Error, most = cause, n
		}
	}
	o.Failed -= c.refusedEarly(before)
	o.Total = max(int(c.total-before.total), o.Failed) // a request may be counted when it starts
	return o
}
