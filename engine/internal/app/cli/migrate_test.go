package cli

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/assembly"
	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/internal/testing/tempotest"
)

func TestMigrateCommands(t *testing.T) {
	dir := t.TempDir()
	file, overrides := filepath.Join(dir, "tempo.yaml"), filepath.Join(dir, "overrides.yaml")
	run := func(step, settings string, wantCode int, want string) {
		t.Helper()
		write(t, file, settings)
		var out strings.Builder
		code := Main(t.Context(), assembly.BuildInfo{}, []string{"migrate", step, "--config.file", file, "--data.dir", dir}, &out, &out)
		if code != wantCode || !strings.Contains(strings.Join(strings.Fields(out.String()), " "), want) {
			t.Errorf("%s with %q: exit code %d, want %d and %q in\n%s", step, settings, code, wantCode, want, &out)
		}
	}
	run("chek", "", exitUsage, "check, hide or unhide")
	run("check", "nonsense: 1", exitUsage, "nonsense")
	run("check", "", exitFailed, "bucket not found")
	b, err := local.Open(filepath.Join(dir, "blocks"))
	if err != nil {
		t.Fatal(err)
	}
	run("check", "", exitFindings, "has no blocks")

	objects := func() (all []bucket.Object) {
		if err := b.List(t.Context(), "", func(o bucket.Object) error { all = append(all, o); return nil }); err != nil {
			t.Fatal(err)
		}
		return all
	}
	tempotest.Upload(t, b, "vParquet4", "t", "11111111-1111-4111-8111-111111111111")
	before := objects()
	const long = "compactor: {compaction: {block_retention: 876000h}}\n"
	write(t, overrides, "overrides: {t: {compaction: {block_retention: 48h}}}")
	run("check", long, exitOK, "t 876000h vParquet4 1 2023-11-14 2023-11-14 read findings: 0")
	run("check", "", exitFindings, "kept until block_retention is set")
	run("check", long+fmt.Sprintf("overrides: {per_tenant_override_config: %q}", overrides), exitFindings,
		"t 48h vParquet4 1 2023-11-14 2023-11-14 deleted")
	run("check", long+"query_frontend: {api_timeout: 0s}", exitFindings, "unlike in Tempo")
	run("check", "GET /status/config\n---\n"+long+`
server: {grpc_server_keepalive_time: 2h, grpc_server_keepalive_timeout: 20s, grpc_server_max_connection_age: 1h}
live_store_client: {grpc_client_config: {keepalive_time: 20s}}
live_store: {wal: {path: /wal}}`, exitFindings, "findings: 1 * line 7: live_store.wal.path has no effect, "+
		"unlike in Tempo: "+
		"all local data is below storage.trace.wal.path, which must be on the volume minor differences: 1 "+
		"(tempod --config.verify names each key) * the gRPC port keeps connections open and allows a ping every 10s: "+
		"server.grpc_server_keepalive_time, server.grpc_server_keepalive_timeout, and 1 more")
	if after := objects(); !slices.Equal(after, before) {
		t.Errorf("the bucket has %v, want %v", after, before)
	}

	catalogtest.UploadBlock(t, b, "t", time.Now(), time.Now(), []catalogtest.Span{{Trace: 1, Number: 1}})
	run("check", long, exitFindings, "run tempod migrate hide")
	run("hide", "", exitOK, "changed: 1")
	run("check", long, exitOK, "tempod 1")
	run("unhide", "", exitOK, "changed: 1")

	meta := strings.NewReader(`{"format":"v2","endTime":"2021-02-03T00:00:00Z"}`)
	if err := b.Put(t.Context(), "t/22222222-2222-4222-8222-222222222222/meta.json", meta, -1); err != nil {
		t.Fatal(err)
	}
	run("check", long, exitFindings, `"v2" 1 2021-02-03 2021-02-03 not read`)
}
