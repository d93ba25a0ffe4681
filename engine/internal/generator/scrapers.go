package generator

import (
	"hash/maphash"
	"maps"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	dto "github.com/prometheus/client_model/go"
	"google.golang.org/protobuf/proto"
)

// Prometheus computes an increase from two samples, so it never counts the first value of a series. A new series
// therefore shows 0 in its first scrape, as it does in remote write, and its value in the next one.
//
// A scraper must never see 0 after a value, because it would take that for a restart and count the value again. So the
// generator remembers the last scrape of each client, and shows 0 only for series that were created since then. A
// client that it does not know gets the true values, unless it is the first scraper.

const (
	// scraperIdle is the time after which a client is forgotten, because its address may pass to another one.
	scraperIdle = 10 * time.Minute
	maxScrapers = 4096
	// scrapeHeader is sent by Prometheus and compatible agents, and not by a person who looks at the page.
	scrapeHeader = "X-Prometheus-Scrape-Timeout-Seconds"
)

type scraperKey struct {
	host, agent string
	tenant      uint64 // a hash of the parameter
}

// scraper is a client of the page.
type scraper struct {
	seen  time.Time
	knows time.Time // it may have seen the value of each series that was created until then, and of no other
}

// scrapers knows what each client has seen. It is safe for concurrent use.
type scrapers struct {
	started time.Time

	mu      sync.Mutex
	scraped bool // by a client with scrapeHeader
	clients map[scraperKey]scraper
}

var seed = maphash.MakeSeed()

// scrape returns the result of gather, with 0 for the series that are new to the client of a request.
func (s *scrapers) scrape(
	r *http.Request, tenantID string, gather func() ([]*dto.MetricFamily, error),
) ([]*dto.MetricFamily, error) {
	host, _, _ := net.SplitHostPort(r.RemoteAddr) // without a host, the agent alone tells clients apart
	agent, began := r.UserAgent(), time.Now()
	key := scraperKey{host, strings.Clone(agent[:min(len(agent), 200)]), maphash.String(seed, tenantID)}
	knows := s.begin(key, r.Header.Get(scrapeHeader) != "", began)
	families, err := gather()
	switch {
	case err != nil:
	case knows.IsZero():
		s.end(key, time.Now())
	default:
		zeroNew(families, knows)
		s.end(key, began.Add(-scrapeAge)) // the collection may be so old
	}
	return families, err
}

// begin returns scraper.knows of a client, or zero if it gets the true values.
func (s *scrapers) begin(key scraperKey, isScraper bool, now time.Time) time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.clients, func(_ scraperKey, c scraper) bool { return now.Sub(c.seen) > scraperIdle })
	c, known := s.clients[key]
	if !known && isScraper && !s.scraped {
		c.knows = s.started
	}
	s.scraped, c.seen = s.scraped || isScraper, now
	if known || len(s.clients) < maxScrapers {
		s.clients[key] = c
	}
	return c.knows
}

// end notes that a client has got the series until a time. That never goes back, even if the clock does.
func (s *scrapers) end(key scraperKey, knows time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if c, ok := s.clients[key]; ok && knows.Round(0).After(c.knows) { // series are dated by the wall clock
		c.knows = knows.Round(0)
		s.clients[key] = c
	}
}

// zeroNew sets the counters and histograms to 0 that were created after a time.
func zeroNew(families []*dto.MetricFamily, since time.Time) {
	for _, f := range families {
		for _, m := range f.GetMetric() {
			if c := m.GetCounter(); c != nil && c.GetCreatedTimestamp().AsTime().After(since) {
				c.Value = proto.Float64(0)
			}
			if h := m.GetHistogram(); h != nil && h.GetCreatedTimestamp().AsTime().After(since) {
				zeroHistogram(h)
			}
		}
	}
}

func zeroHistogram(h *dto.Histogram) {
	h.SampleCount, h.SampleSum, h.Exemplars = proto.Uint64(0), proto.Float64(0), nil
	for _, b := range h.GetBucket() {
		b.CumulativeCount, b.Exemplar = proto.Uint64(0), nil
	}
	if h.Schema != nil { // an empty span marks a native histogram without observations
		h.ZeroCount, h.PositiveDelta = proto.Uint64(0), nil
		h.PositiveSpan = []*dto.BucketSpan{{Offset: proto.Int32(0), Length: proto.Uint32(0)}}
	}
}
