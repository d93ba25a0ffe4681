package config

import "slices"

// CallCompression names the compression of the calls to each component, and of their responses. The values are zstd
// and none. An empty value and the names of Tempo's codecs also select zstd.
type CallCompression struct {
	// Ingester is the compression of calls to ingesters and of their responses: zstd or none.
	Ingester string `yaml:"ingester"`
	// LiveStore is the compression of calls to live-stores and of their responses: zstd or none.
	LiveStore string `yaml:"live_store"`
	// Generator is the compression of calls to metrics-generators: zstd or none.
	Generator string `yaml:"metrics_generator"`
	// Querier is the compression of jobs for queriers and of their results: zstd or none.
	Querier string `yaml:"querier"`
}

func defaultCallCompression() CallCompression {
	return CallCompression{Ingester: "zstd", LiveStore: "zstd", Generator: "zstd", Querier: "zstd"}
}

// IsUncompressed reports whether a value of [CallCompression] turns compression off.
func IsUncompressed(codec string) bool { return codec == "none" }

func (p *problems) callCompression(c CallCompression) {
	check := func(component, codec string) {
		p.check(IsUncompressed(codec) || slices.Contains([]string{"", "zstd", "snappy", "gzip", "s2"}, codec),
			"server.grpc_compression.%s is %q; use zstd or none", component, codec)
	}
	check("ingester", c.Ingester)
	check("live_store", c.LiveStore)
	check("metrics_generator", c.Generator)
	check("querier", c.Querier)
}
