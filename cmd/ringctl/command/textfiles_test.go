package command

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/unicode"

	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/internal/support/security"
)

// savedBy returns a text as an editor or a shell saves it.
var savedBy = map[string]func(string) string{
	"Unix":     func(text string) string { return text },
	"CRLF":     withCRLF,
	"BOM":      func(text string) string { return "\ufeff" + withCRLF(text) },
	"UTF-16LE": func(text string) string { return inUTF16(unicode.LittleEndian, withCRLF(text)) },
	"UTF-16BE": func(text string) string { return inUTF16(unicode.BigEndian, withCRLF(text)) },
}

func withCRLF(text string) string { return strings.ReplaceAll(text, "\n", "\r\n") }

func inUTF16(order unicode.Endianness, text string) string {
	encoded, _ := unicode.UTF16(order, unicode.UseBOM).NewEncoder().String(text) // it can encode every text
	return encoded
}

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// succeed runs a command line with the current directory as its home, and returns its output.
func succeed(t *testing.T, line, stdin string) string {
	t.Helper()
	env, stdout, stderr := testEnv(strings.Fields(line)...)
	env.Stdin = strings.NewReader(stdin)
	env.Getenv = func(name string) string { return map[string]string{"HOME": "."}[name] }
	if code := Run(t.Context(), env); code != 0 {
		t.Errorf("%s: got exit code %d, want 0: %s", line, code, stderr)
	}
	return stdout.String()
}

// TestFilesFromWindows gives ringctl each kind of text file that it reads, in each encoding.
func TestFilesFromWindows(t *testing.T) {
	t.Chdir(t.TempDir())
	cluster, err := clienttest.Start(t.Context(), clienttest.Config{Label: "test", Names: []string{"one"}})
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	if err := cluster.Put("collectors/ring", clienttest.Ring("ingester", 3, 4, time.Now())); err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer letmein" {
			w.WriteHeader(http.StatusUnauthorized)
		}
		fmt.Fprint(w, `{"traces":[],"metrics":{}}`)
	}))
	defer server.Close()
	if _, err := security.WriteCertificates(".", nil); err != nil {
		t.Fatal(err)
	}
	seeds, search := " --label test --seeds "+cluster.Addr("one"), "traces search --api "+server.URL+" --token-file token"
	record := "history record history --observe --for 3s" + seeds
	succeed(t, record, "")
	const spans = `{"resourceSpans":[{"scopeSpans":[{"spans":[{"traceId":"11111111111111111111111111111111",` +
		`"spanId":"2222222222222222","name":"GET","startTimeUnixNano":"1","endTimeUnixNano":"2"}]}]}]}` + "\n"
	files := map[string]string{
		".config/ringctl/config.yaml": "contexts:\n  prod:\n    label: prod\n",
		"token":                       "letmein\n",
		"secret":                      strings.Repeat("0123456789abcdef", 4) + "\n",
		"plan":                        `{"apiVersion":"ringctl/v1","kind":"StagedChanges",` + "\n" + `"changes":[]}` + "\n",
		"spans":                       spans,
	}
	for _, name := range []string{"history", "ca.pem", "node.pem", "node.key"} {
		files[name] = readFile(t, name)
	}
	for form, save := range savedBy {
		for name, text := range files {
			writeFile(t, name, save(text))
		}
		for _, c := range []struct{ line, want string }{
			{"context list -o name", "prod\n"},
			{search + " --tls-ca ca.pem --tls-cert node.pem --tls-key node.key -o json", "TraceSearch"},
			{search + " --tls-cluster-secret secret -o json", "TraceSearch"},
			{"plan apply plan --dry-run -o json" + seeds, "StagedChanges"},
			{"traces import spans - --dry-run -o json", `"spans": 2`},
			{"history replay history -o name", "ingester\n"},
		} {
			if got := succeed(t, c.line, save(spans)); !strings.Contains(got, c.want) {
				t.Errorf("%s, %s: got %q, want %q in it", form, c.line, got, c.want)
			}
		}
	}

	writeFile(t, "history", savedBy["UTF-16LE"](files["history"]))
	succeed(t, record, "")
	succeed(t, "history show history", "")
	if got := strings.Count(readFile(t, "history"), `{"format":`); got != 2 {
		t.Errorf("got %d recordings after one was appended to UTF-16, want 2", got)
	}
}
