package explorepage

import (
	"fmt"
	"net/url"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/explore"
)

func TestARangeMayEndLaterToday(t *testing.T) {
	now := time.Date(2026, 3, 1, 15, 17, 0, 0, time.UTC)
	a, err := parseAddress(url.Values{"from": {"15:00"}, "to": {"15:45"}}, now)
	if want := now.Add(28 * time.Minute); err != nil || !a.End.Equal(want) || a.Get("to") != unix(want) {
		t.Errorf("got the end %s, the address %s and the error %v", a.End, a.With(), err)
	}
	if _, err := parseAddress(url.Values{"from": {"15:00"}, "to": {"14:00"}}, now); err == nil {
		t.Error("got no error for a range that ends before it starts")
	}
}

func TestAChartKeepsTheSeriesThatTheQueryAsksFor(t *testing.T) {
	var all []explore.Series
	for n := range 19 {
		all = append(all, explore.Series{Name: fmt.Sprintf("%02d", n), Points: []explore.Point{{Value: float64(n)}}})
	}
	for query, wantFirst := range map[string]string{"{} | rate() | topk(10)": "09", "{} | rate() | bottomk(10)": "00"} {
		if shown, _ := chooseSeries(all, query); len(shown) != colors || shown[0].Name != wantFirst {
			t.Errorf("%s: got %v", query, shown)
		}
	}
}
