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
// packages below engine are the parts of tempod. They stay compatible, but a program should not need them.
//
// # Where a span goes
//
// The receiver accepts an export. The distributor sends each trace to its replicas, which the rings determine: ingesters or
// live-stores. They store the spans in a write-ahead log and in memory, and later upload them as blocks. The backend worker merges blocks.
// A query enters at the query-frontend, which splits it into jobs; queriers run these on replicas and blocks.
//
// # Layers
//
// README.md in this directory sorts the packages below engine by layer. The table in internal/testing/layers lists what each
// package may import.
package engine
