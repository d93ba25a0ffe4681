package generator

import (
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	dto "github.com/prometheus/client_model/go"
	"google.golang.org/protobuf/types/known/timestamppb"
)

// A series with the value 25 is created during the scrapes. No client may see 0 after 25.
func TestANewSeriesShowsZeroToEachScraperFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &scrapers{started: time.Now(), clients: map[scraperKey]scraper{}}
		var created *timestamppb.Timestamp
		scrape := func(host string, isScraper bool, want float64) {
			t.Helper()
			r := httptest.NewRequestWithContext(t.Context(), "GET", "/", nil)
			r.RemoteAddr = host + ":1"
			if isScraper {
				r.Header.Set(scrapeHeader, "10")
			}
			counter := &dto.Counter{Value: new(25.0), CreatedTimestamp: created}
			histogram := &dto.Histogram{SampleCount: new(uint64(25)), CreatedTimestamp: created}
			_, err := s.scrape(r, "", func() ([]*dto.MetricFamily, error) {
				return []*dto.MetricFamily{{Metric: []*dto.Metric{{Counter: counter}, {Histogram: histogram}}}}, nil
			})
			got, count := counter.GetValue(), histogram.GetSampleCount()
			if err != nil || got != want || float64(count) != want {
				t.Errorf("%s: got %v and a count of %d (%v), want %v", host, got, count, err, want)
			}
		}
		time.Sleep(time.Second)
		created = timestamppb.Now()
		time.Sleep(time.Second / 10)
		scrape("person", false, 25)
		scrape("person", false, 25)
		time.Sleep(15 * time.Second)
		scrape("first", true, 0)
		scrape("second", true, 25) // it may be the first one at a new address
		time.Sleep(15 * time.Second)
		scrape("first", true, 25)
		time.Sleep(time.Second)
		created = timestamppb.Now()
		for _, want := range []float64{0, 25, 25} {
			time.Sleep(15 * time.Second)
			scrape("first", true, want)
			scrape("second", true, want)
		}
		time.Sleep(time.Second)
		created = timestamppb.Now()
		time.Sleep(2 * scraperIdle)
		scrape("first", true, 25)
	})
}
