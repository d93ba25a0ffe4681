package cli

import (
	"bytes"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
)

// TestOutputOfTheBackupCommands runs each command on a copy whose last run has failed.
func TestOutputOfTheBackupCommands(t *testing.T) {
	t.Chdir(t.TempDir())
	src, err := local.Open(filepath.Join("old", "blocks"))
	if err != nil {
		t.Fatal(err)
	}
	catalogtest.UploadBlock(t, src, "shop", time.Now(), time.Now(), []catalogtest.Span{{Trace: 1, Number: 1}})
	for i, step := range []struct {
		args string
		code int
		want []string
	}{
		{"backup --to copy --data.dir old --bucket-only --prune -o json", 0,
			[]string{`"copied_blocks":1,`, `"missing":[]`, `"kept_backups":1`, `"reason":"recorded"`}},
		{"backup list --from copy --output json", 0,
			[]string{`"tenants":["shop"]`, `"age_seconds":`, `"unfinished_runs":[{"id":"000002-00aa"`}},
		{"backup check --from copy -o json", 0, []string{`"problems":[]`, `"warnings":["1 unfinished run`}},
		{"backup check --from copy", 0, []string{"is the latest; it began at", " ago", "1 unfinished run"}},
		{"backup prune --from copy --keep-last 1 --dry-run -o json", 0, []string{`"dry_run":true`, `"objects":[]`}},
		{"restore --from copy --data.dir new --dry-run", 0, []string{" ago", "1 unfinished run", "1 of 1 block"}},
		{"restore --from copy --data.dir new --tenant shop -o json", 0, []string{`"copied_blocks":1,`, `"left_out":[]`}},
		{"restore --from copy --data.dir new -o json", 1, []string{`"exit_code":1,"error":"the destination has data`}},
		{"restore --from copy --data.dir new --tenant=", 2, []string{"--tenant is empty"}},
		{"backup list --from copy -o yaml", 2, []string{"want text or json"}},
	} {
		o, err := parseArgs(strings.Fields(step.args), func(string) (string, bool) { return "", false }, io.Discard)
		if err != nil {
			t.Fatal(err)
		}
		var stdout, stderr, compact bytes.Buffer
		code := o.backup.run(t.Context(), &o.config, &stdout, &stderr)
		got := stdout.String() + stderr.String()
		if strings.HasSuffix(step.args, "json") {
			err = json.Compact(&compact, stdout.Bytes())
			got = compact.String()
		}
		for _, want := range step.want {
			if err != nil || code != step.code || !strings.Contains(got, want) {
				t.Errorf("%s: got exit code %d, %v and\n%s%s\nwant %d and %s",
					step.args, code, err, &stdout, &stderr, step.code, want)
			}
		}
		if i > 0 {
			continue
		}
		if err := os.WriteFile("copy/blocks/~backup/runs/000002-00aa.begun", nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}
