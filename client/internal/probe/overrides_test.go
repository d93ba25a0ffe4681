package probe

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
)

func TestOverridesOfEachShape(t *testing.T) {
	const flat, nested = "ingestion_tenant_shard_size", "ingestion.tenant_shard_size"
	const limits = "limits:\n  " + flat + ": 3\nruntime_config:\n  file: "
	for _, c := range []struct{ name, product, config, page, setting, want string }{
		{"entries inherit", "mimir", limits + "f", "overrides:\n  \"7\":\n    " + flat + ": 9\n  b:\n    ingestion_rate: 1\n",
			flat, "9 3 3, partial: false"},
		{"no file", "mimir", limits + `""`, "", flat, "3 3 3, partial: false"},
		{"no page", "mimir", limits + "f", "not found", flat, "3 3 3, partial: true"},
		{"entries replace", "tempo", "target: all", "GET /status/runtime_config\n---\ndefaults:\n  ingestion:\n" +
			"    tenant_shard_size: 3\noverrides:\n  \"7\":\n    ingestion:\n      tenant_shard_size: 9\n" +
			"  b:\n    read:\n      max_search_duration: 1h\n", nested, "9 0 3, partial: false"},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, c.page) }))
		cfg, err := parseServerConfig([]byte(c.config))
		if err != nil {
			t.Fatal(err)
		}
		pr := &Prober{Net: &transport.Network{HTTP: server.Client()}}
		o := pr.overridesOf(t.Context(), &model.Process{URL: server.URL, Product: c.product, Config: cfg})
		server.Close()
		got := fmt.Sprint(o.Number("7", c.setting), o.Number("b", c.setting), o.Number("c", c.setting), ", partial: ",
			o.Partial)
		if got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestAQuietTenantCountsAsServed(t *testing.T) {
	before := tenantCounts{"blocked": {sent: 10, refused: 5}, "quiet": {sent: 10}, "at its streams": {}}
	now := tenantCounts{"blocked": {sent: 20, refused: 15}, "quiet": {sent: 10}, "at its streams": {late: 3}}
	if got, want := fmt.Sprint(now.since(before)), "&{3 1 [at its streams blocked] []}"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
