package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
	"github.com/ringctl/ringctl/internal/tracing/tracetree/treetest"
)

const adminConfig = `ring_admin: {token_file: %q}
query_frontend: {default_result_limit: 2, max_result_limit: 2}
server: {http_listen_address: 127.0.0.1, http_listen_port: 0, grpc_listen_address: 127.0.0.1, grpc_listen_port: 0, admin_listen_address: ""}
memberlist: {bind_addr: [127.0.0.1], bind_port: 0}
distributor: {receivers: {otlp: {protocols: {grpc: {endpoint: "127.0.0.1:0"}, http: {endpoint: "127.0.0.1:0"}}}}}
`

func TestDeleteAndPinOnTempod(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	program(t, "tempod") // skips the test with -short
	dir := t.TempDir()
	var input []byte
	for n := range uint64(6) {
		var err error
		if input, err = trace.AppendJSON(input, treetest.OTLP(treetest.ID(n+1), treetest.Checkout()...), trace.JSONOptions{}); err != nil {
			t.Fatal(err)
		}
	}
	token := filepath.Join(dir, "token")
	for name, text := range map[string]string{"token": "5b0c7d1e9a4f4c06", "tempod.yaml": fmt.Sprintf(adminConfig, token), "input.json": string(input)} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	l := &processCluster{t: t, parent: t, dir: dir, home: t.TempDir()}
	l.add("all", "one", "")
	l.ringctl(0, "context", "set", "one", "--seeds", l.server("one").addrs["gossip"], "--label", "tempod")
	l.ringctl(0, "wait", "--for=healthy", "--max=2m", "--interval=200ms")
	l.ringctl(0, "traces", "import", filepath.Join(dir, "input.json"))

	const most = `{ trace:id != "1" }|--end=2026-01-02T15:30:00Z|--token-file=TOKEN`
	for _, step := range []struct {
		args string
		exit int
		want string
	}{
		{"pin|2", 5, "ring_admin.token_file"},
		{"pin|77|--token-file=TOKEN", 4, "trace not found"},
		{"pin|1|2|--token-file=TOKEN|--reason=incident", 0, "incident"},
		{"delete|" + most, 2, "needs --reason"},
		{"delete|2|--since=1h|--reason=x", 2, "requires a query"},
		{"delete|2|--reason=x|--confirm=1", 5, "ring_admin.token_file"},
		{"delete|" + most + "|--dry-run", 0, "5 traces selected: 5 stored, 1 pinned"},
		{"delete|{}|--dry-run", 0, "not searched: older traces, back to 2026-01-02T"},
		{"delete|{}|--dry-run|--all|--token-file=TOKEN", 0, "6 traces selected"},
		{"delete|{}|--dry-run|--all|--since=1h", 2, "--since has no effect with --all"},
		{"delete|{}|--dry-run|--start=2020-01-01T00:00:00Z|--token-file=TOKEN", 0, "6 traces selected"},
		{"export|{}|--page-size=2", 0, "the copies of pinned traces (2); use --all"},
		{"export|{}|--page-size=2|--all", 0, "exported 6 traces"},
		{"export|{ name = `none` }|--page-size=2|--all", 0, "exported 0 traces"},
		{"delete|" + most + "|--reason=x", 6, "--confirm=5"},
		{"delete|" + most + "|--reason=x|--confirm=4", 6, "nothing was deleted"},
		{"get|2", 0, "card declined"},
		{"delete|" + most + "|--reason=ticket \x1b[2J|--confirm=5", 0, "5 stored"},
		{"get|2", 4, ""},
		{"delete|" + most + "|--reason=again", 0, "none"},
		{"deletions", 0, "ticket"},
		{"pins|-o|jsonpath={.items[*].trace_id}.", 0, "00000000000000000000000000000001."},
		{"unpin|1|--token-file=TOKEN", 0, "01"},
		{"unpin|1|--token-file=TOKEN", 4, "not pinned"},
		{"get|1", 0, "card declined"},
	} {
		args := strings.Split("traces|"+strings.ReplaceAll(step.args, "TOKEN", token), "|")
		stdout, stderr := l.ringctl(step.exit, args...)
		if got := stdout + stderr; !strings.Contains(got, step.want) || strings.Contains(got, "\x1b") {
			t.Errorf("%q: got %q, want %q and no escape sequence", args, got, step.want)
		}
	}
}
