package cli

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/app/assembly"
	"github.com/ringctl/ringctl/engine/internal/app/config"
)

// A migrated file has the same meaning, no warnings, and keeps its comments.
func TestMigrate(t *testing.T) {
	file := filepath.Join(t.TempDir(), "tempo.yaml")
	text := `# traces of the shop
target: compactor
stream_over_http_enabled: true
compactor:
  compaction:
    block_retention: 48h # two days
distributor:
  receivers:
    zipkin:
    jaeger: {protocols: {grpc: {}}}
ingester:
  lifecycler:
    availability_zone: a
overrides:
  max_traces_per_user: 7
`
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	var out, changes strings.Builder
	if code := Main(t.Context(), assembly.BuildInfo{}, []string{"-config.file=" + file, "-config.migrate"}, &out, &changes); code != exitOK {
		t.Fatalf("exit code %d: %s", code, changes.String())
	}
	if !strings.Contains(out.String(), "# traces of the shop") || !strings.Contains(out.String(), "# two days") || strings.Contains(out.String(), "stream_over_http") {
		t.Errorf("got:\n%s", out.String())
	}
	before, after := config.Default(config.TargetAll, "data"), config.Default(config.TargetAll, "data")
	if err := errors.Join(config.Parse(&before, []byte(text)), config.Parse(&after, []byte(out.String()))); err != nil {
		t.Fatal(err)
	}
	if before.String() != after.String() || len(after.Warnings()) > 0 {
		t.Errorf("the migrated file differs: %q\n%s", after.Warnings(), out.String())
	}
}

func TestTempoFlags(t *testing.T) {
	args := strings.Fields(`-target=live-store -live-store.instance-availability-zone=west -auth.enabled -log.format=json
		-memberlist.host-port=a:1 -memberlist.host-port=b:1 -storage.trace.s3.secret_key=hidden -mem-ballast-size-mbs 64 -span-profiling`)
	o, err := parseArgs(args, func(string) (string, bool) { return "", false }, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	c := o.config
	if c.Instance.Zone != "west" || !c.MultiTenant || c.Server.LogFormat != "json" || len(c.Memberlist.JoinMembers) != 2 ||
		c.Storage.Trace.S3.SecretKey != "hidden" || len(c.Warnings()) != 2 {
		t.Errorf("warnings %q, configuration:\n%s", c.Warnings(), c.String())
	}
}
