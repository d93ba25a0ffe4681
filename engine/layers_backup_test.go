package engine

// Backups compare and rewrite spans, and follow the retention, the deletions and the ID of their source.
func init() {
	layers["engine/internal/blocks/backup"] += " engine/compactor engine/internal/blocks/blockparts engine/tempoblock" +
		" engine/internal/blocks/retention engine/internal/cluster/identity engine/internal/traces/tracemarks" +
		" engine/tenant engine/trace internal/humanize"
	layers["engine/internal/blocks/blockparts"] += " engine/columnar engine/trace"
	layers["engine/internal/process/cli"] += " engine/catalog internal/humanize internal/shell"
}
