package frontend

import (
	"net/http"
	"net/url"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/spans/traceql"
)

func parse(query string) *params {
	q, err := url.ParseQuery(query)
	return &params{Values: q, err: err}
}

func TestLegacySearch(t *testing.T) {
	for _, tt := range []struct{ query, want string }{
		{`q={ name = "x" }`, `{ name = "x" }`},
		{``, `{  }`},
		{`limit=5`, `{  }`},
		{`tags=service.name=cart`, `{ ."service.name" =~ ".*cart.*" }`},
		{`tags=http.status_code=500 error=true`, `{ (."http.status_code" =~ ".*500.*" || ."http.status_code" = 500) } && { (."error" =~ ".*true.*" || ."error" = true) }`},
		{`tags=name="GET /a.b" `, `{ name =~ ".*GET /a\\.b.*" }`},
		{`tags=status.code=error foo`, `{ status = error } && { ."foo" =~ ".*.*" }`},
		{`minDuration=100ms&maxDuration=1s`, `{ traceDuration >= 100000000ns && traceDuration <= 1000000000ns }`},
		{`tags=a=b&minDuration=1s`, `{ ."a" =~ ".*b.*" && traceDuration >= 1000000000ns }`},
		{`since=1h&partial=true&cursor=x`, `{  }`},
		{`q={ .a } >> { .b }&minDuration=1s`, `{ .a } >> { .b } | { traceDuration >= 1s }`},
		{`q={} | count() > 1 with (order="newest")&maxDuration=2s`,
			`{ } | count() > 1 | { traceDuration <= 2s } with (order = "newest")`},
		{`q=({ .a } | count() > 1) || ({ .b })&minDuration=1s`, `({ .a } | count() > 1) || { .b } | { traceDuration >= 1s }`},
		{`service.name=cart&limit=5&b=1`, `{ (."b" =~ ".*1.*" || ."b" = 1) } && { ."service.name" =~ ".*cart.*" }`},
	} {
		v := parse(tt.query)
		if got := v.searchQuery(); got != tt.want || v.err != nil {
			t.Errorf("%s: %q, %v; want %q", tt.query, got, v.err, tt.want)
		}
		if _, err := traceql.Parse(v.searchQuery()); err != nil {
			t.Errorf("%s is not TraceQL: %v", v.searchQuery(), err)
		}
	}
}

func TestSinceLimitsSearchesAndLookups(t *testing.T) {
	seconds := func(start, end int64) timeRange { return timeRange{start * 1e9, end * 1e9} }
	now := time.Unix(10_000, 500)
	for query, want := range map[string]timeRange{
		"":                            {},
		"since=15m":                   seconds(9101, 10_001),
		"since=15m&end=5000":          seconds(4100, 5000),
		"since=15m&start=7&end=5000":  seconds(7, 5000),
		"since=1w1d1h&end=700000":     seconds(5200, 700_000),
		"since=1y":                    seconds(0, 10_001),
		"since=15m&cursor=x&end=5000": seconds(4100, 5000),
	} {
		p := parse(query)
		if got := p.window(now); got != want || p.err != nil {
			t.Errorf("%q: got %v and %v, want %v", query, got, p.err, want)
		}
	}
	api := mux(respond(nil, nil), Config{})
	for _, path := range []string{
		"/api/search", "/api/search/tags", "/api/v2/search/tags", "/api/search/tag/a/values",
		"/api/v2/search/tag/.a/values", "/api/traces/7", "/api/v2/traces/7",
	} {
		if w := call(api, http.MethodGet, path+"?since=eternity"); w.Code != http.StatusBadRequest {
			t.Errorf("%s with an invalid since: got %d %s, want 400", path, w.Code, w.Body)
		}
	}
}

func TestInvalidParameters(t *testing.T) {
	for _, query := range []string{
		"q={}&tags=a=b", `tags="a"=b`, "minDuration=2s&maxDuration=1s", `tags=a="open`, "minDuration=soon",
		"start=-1", "start=2&end=1", "start=x&end=y",
		"limit=0", "limit=ten", "spss=1000", "step=-1", "step=1e-12", "since=eternity", "end=tomorrow",
		"end=9999-12-31T00:00:00Z", "end=9300000000", "end=9999999999999999999", "limit=1000000000000000000000",
	} {
		v := parse(query)
		v.searchQuery()
		if v.Get("since") == "" && v.Get("end") != "tomorrow" {
			v.seconds()
		} else {
			v.metricsRange(time.Unix(1e9, 0))
		}
		v.integer("limit", 20, 1, 100)
		v.integer("spss", 3, 0, 100)
		v.step()
		if v.err == nil {
			t.Errorf("%s: no error", query)
		}
	}
}

func TestParseTime(t *testing.T) {
	for text, want := range map[string]int64{
		"1700000000": 1_700_000_000e9, "1700000000.5": 1_700_000_000.5e9, "1700000000123456789": 1_700_000_000_123_456_789, "2023-11-14T22:13:20Z": 1_700_000_000e9,
	} {
		if got, err := parseTime(text); err != nil || got != want {
			t.Errorf("%s: %d, %v", text, got, err)
		}
	}
}

func TestSinceCountsFromNowAtTheLatest(t *testing.T) {
	got := parse("since=10s&end=2000").metricsRange(time.Unix(1000, 0))
	if want := (timeRange{990e9, 2000e9}); got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}
