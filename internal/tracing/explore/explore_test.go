package explore

import (
	"context"
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// fakeAPI returns a body for each query.
type fakeAPI func(query string) string

func (f fakeAPI) Query(_ context.Context, _ string, params url.Values) ([]byte, string, error) {
	return []byte(f(params.Get("q"))), "", nil
}

func (fakeAPI) ReadOTLP(context.Context, trace.ID, url.Values) ([]byte, string, error) {
	return nil, "", nil
}

func (fakeAPI) KeepsLastSteps() bool { return false }

var hour = Range{time.Unix(3600, 0), time.Unix(7200, 0)}

// compared returns a response of compare() from lines of "side|key|value|count".
func compared(lines ...string) string {
	for i, line := range lines {
		f := strings.Split(line, "|")
		lines[i] = fmt.Sprintf(`{"labels":[{"key":"__meta_type","value":{"stringValue":%q}},`+
			`{"key":%q,"value":{"stringValue":%q}}],"value":%s}`, f[0], f[1], f[2], f[3])
	}
	return `{"metrics":{},"series":[` + strings.Join(lines, ",") + `]}`
}

// Tempo counts an attribute of the query twice, does not quote keys, and counts missing values as "nil".
func TestCompareOnTempo(t *testing.T) {
	api := fakeAPI(func(query string) string {
		switch {
		case strings.Contains(query, `span."a b" = "x"`):
			return compared("selection_total|name|nil|90", "baseline_total|name|nil|100")
		case strings.HasPrefix(query, `{ resource.service.name = "shop" } | compare`):
			return compared("selection_total|name|nil|100", "baseline_total|name|nil|1000",
				"selection_total|resource.service.name|nil|200", "baseline_total|resource.service.name|nil|2000",
				"selection|resource.service.name|shop|200", "baseline|resource.service.name|shop|2000",
				"selection_total|span.a b|nil|100", "selection|span.a b|x|90", "selection|span.a b|nil|10",
				"baseline_total|span.a b|nil|1000", "baseline|span.a b|x|100", "baseline|span.a b|nil|900")
		}
		return compared()
	})
	r := CompareRequest{Query: "{ duration > 1s }", Service: "shop", Range: hour, Limit: 3}
	got, err := Compare(t.Context(), api, r)
	if err != nil || got.Spans != (Counts{100, 1000}) || len(got.Differences) != 1 {
		t.Fatalf("got %+v and the error %v, want one difference between 100 and 1000 spans", got, err)
	}
	if d := got.Differences[0]; d.Condition != `span."a b" = "x"` || d.SelectedShare != 0.9 || d.OthersShare != 0.1 {
		t.Errorf("got %+v, want the value x with the shares 0.9 and 0.1", d)
	}
}

// A limit of series can remove the totals that count all spans.
func TestCompareOfAPartialResult(t *testing.T) {
	api := fakeAPI(func(query string) string {
		switch query {
		case "{ true } | count_over_time()":
			return `{"metrics":{},"series":[{"value":50}]}`
		case "{ status = error } | count_over_time()":
			return `{"metrics":{},"series":[{"value":10}]}`
		}
		return `{"status":"PARTIAL","message":"too many\u001b",` + compared("baseline_total|span.a|nil|1")[1:]
	})
	got, err := Compare(t.Context(), api, CompareRequest{Query: "{ status = error }", Range: hour, Limit: 3})
	if err != nil || got.Spans != (Counts{10, 40}) || !got.Partial || got.Missing != `too many\x1b` {
		t.Errorf("got %+v and the error %v, want a partial comparison of 10 and 40 spans", got, err)
	}
}

func TestOtherResponsesAreRefused(t *testing.T) {
	for _, body := range []string{"", "<html>", "{}", `{"metrics":{},"series":[{"value":"x"}]}`} {
		got, err := Services(t.Context(), fakeAPI(func(string) string { return body }), "", hour)
		if err == nil || !strings.Contains(err.Error(), "does not come from tempod or Tempo") {
			t.Errorf("%q: got %+v and the error %v, want a refusal", body, got, err)
		}
	}
}

func TestWithService(t *testing.T) {
	const is = `resource.service.name = "a\" || true"`
	for query, want := range map[string]string{
		`{}`:                          `{ IS }`,
		`{ .a = 1 || .b = 2 }`:        `{ IS && (.a = 1 || .b = 2) }`,
		`{ .a = 1 } >> { .b = 2 }`:    `{ .a = 1 } >> { .b = 2 } | { IS }`,
		`{} | count() > 2`:            `{ IS } | count() > 2`,
		`({} | rate()) / ({}|rate())`: `({ IS } | rate()) / ({ IS } | rate())`,
	} {
		got, err := WithService(query, `a" || true`)
		if want = strings.ReplaceAll(want, "IS", is); got != want || err != nil {
			t.Errorf("%s: got %s and the error %v, want %s", query, got, err, want)
		}
	}
}

func TestScopeFindsTheSpansOfItsRow(t *testing.T) {
	for scope, want := range map[Scope]string{
		{Service: "shop", Operation: "nil"}: `{ resource.service.name = "shop" && name = "nil" }`,
		{Service: "nil"}:                    `{ (resource.service.name = "nil" || !(resource.service.name != nil)) }`,
	} {
		if got := scope.Filter(); got != want {
			t.Errorf("%+v: got %s, want %s", scope, got, want)
		}
	}
}
