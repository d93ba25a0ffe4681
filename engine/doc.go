// Package engine runs tempod, as a command or inside another program.
//
// Start with [Default], apply a file and flags, then call [Open] and [Engine.Run].
//
// # Where a span goes
//
// The receiver accepts an export. The distributor sends each trace to its replicas, which the rings determine: ingesters or
// live-stores. They store the spans in a write-ahead log and in memory, and later upload them as blocks. The backend worker merges blocks.
// A query enters at the query-frontend, which splits it into jobs; queriers run these on replicas and blocks.
//
// # Layers
//
// The table in internal/layers lists what each package may import.
//
//	domain      trace, tenant, ring, partition, traceql, columnar, query, ringapi
//	transport   kv, gossip, membership, peer
//	storage     wal, bucket, block, recent, catalog, compactor
//	components  receiver, distributor, replica, ingester, livestore, querier, frontend, backendworker, generator, ringadmin
//	assembly    internal/cli → internal/assembly → internal/config → internal/tempoconfig
package engine
