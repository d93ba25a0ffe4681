package cli

import (
	"io"
	"strings"
	"testing"
)

func TestVerifyShowsListenersAndRetentions(t *testing.T) {
	dir := t.TempDir()
	write(t, dir+"/overrides.yaml", "overrides: {shop: {compaction: {block_retention: 48h}}}")
	for text, lines := range map[string][]string{
		"target: all": {"API listens on 127.0.0.1:3200, for this machine only.", "# Traces are kept for 14 days."},
		"server: {http_listen_address: 0.0.0.0}": {
			"API listens on port 3200 of all interfaces.", "listens on 127.0.0.1:4318, for this machine only.",
		},
		"overrides: {defaults: {compaction: {block_retention: 0s}}}": {
			" block_retention: 0s\n", "# Traces are kept for ever.",
		},
		"overrides: {per_tenant_override_config: '" + dir + "/overrides.yaml'}": {`tenant "shop" are kept for 2 days.`},
		"overrides: {per_tenant_override_config: '" + dir + "/absent.yaml'}":    {"# The retention is unknown"},
	} {
		write(t, dir+"/tempod.yaml", text)
		o, err := parseArgs([]string{"--config.file", dir + "/tempod.yaml"}, noVariables, io.Discard)
		if err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		printVerified(&o.config, &out, io.Discard)
		for _, want := range lines {
			if !strings.Contains(out.String(), want) {
				_, summary, _ := strings.Cut(out.String(), "\n#")
				t.Errorf("%s: the output lacks %q, and ends with\n#%s", text, want, summary)
			}
		}
	}
}
