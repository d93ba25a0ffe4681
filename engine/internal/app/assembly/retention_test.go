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

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/limits"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
)

// Each case starts backend workers on one bucket in turn, and checks the retention of the tenant "a" in each.
func TestOnlyWrittenValuesShortenTheRetention(t *testing.T) {
	worker := func(v string) string { return "backend_worker: {compaction: {block_retention: " + v + "}}\n" }
	defaults := func(v string) string { return "overrides: {defaults: {compaction: {block_retention: " + v + "}}}\n" }
	entry := func(id, v string) string { return id + ": {compaction: {block_retention: " + v + "}}," }
	const missing, hold = "missing from the configuration", "a: {compaction: {compaction_disabled: true}},"
	const other = ": {ingestion: {max_traces_per_user: 5}},"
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
			{defaults("2160h"), "", 2160, ""}, {"", "", 2160, missing}, {worker("24h"), "", 2160, missing},
			{defaults("24h"), "", 24, ""}},
		"lost defaults beside the worker's setting": {
			{worker("336h") + defaults("2160h"), "", 2160, ""}, {worker("336h"), "", 2160, "set overrides.defaults."},
			{worker("336h") + defaults("0s"), "", 0, ""}, {worker("336h") + defaults("336h"), "", 336, ""},
			{worker("336h"), "", 336, ""}, {worker("24h"), "", 24, ""}},
		"lost wildcard": {
			{worker("24h"), entry(`"*"`, "48h"), 48, ""}, {worker("24h"), "", 48, missing},
			{worker("24h"), entry(`"*"`, "24h"), 24, ""}, {worker("24h"), "", 24, ""}, {worker("1h"), "", 1, ""}},
		"lost tenant": {
			{"", "a: {block_retention: 2160h}", 2160, ""}, {"", entry(`"*"`, "24h"), 2160, missing},
			{"", entry(`"*"`, "24h") + entry("a", "24h"), 24, ""}},
		"another tenant": {{"", entry("b", "2160h"), 336, ""}},
		"zero after a value": {
			{"", entry("a", "2160h"), 2160, ""}, {"", entry("a", "0s"), 0, ""}, {"", "", 0, missing}},
		"zero for all": {{worker("24h") + defaults("0s"), "", 0, ""}},
		"hold": {
			{worker("720h"), hold, 0, ""}, {worker("720h"), "", 0, missing},
			{worker("720h"), entry("a", "720h"), 720, ""}},
		"hold beside a retention": {{"", "a: {compaction_disabled: true, block_retention: 1h}", 0, ""}},
		"hold for all":            {{"overrides: {compaction_disabled: true}", entry("a", "1h"), 0, ""}},
		"exempt from a hold": {
			{"overrides: {compaction_disabled: true}", "a: {compaction_disabled: false}", 336, ""}},
		"no compactor": {{"compactor: {disabled: true}", "a: {compaction_disabled: false}", 0, ""}},
		"entry without a retention": {
			{worker("720h") + defaults("24h"), "a" + other, 720, ""}, {defaults("24h"), "a" + other, 720, missing},
			{worker("720h") + defaults("2160h"), "a" + other, 2160, ""}},
		"wildcard without a retention": {{worker("720h") + defaults("24h"), `"*"` + other, 720, ""}},
		"entry beside a wildcard":      {{"", entry(`"*"`, "24h") + "a" + other, 336, ""}},
		"no entry":                     {{worker("720h") + defaults("24h"), "b" + other, 24, ""}},
		"two sections": {
			{worker("24h") + "compactor: {compaction: {block_retention: 90d}}", "", 2160, ""}},
	} {
		b := new(catalogtest.Bucket)
		for i, s := range starts {
			rules, out := startWorker(t, b, s.config, s.overrides)
			isWarned := strings.Contains(out, s.warning) && (s.warning != "" || out == "")
			if rules.Retention != s.hours*time.Hour || !isWarned {
				t.Errorf("%s, start %d: got %v and the log %q, want %dh and %q", name, i, rules.Retention, out, s.hours, s.warning)
			}
		}
	}
}

// startWorker returns the rules that a new backend worker applies to the tenant "a", and its log.
func startWorker(t *testing.T, b *catalogtest.Bucket, configuration, overrides string) (compactor.Config, string) {
	var out bytes.Buffer
	log, dir := slog.New(slog.NewTextHandler(&out, nil)), t.TempDir()
	cfg := config.Default(config.TargetAll, dir)
	must(t, config.Parse(&cfg, []byte(configuration)))
	cfg.Overrides.File = filepath.Join(dir, "overrides.yaml")
	must(t, os.WriteFile(cfg.Overrides.File, []byte("overrides: {"+overrides+"}"), 0o600))
	perTenant, err := limits.Open(&cfg, log, prometheus.NewRegistry())
	must(t, err)
	r := limits.NewRetentions(perTenant, b, nil, log)
	r.Update(t.Context())
	rules, _ := r.Compaction("a", limits.CompactionRules(&cfg))
	return rules, out.String()
}

func TestOnlyWrittenValuesLowerTheSizeLimit(t *testing.T) {
	const defaults = "overrides: {defaults: {compaction: {max_stored_bytes: 50}}}"
	entry := func(id, v string) string { return id + ": {compaction: {max_stored_bytes: " + v + "}}," }
	b := new(catalogtest.Bucket)
	for i, start := range []struct {
		config, overrides string
		want              int64
		isWarned          bool
	}{
		{defaults, "", 50, false},
		{defaults, entry("a", "500"), 500, false},
		{defaults, entry(`"*"`, "70"), 500, true},
		{defaults, entry("a", "0"), 0, false},
		{defaults, "", 0, true},
		{defaults, entry("a", "50"), 50, false},
		{defaults, entry(`"*"`, "70") + "a: {compaction: {block_retention: 1000h}}", 70, false},
		{"", "a: {compaction: {block_retention: 1000h}}", 0, false},
	} {
		rules, log := startWorker(t, b, start.config, start.overrides)
		if rules.MaxStored != start.want || strings.Contains(log, "tenant=a") != start.isWarned {
			t.Errorf("start %d: got %d and the log %q, want %+v", i, rules.MaxStored, log, start)
		}
	}
}
