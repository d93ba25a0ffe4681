package tenant_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/spans/tenant"
)

func TestSettingsKeepEveryText(t *testing.T) {
	for _, text := range []string{
		"plain", strings.Repeat("k", 1100), "a\ufffeb", "a\u0085b", "a\u007fb", "a\u2028b", " a\n b\n", "\ta", "a, [b]: #c",
		"null", "yes", "12", "<<", "a\nb",
	} {
		settings := tenant.Settings{
			"forwarders":       []any{text},
			"cost_attribution": map[string]any{"dimensions": map[string]any{text: "label"}},
		}
		got, err := settings.Over(tenant.DefaultLimits())
		if err != nil || !slices.Equal(got.Forwarders, []string{text}) || got.CostAttribution.Dimensions[text] != "label" {
			t.Errorf("got the forwarders %.20q, the dimensions %.20q and the error %v; want %.20q in both",
				got.Forwarders, got.CostAttribution.Dimensions, err, text)
		}
	}
}
