package product

import (
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Sign describes how the metrics of a process show that some background work has stalled. A sign has one of three
// forms: Since and After, Done and Failed, or only If. Work without a sign is unknown.
type Sign struct {
	Work ringapi.Work
	// Roles are the components that do the work.
	Roles []string
	// If has conditions that all hold during a stall.
	If []Excess
	// Since is a gauge with a Unix time, or with zero. The work has stalled if that time is longer ago than After.
	Since Series
	After Wait
	// The work has stalled if the counter Failed grows while the counter Done does not.
	Done, Failed Series
	// DoneCountsFailures is true if a failed attempt can also raise Done.
	DoneCountsFailures bool
	// DoneAtStart is the number of successes that prove nothing, because a process has no work yet when it starts.
	DoneAtStart float64
	// Queue is set if Done usually grows within seconds while this gauge is above zero, so that a second reading is
	// worth the wait. A queue that stands still proves nothing: its entries may need no work.
	Queue Series
	// Per is a label whose values stand for separate tasks. Each is judged alone, because a task with nothing to do
	// always succeeds.
	Per string
	// Text describes the stall, and Source cites the files of the product.
	Text, Source string
}

// Excess holds if the sum of the series Of is larger than the sum of the series Over by at least By.
type Excess struct {
	Of, Over Series
	By       float64
}

func fixed(d time.Duration) Wait { return Wait{Plus: []Term{{Default: d}}} }

// tempoFlushes returns the sign of a component that retries each block until the bucket has it. The component counts a
// failure at once, and the retry when the pause before it has ended. The difference is the number of waiting blocks.
func tempoFlushes(role, prefix, source string) Sign {
	return Sign{Work: ringapi.WorkUploads, Roles: []string{role}, Source: source,
		If: []Excess{
			{Of: series(prefix + "failed_flushes_total"), Over: series(prefix + "flush_retries_total"), By: 1},
			{Of: series(prefix + "flush_duration_seconds"), Over: series(prefix + "blocks_flushed_total"), By: 2},
		},
		Text: "uploads have failed, and blocks wait for another attempt"}
}

var (
	ingesters       = []string{"ingester"}
	compactors      = []string{"compactor"}
	tempoCompactors = []string{"compactor", "backend-worker"}
)

// tempoSigns has no sign for block-builders, whose progress the doctor reads from Kafka. A live-store uploads only in a
// process with the target all.
var tempoSigns = []Sign{
	tempoFlushes("ingester", "tempo_ingester_", "modules/ingester/flush.go"),
	tempoFlushes("all", "tempo_live_store_local_", "modules/livestore/complete_block_lifecycle.go"),
	// A block-builder does not count its failures, but it counts its requests to object storage by their status.
	{Work: ringapi.WorkUploads, Roles: []string{"block-builder"}, Text: "the bucket refuses its blocks",
		Done: series("tempo_block_builder_flushed_blocks"),
		Failed: Series{"tempodb_backend_request_duration_seconds",
			map[string]string{"operation": "PUT|POST", "status_code": "40[0-3]|507"}},
		Source: "modules/blockbuilder/tenant_store.go, tempodb/backend/instrumentation/backend_transports.go"},
	// A backend worker exports this counter of errors too, but never raises it. Its scheduler counts the failures.
	{Work: ringapi.WorkMerges, Roles: compactors, Text: "compactions fail",
		Done: series("tempodb_compaction_blocks_total"), Failed: series("tempodb_compaction_errors_total"),
		Source: "tempodb/compactor.go"},
	{Work: ringapi.WorkMerges, Roles: []string{"backend-scheduler"}, Text: "compactions fail",
		Done:   series("tempo_backend_scheduler_jobs_completed_total", "job_type", "JOB_TYPE_COMPACTION"),
		Failed: series("tempo_backend_scheduler_jobs_failed_total", "job_type", "JOB_TYPE_COMPACTION"),
		Source: "modules/backendscheduler/backendscheduler.go"},
	{Work: ringapi.WorkRetention, Roles: tempoCompactors, Text: "expired blocks cannot be deleted",
		Done: series("tempodb_retention_deleted_total"), Failed: series("tempodb_retention_errors_total"),
		Source: "tempodb/retention.go"},
}

// byStatus completes a sign with a counter that has the label status.
func byStatus(metric string, s Sign) Sign {
	s.Done, s.Failed = series(metric, "status", "success"), series(metric, "status", "failure")
	return s
}

// lokiLastRun returns the sign of the elected compactor's last success. A former one keeps an old time.
func lokiLastRun(work ringapi.Work, metric, interval, text string) Sign {
	return Sign{Work: work, Roles: compactors, Since: series(metric + "_last_successful_run_timestamp_seconds"),
		After: Wait{Longest: []Term{{Default: 3 * time.Hour}, {Path: interval, Times: 3}}}, Text: text,
		If: []Excess{{Of: series("loki_boltdb_shipper_compactor_running"), By: 1}}, Source: "pkg/compactor/metrics.go"}
}

var lokiSigns = []Sign{
	{Work: ringapi.WorkUploads, Roles: ingesters, Text: "uploads of chunks fail",
		Done: series("loki_ingester_chunks_flushed_total"), Failed: series("loki_ingester_chunks_flush_failures_total"),
		Queue: series("loki_ingester_flush_queue_length"), Source: "pkg/ingester/flush.go"},
	byStatus(lokiIndexUploads.Metric, Sign{Work: ringapi.WorkUploads, Roles: ingesters, Text: "uploads of the index fail",
		Per: "component", DoneAtStart: 1, Source: "pkg/storage/stores/shipper/indexshipper/uploads/table_manager.go"}),
	byStatus("loki_boltdb_shipper_compact_tables_operation_total", Sign{Work: ringapi.WorkMerges, Roles: compactors,
		Text: "compactions of the index fail", Source: "pkg/compactor/metrics.go"}),
	byStatus("loki_compactor_apply_retention_operation_total", Sign{Work: ringapi.WorkRetention, Roles: compactors,
		Text: "applying the retention fails", Source: "pkg/compactor/metrics.go"}),
	lokiLastRun(ringapi.WorkMerges, "loki_boltdb_shipper_compact_tables_operation", "compactor.compaction_interval",
		"no compaction has succeeded"),
	lokiLastRun(ringapi.WorkRetention, "loki_compactor_apply_retention", "compactor.apply_retention_interval",
		"the retention has not been applied"),
}

// blockSigns are the signs of Cortex and Mimir.
var blockSigns = slices.Concat([]Sign{
	{Work: ringapi.WorkUploads, Roles: ingesters, Text: "a block has waited for its upload",
		Since:  series("cortex_ingester_oldest_unshipped_block_timestamp_seconds"),
		After:  Wait{Plus: []Term{{Path: "blocks_storage.tsdb.ship_interval", Default: time.Minute, Times: 30}}},
		Source: "pkg/ingester/ingester.go, pkg/ingester/user_tsdb.go"},
	{Work: ringapi.WorkUploads, Roles: ingesters, Text: "the TSDB head cannot be written into blocks",
		Done: series("cortex_ingester_tsdb_compactions_total"), Failed: cortexFailedCompactions, DoneCountsFailures: true,
		Source: "pkg/ingester/ingester.go, pkg/ingester/metrics.go"},
},
	compactorRuns(ringapi.WorkMerges, "runs", "cortex_compactor", 24*time.Hour, "compaction"),
	compactorRuns(ringapi.WorkRetention, "block_cleanup", "cortex_compactor_block_cleanup", 6*time.Hour, "block cleanup"))

// compactorRuns returns the signs of a periodic task in the compactor of Cortex and Mimir.
func compactorRuns(work ringapi.Work, counters, gauge string, longest time.Duration, task string) []Sign {
	const source = "pkg/compactor/compactor.go, pkg/compactor/blocks_cleaner.go"
	const per = "user_status" // Cortex cleans up active and deleted tenants apart
	counters = "cortex_compactor_" + counters
	return []Sign{
		{Work: work, Roles: compactors, Done: series(counters + "_completed_total"),
			Failed: series(counters + "_failed_total"), Text: "the " + task + " fails", Per: per, Source: source},
		{Work: work, Roles: compactors, Since: series(gauge + "_last_successful_run_timestamp_seconds"),
			After: fixed(longest), Text: "no " + task + " has succeeded", Per: per, Source: source},
	}
}
