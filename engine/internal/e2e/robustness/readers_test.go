package robustness

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

// users query the cluster while the steps are taken: often after a step, and then less and less often.
type users struct {
	stepped       chan struct{}
	rounds, turns int
}

func (u *users) stepTaken() {
	select {
	case u.stepped <- struct{}{}:
	default:
	}
}

// nextEntrance takes the nodes in turn, and returns nil if there is none.
func (u *users) nextEntrance(nodes []*node) *node {
	if len(nodes) == 0 {
		return nil
	}
	u.turns++
	return nodes[u.turns%len(nodes)]
}

func (w *world) startUsers() {
	const shortest = 700 * time.Millisecond
	stepped, longest := make(chan struct{}, 1), 4*w.layout.waits().cut
	w.users.stepped = stepped
	w.goroutines.Go(func() {
		var stay *node // the node whose failures the headline has not noticed yet
		for pause := shortest; w.ctx.Err() == nil; {
			select {
			case <-w.ctx.Done():
			case <-stepped:
				pause = shortest
			case <-time.After(pause):
				pause = min(4*pause, longest)
				w.inTurn(func() {
					if stay == nil || !stay.isReady() {
						stay = w.users.nextEntrance(w.entrances())
					}
					w.prepareRepeat()
					if stay != nil && !w.useCluster(stay, w.layout.traffic) {
						stay = nil
					}
					if stay != nil || w.judgeAlarm() {
						pause = headlineDelay
					}
				})
			}
		}
	})
}

// useCluster sends each kind of request to a node once. repeat is the result of [world.judgeOutcome].
func (w *world) useCluster(n *node, sends bool) (repeat bool) {
	w.users.rounds++
	round, p, tenants := w.users.rounds, n.process, w.layout.tenantIDs()
	if sends {
		name, start := fmt.Sprint("traffic-", round), time.Now().Add(-time.Second)
		_, repeat = w.export(n, p, w.model.newTraces(tenants[round/2%len(tenants)], name, 3, start))
	}
	for _, tenant := range tenants {
		for _, q := range w.queriesOf(tenant, round) {
			q.tenant = tenant
			repeat = w.ask(n, p, q) || repeat
		}
	}
	return repeat
}

func (w *world) queriesOf(tenant string, round int) []query {
	own := w.model.tracesIn(tenant)
	all := []query{w.count(round%2 == 0), w.search(tenant)}
	if slices.ContainsFunc(w.model.spans, func(s *span) bool { return s.late && s.trace.tenant == tenant }) {
		all = append(all, w.searchWholeTraces(tenant))
	}
	pinned := slices.DeleteFunc(slices.Clone(own), func(t *sentTrace) bool { return t.pinnedAt.IsZero() })
	for _, traces := range [][]*sentTrace{own, pinned} {
		if len(traces) > 0 {
			all = append(all, lookUp(traces[round*7%len(traces)]))
		}
	}
	return all
}

// check takes the step "check [NODE…]". It queries the named entrances, or all of them, before the next step.
func (w *world) check(s step) {
	for _, n := range w.nodesWhere(func(n *node) bool { return n.front && n.condition == running }) {
		switch {
		case len(s) > 1 && !slices.Contains(s, n.name):
		case n.isReady():
			w.useCluster(n, false)
		default:
			w.note("  %s", n.whyNotReady())
		}
	}
}

// query is a request whose result is a number of spans for each of some groups.
type query struct {
	what, tenant string
	// run returns an error for a result that is marked as partial.
	run      func(context.Context, *traceclient.Client) (map[string]int, error)
	group    func(*span) string // returns "" for a span that the query does not match
	required func(*span, request) bool
}

// ask runs a query, and compares its result with the model. repeat is the result of [world.judgeOutcome].
func (w *world) ask(n *node, p *process, q query) (repeat bool) {
	if n.process != p || w.violation != nil {
		return false
	}
	var got map[string]int
	var err error
	r := request{from: time.Now()}
	w.callAs(q.tenant, n, httpPort, func(api *traceclient.Client) { got, err = q.run(w.ctx, api) })
	r.to = time.Now()
	if w.layout.tenants {
		q.what += " of tenant " + q.tenant
	}
	if w.isMarkForOtherCluster(err, r) {
		w.counts["marks for another cluster"]++
		return false
	}
	if err == nil {
		w.counts["compared results"]++
		w.compare(n, q, r, got)
	}
	return w.judgeOutcome(n, p, queries, q.what, r, err)
}

func (w *world) compare(n *node, q query, r request, got map[string]int) {
	want := w.model.predict(r, q)
	for _, key := range slices.Sorted(maps.Keys(got)) {
		if got[key] > want[key].allowed {
			w.violate(ruleOnce, "%s at %s has %d spans of %s, want at most %d",
				q.what, n.name, got[key], key, want[key].allowed)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(want)) {
		if got[key] < want[key].required {
			w.violate(ruleComplete, "%s at %s has %d spans of %s, want at least %d",
				q.what, n.name, got[key], key, want[key].required)
		}
	}
}

// getJSON runs a TraceQL query over all times at which the history has spans.
func (w *world) getJSON(ctx context.Context, api *traceclient.Client, path string, params url.Values, out any) error {
	start := w.began.Add(-longRetention - time.Hour).Truncate(time.Hour) // whole hours can come from summaries
	params.Set("start", strconv.FormatInt(start.Unix(), 10))
	params.Set("end", strconv.FormatInt(time.Now().Add(10*time.Minute).Unix(), 10))
	body, missing, err := api.Query(ctx, path, params)
	if err != nil {
		return err
	}
	var mark struct{ Status, Message string }
	if err := errors.Join(json.Unmarshal(body, &mark), json.Unmarshal(body, out)); err != nil {
		return err
	}
	if missing != "" || mark.Status == "PARTIAL" {
		return fmt.Errorf("the result is partial: %s%s", missing, mark.Message)
	}
	return nil
}

// count counts the spans by name, either at once or in steps.
func (w *world) count(inSteps bool) query {
	path, params := "/api/metrics/query", url.Values{"q": {"{} | count_over_time() by (name)"}}
	if inSteps {
		path += "_range"
		params.Set("step", "10m")
	}
	run := func(ctx context.Context, api *traceclient.Client) (map[string]int, error) {
		var result struct {
			Series []struct {
				Labels  []struct{ Value struct{ StringValue string } }
				Value   float64
				Samples []struct{ Value float64 }
			}
		}
		err := w.getJSON(ctx, api, path, params, &result)
		got := map[string]int{}
		for _, s := range result.Series {
			for _, sample := range s.Samples {
				s.Value += sample.Value
			}
			if len(s.Labels) > 0 {
				got[s.Labels[0].Value.StringValue] += int(s.Value)
			}
		}
		return got, err
	}
	return query{what: "a count", run: run, group: func(s *span) string { return s.name }, required: (*span).required}
}

func traceName(t *sentTrace) string { return fmt.Sprintf("trace %s of %s", t.id, t.spans[0].name) }

// search finds all traces, each with the number of its spans.
func (w *world) search(tenant string) query {
	group := func(s *span) string { return traceName(s.trace) }
	return query{what: "a search", run: w.runSearch(tenant, "{}"), group: group, required: (*span).required}
}

// searchWholeTraces finds the late spans through their roots.
func (w *world) searchWholeTraces(tenant string) query {
	return query{
		what: "a search with >>", run: w.runSearch(tenant, `{ kind = server } >> { span.part = "late" }`),
		required: func(s *span, r request) bool { return s.required(r) && s.trace.spans[0].required(r) },
		group: func(s *span) string {
			if !s.late {
				return ""
			}
			return traceName(s.trace)
		},
	}
}

func (w *world) runSearch(tenant, traceQL string) func(context.Context, *traceclient.Client) (map[string]int, error) {
	return func(ctx context.Context, api *traceclient.Client) (map[string]int, error) {
		var result struct {
			Traces []struct {
				TraceID  string
				SpanSets []struct{ Matched int }
			}
		}
		err := w.getJSON(ctx, api, "/api/search", url.Values{"q": {traceQL}, "limit": {"10000"}, "spss": {"1"}}, &result)
		names := map[string]string{}
		w.inTurn(func() {
			for _, t := range w.model.tracesIn(tenant) {
				names[strings.TrimLeft(t.id.String(), "0")] = traceName(t)
			}
		})
		got := map[string]int{}
		for _, t := range result.Traces {
			for _, set := range t.SpanSets {
				got[cmp.Or(names[strings.TrimLeft(t.TraceID, "0")], t.TraceID)] += set.Matched
			}
		}
		return got, err
	}
}

// lookUp reads one trace by its ID.
func lookUp(t *sentTrace) query {
	of := " in " + traceName(t)
	spanName := func(id []byte) string { return "ID " + hex.EncodeToString(id) + of }
	run := func(ctx context.Context, api *traceclient.Client) (map[string]int, error) {
		found, err := api.Lookup(ctx, t.id)
		if refusal, ok := errors.AsType[*traceclient.StatusError](err); ok && refusal.Status == http.StatusNotFound {
			return map[string]int{}, nil
		}
		if err == nil && found.Missing != "" {
			err = fmt.Errorf("the result is partial: %s", found.Missing)
		}
		var data tracepb.TracesData
		err = cmp.Or(err, proto.Unmarshal(found.OTLP, &data))
		got := map[string]int{}
		for _, resource := range data.GetResourceSpans() {
			for _, scope := range resource.GetScopeSpans() {
				for _, s := range scope.GetSpans() {
					got[spanName(s.GetSpanId())]++
				}
			}
		}
		return got, err
	}
	group := func(s *span) string {
		if s.trace != t {
			return ""
		}
		return spanName(s.id[:])
	}
	return query{what: "a lookup", tenant: t.tenant, run: run, group: group, required: (*span).requiredInLookup}
}
