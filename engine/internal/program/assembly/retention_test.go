package assembly

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/program/config"
	"github.com/ringctl/ringctl/engine/internal/storage/retention"
)

// Each case starts backend workers on one bucket in turn, and checks the retention of the tenant "a" in each.
func TestOnlyWrittenValuesShortenTheRetention(t *testing.T) {
	worker := func(v string) string { return "backend_worker: {compaction: {block_retention: " + v + "}}\n" }
	defaults := func(v string) string { return "overrides: {defaults: {compaction: {block_retention: " + v + "}}}\n" }
	entry := func(id, v string) string { return id + ": {compaction: {block_retention: " + v + "}}," }
	const missing, zero = "missing from the configuration", "does not keep traces"
	type start struct {
		config, overrides string
		hours             time.Duration
		warning           string
	}
	for name, starts := range map[string][]start{
		"never set":         {{"", "", 336, ""}, {"", "", 336, ""}},
		"empty file":        {{worker("2160h"), "", 2160, ""}, {"", "", 2160, missing}, {"", "", 2160, missing}},
		"without limit":     {{worker("0s"), "", 0, ""}, {"", "", 0, missing}},
		"written default":   {{worker("2160h"), "", 2160, ""}, {worker("336h"), "", 336, ""}, {"", "", 336, ""}},
		"default is longer": {{worker("24h"), "", 24, ""}, {"", "", 336, ""}},
		"overrides.defaults": {
			{defaults("2160h"), "", 2160, ""}, {"", "", 2160, missing}, {worker("24h"), "", 24, ""}},
		"lost wildcard": {
			{worker("24h"), entry(`"*"`, "48h"), 48, ""}, {worker("24h"), "", 48, missing},
			{worker("24h"), entry(`"*"`, "24h"), 24, ""}, {worker("24h"), "", 24, ""}, {worker("1h"), "", 1, ""}},
		"lost tenant": {
			{"", "a: {block_retention: 2160h}", 2160, ""}, {"", entry(`"*"`, "24h"), 2160, missing},
			{"", entry(`"*"`, "24h") + entry("a", "24h"), 24, ""}},
		"another tenant":     {{"", entry("b", "2160h"), 336, ""}},
		"zero after a value": {{"", entry("a", "2160h"), 2160, ""}, {"", entry("a", "0s"), 2160, zero}},
		"zero of a tenant":   {{"", entry("a", "0s"), 336, zero}, {worker("0s"), entry("a", "0s"), 0, ""}},
		"zero for all":       {{defaults("0s"), "", 336, zero}},
	} {
		b := new(catalogtest.Bucket)
		for i, s := range starts {
			var out bytes.Buffer
			log, dir := slog.New(slog.NewTextHandler(&out, nil)), t.TempDir()
			cfg := config.Default(config.TargetAll, dir)
			must(t, config.Parse(&cfg, []byte(s.config)))
			cfg.Overrides.File = filepath.Join(dir, "overrides.yaml")
			must(t, os.WriteFile(cfg.Overrides.File, []byte("overrides: {"+s.overrides+"}"), 0o600))
			limits, err := openOverrides(cfg.Overrides, log, prometheus.NewRegistry())
			must(t, err)
			r := &retentions{cfg: &cfg, limits: limits, record: retention.NewRecord(b, log), log: log}
			r.update(t.Context())
			rules, _ := r.compaction("a", compactionRules(&cfg))
			isWarned := strings.Contains(out.String(), s.warning) && (s.warning != "" || out.Len() == 0)
			if rules.Retention != s.hours*time.Hour || !isWarned {
				t.Errorf("%s, start %d: got %v and the log %q, want %dh and %q", name, i, rules.Retention, &out, s.hours, s.warning)
			}
		}
	}
}
