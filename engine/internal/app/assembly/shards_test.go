package assembly

import (
	"testing"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/limits"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

func TestOnlySizesOfShardsChangeTheirHash(t *testing.T) {
	defaults := config.Default(config.TargetAll, t.TempDir()).Overrides.Defaults
	for entry, want := range map[string]bool{
		"a: {ingestion: {max_traces_per_user: 5}}": false,
		"a: {ingestion: {tenant_shard_size: 3}}":   true,
		"'*': {ingestion: {tenant_shard_size: 3}}": true,
	} {
		parsed, err := tenant.ParseOverrides([]byte("overrides: {"+entry+"}"), defaults)
		if err != nil {
			t.Fatal(err)
		}
		if got := limits.ShardsOf(parsed) != limits.ShardsOf(tenant.NewOverrides(defaults)); got != want {
			t.Errorf("%s: got a change: %t, want %t", entry, got, want)
		}
	}
}
