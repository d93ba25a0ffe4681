package engine

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/script"
)

// The output of a configuration is its warnings, its mistakes, and the values of the keys that the command names.
func TestTempoConfig(t *testing.T) {
	script.Run(t, "testdata/tempoconfig/*.txt", func(*testing.T) func([]string) string {
		return func(args []string) string {
			c := Default(TargetAll, "data")
			c.Instance.ID = "node-1"
			err := ParseConfig(&c, []byte(args[len(args)-1]))
			if err == nil {
				err = c.Validate()
			}
			out := append([]string(nil), c.warnings...)
			if err != nil {
				out = append(out, "error: "+err.Error())
			}
			text := c.String()
			for _, key := range args[1 : len(args)-1] {
				for line := range strings.Lines(text) {
					if strings.HasPrefix(strings.TrimSpace(line), key+":") {
						out = append(out, strings.TrimSpace(line))
					}
				}
			}
			return strings.Join(out, "\n")
		}
	})
}

// Every name that a key of Tempo is read as exists, and no key is both ignored and known.
func TestTempoKeysAreCurrent(t *testing.T) {
	for _, names := range renamedKeys {
		text := ""
		for i, key := range strings.Split(names[1], ".") {
			text += strings.Repeat(" ", i) + key + ":\n"
		}
		if err := ParseConfig(&Config{}, []byte(text)); err != nil {
			t.Errorf("%s: %v", names[0], err)
		}
	}
	for _, group := range ignoredKeys {
		for key := range strings.FieldsSeq(group.keys) {
			if key[0] == '.' {
				continue
			}
			text := ""
			for i, k := range strings.Split(key, ".") {
				text += strings.Repeat(" ", i) + k + ":\n"
			}
			c := Config{}
			if err := ParseConfig(&c, []byte(text)); err != nil || len(c.warnings) != 1 {
				t.Errorf("%s: %v, warnings %q", key, err, c.warnings)
			}
		}
	}
}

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
	if code := Main(t.Context(), []string{"-config.file=" + file, "-config.migrate"}, &out, &changes); code != exitOK {
		t.Fatalf("exit code %d: %s", code, changes.String())
	}
	if !strings.Contains(out.String(), "# traces of the shop") || !strings.Contains(out.String(), "# two days") || strings.Contains(out.String(), "stream_over_http") {
		t.Errorf("got:\n%s", out.String())
	}
	before, after := Default(TargetAll, "data"), Default(TargetAll, "data")
	if err := errors.Join(ParseConfig(&before, []byte(text)), ParseConfig(&after, []byte(out.String()))); err != nil {
		t.Fatal(err)
	}
	if before.String() != after.String() || len(after.warnings) > 0 {
		t.Errorf("the migrated file differs: %q\n%s", after.warnings, out.String())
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
		c.Storage.Trace.S3.SecretKey != "hidden" || len(c.warnings) != 2 {
		t.Errorf("warnings %q, configuration:\n%s", c.warnings, c.String())
	}
}
