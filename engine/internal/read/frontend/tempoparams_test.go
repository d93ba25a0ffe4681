package frontend

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/query"
)

// tempoParameters lists what Tempo 3.0.3 reads from the URL on each of its query routes. An entry such as a=1&b=2 is
// about its last parameter. Those in holdAnyway ask for what tempod does without them.
var tempoParameters = []struct {
	paths                           []string
	takeEffect, refused, holdAnyway string
}{
	{
		paths:      []string{"/api/traces/7?", "/api/v2/traces/7?"},
		takeEffect: "start=1699999000 end=1699999500",
		refused: "mode=ingesters mode=blocks mode=external blockStart=10000000-0000-0000-0000-000000000000 " +
			"blockEnd=10000000-0000-0000-0000-000000000000",
		holdAnyway: "mode=all blockStart=00000000-0000-0000-0000-000000000000 blockEnd=FFFFFFFF-FFFF-FFFF-FFFF-FFFFFFFFFFFF",
	},
	{
		paths: []string{"/api/search?"},
		takeEffect: "q={.a} tags=a=b a=b minDuration=1s maxDuration=1s q={.a}&minDuration=1s q={.a}&maxDuration=1s " +
			"limit=7 spss=7 end=1699999500 end=1699999500&start=1699999000 since=5m since=1d12h",
		refused:    "q={.a}&tags=a=b start=1699999000",
		holdAnyway: "skip_ast_transformations=all", // they change no result
	},
	{
		paths:      []string{"/api/search/tags?", "/api/v2/search/tags?"},
		takeEffect: "scope=span q={.a} limit=7 maxStaleValues=7 start=1699999000 end=1699999500 since=5m",
	},
	{
		paths:      []string{"/api/search/tag/name/values?", "/api/v2/search/tag/name/values?"},
		takeEffect: "q={.a} limit=7 maxStaleValues=7 start=1699999000 end=1699999500 since=5m",
	},
	{
		paths:      []string{"/api/metrics/query?query={}|rate()&"},
		takeEffect: "q={.a}|rate() start=1699999000 end=1699999500 since=5m since=1h30m",
	},
	{
		paths:      []string{"/api/metrics/query_range?query={}|rate()&"},
		takeEffect: "q={.a}|rate() start=1699999000 end=1699999500 since=5m step=7s exemplars=7 maxSeries=7",
		refused: "instant=true mode=recent blockID=10000000-0000-0000-0000-000000000000 startPage=1 pagesToSearch=1 " +
			"version=vParquet4 size=1 footerSize=1 dc=[]",
		holdAnyway: "instant=false mode=all skip_ast_transformations=all",
	},
}

// A parameter takes effect if it changes the jobs of a request, or the time for which blocks are listed.
func TestEveryParameterOfTempoTakesEffectOrIsRefused(t *testing.T) {
	jobsOf := func(path string) (jobs string, status int) {
		s := &stub{addrs: []string{"q1"}}
		s.run = func(_ context.Context, _ string, job *query.Job) (*query.Response, error) {
			text, err := json.Marshal(job)
			jobs += string(text)
			return job.EmptyResponse(), err
		}
		status = call(mux(s, Config{}), http.MethodGet, path).Code
		return fmt.Sprint(jobs, s.listed), status
	}
	for _, route := range tempoParameters {
		for _, path := range route.paths {
			check := func(list, want string) {
				for params := range strings.FieldsSeq(list) {
					others := params[:strings.LastIndex(params, "&")+1]
					without, _ := jobsOf(path + others)
					with, status := jobsOf(path + params)
					got := "takes effect"
					switch {
					case status == http.StatusBadRequest:
						got = "is refused"
					case with == without:
						got = "changes nothing"
					}
					if got != want {
						t.Errorf("%s%s: the last parameter %s (status %d), want that it %s", path, params, got, status, want)
					}
				}
			}
			check(route.takeEffect, "takes effect")
			check(route.refused, "is refused")
			check(route.holdAnyway, "changes nothing")
		}
	}
}
