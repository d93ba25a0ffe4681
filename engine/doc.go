// Package engine runs tempod, as a command or inside another program.
//
// Take [Default], change it with [ParseConfig] or [ReadConfigFile], and call [Start]. It returns when tempod is ready:
//
//	tempod, err := engine.Start(ctx, engine.Default(engine.TargetAll, "tempod-data"), slog.Default())
//	if err != nil {
//		return err
//	}
//	defer tempod.Stop()
//	fmt.Println("send spans to", tempod.Addr("otlp-grpc"))
//
// This package and client, with client/model, client/doctor and client/clienttest, are meant for other programs. The
// parts of tempod are below engine/internal.
//
// # Where a span goes
//
// The receiver accepts an export. The distributor sends each trace to its replicas, which the rings determine: ingesters or
// live-stores. They store the spans in a write-ahead log and in memory, and later upload them as blocks. The backend worker merges blocks.
// A query enters at the query-frontend, which splits it into jobs; queriers run these on replicas and blocks.
//
// # Layers
//
// docs/architecture.md lists the folders below engine/internal, with the job of each and the order of their imports.
package engine
