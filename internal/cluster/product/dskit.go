package product

import (
	"regexp"
	"time"
)

// The parts of descriptions that several products have from their common library, dskit.

// stillServing are the reasons of a lifecycler that concern other instances, or its own wait after it has become ready
// (dskit ring/lifecycler.go, CheckReady; ring/model.go, IsReady), and those of components that are in no ring.
var stillServing = []string{"past heartbeat timeout", " in state ", "after being ready", frontendWaits}

// frontendWaits is the reason of a query-frontend to which no querier or scheduler is connected.
const frontendWaits = "Query Frontend not ready"

// prometheusQueries are the routes of the query API of Prometheus.
const prometheusQueries = ".*api_v1_(query|query_range|series|labels)"

// frontend returns a query-frontend. It reads no ring, so it may stay out of gossip; queriers have its address.
func frontend(address, source string) Component {
	return Component{Name: "query-frontend", Serves: Queries, Address: address, Waits: frontendWaits, Source: source}
}

// scheduler returns a query-scheduler that is found by its address instead of a ring.
func scheduler(source string) Component {
	return Component{Name: "query-scheduler", Serves: Queries, Optional: true,
		Address: "frontend_worker.scheduler_address", Source: source}
}

// staysInactive returns the conditions under which the lifecycler at a path stays LEAVING or JOINING during a restart.
func staysInactive(lifecycler string, more ...Condition) []Condition {
	return append([]Condition{
		{Path: lifecycler + ".unregister_on_shutdown", Is: false},
		{Path: lifecycler + ".final_sleep", Is: Positive{}},
		{Path: lifecycler + ".observe_period", Is: Positive{}},
	}, more...)
}

// unregistering returns the cost of an ingester that leaves the ring while it restarts. A query does not wait for the
// slowest ingester. In the smaller ring it can skip the only other one that has data with two copies.
//
// The distributors of Loki, Mimir, Cortex and Pyroscope complete the third write after they have responded
// (pkg/distributor/distributor.go of each), so their data has only two copies after a failure.
func unregistering(lifecycler, data, moreRemedy string) Cost {
	setting := lifecycler + ".unregister_on_shutdown"
	return Cost{
		When:   Condition{Path: setting, Is: true, Default: true},
		Effect: "queries can miss recent " + data + " while an ingester is out of the ring",
		Remedy: "set " + setting + ": false" + moreRemedy,
	}
}

// unhedged is the cost of a ring whose readers call no more instances than they need, and another one only after an
// error. An instance that has exited gives that error at once.
var unhedged = Cost{
	Effect: "queries can time out while an instance hangs with open connections",
	Remedy: "let the process exit before its host stops",
}

// requests returns the counters of a server's requests on some routes. A status of 5xx is a failure.
func requests(metric, routes string) Counters {
	return Counters{
		All:    Series{metric, map[string]string{"route": routes}},
		Failed: Series{metric, map[string]string{"route": routes, "status_code": "5.."}},
		// 405 is the response to a health check, and 499 means that the client has left.
		Refused: series(metric, "route", routes, "status_code", "40[1-46-9]|41.|42[0-8]|4[3-8]."),
		Faulted: series(metric, "route", routes, "status_code", "400|429"),
	}
}

const (
	extendWrites   = "distributor.extend_writes"
	andNoExtension = " and " + extendWrites + ": false"
)

// pushes returns the counters of a client's calls with one gRPC method. Limits and bad input have other codes.
func pushes(metric, method string) Counters {
	const failed = "5xx|5..|error|Unavailable|Internal|DeadlineExceeded"
	return Counters{
		All:    Series{metric, map[string]string{"operation": method}},
		Failed: Series{metric, map[string]string{"operation": method, "status_code": failed}},
	}
}

// storage returns the storage of instances that upload their data at shutdown if a switch is on, or a condition holds.
func storage(folder, flush string, more ...Condition) *Storage {
	return &Storage{Folder: folder, Flushes: append([]Condition{{Path: flush, Is: true}}, more...)}
}

// withHook adds the end of the URL that a preStop hook calls, as a regular expression.
func (s *Storage) withHook(url string) *Storage {
	s.Hook = regexp.MustCompile(url + `($|[\s"';])`)
	return s
}

// serviceEnded are the states that /ready lists once a service has ended by itself. A module counts as running until
// then (dskit modules/module_service.go).
var serviceEnded = []string{"Terminated: ", "Stopping: "}

// storeGatewaySync is the time within which the other store-gateways load the blocks of one that has left.
var storeGatewaySync = Wait{Plus: []Term{
	{Path: "blocks_storage.bucket_store.sync_interval", Default: 15 * time.Minute},
}}

// blocksQueried is the time until queries read a block of Prometheus' format that an ingester has uploaded. after is
// the default age from which they read the bucket at all.
func blocksQueried(after time.Duration) Wait {
	return Wait{Longest: []Term{
		{Path: "querier.query_store_after", Default: after},
		{Path: "blocks_storage.bucket_store.sync_interval", Default: 15 * time.Minute, Times: 2},
		{Path: "compactor.cleanup_interval", Default: 15 * time.Minute, Times: 2},
	}}
}
