package main

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

// module writes pairs of file name and text into a new module.
func module(t *testing.T, pairs ...string) string {
	t.Helper()
	files := fstest.MapFS{"go.mod": {Data: []byte("module example.com/m\ngo 1.26")}}
	for i := 0; i < len(pairs); i += 2 {
		files[pairs[i]] = &fstest.MapFile{Data: []byte(pairs[i+1])}
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	return dir
}

func wantError(t *testing.T, got error, want string) {
	t.Helper()
	if (got == nil) != (want == "") || got != nil && !strings.Contains(got.Error(), want) {
		t.Errorf("got error %v, want %q", got, want)
	}
}

func TestAPI(t *testing.T) {
	const (
		user  = `package b; import "example.com/m/a"; func F(a.T) {}`
		alias = `package a; import "example.com/m/internal/c"; type T = c.T`
	)
	old := module(t, "a/a.go", "package a; type T struct{ N int }", "b/b.go", user)
	for _, c := range []struct{ moved, user, want string }{
		{"type T struct{ N, More int }", user, ""},
		{"type T struct{}", user, "N: removed"},
		{"type T struct{ N string }", user, "changed from int to string"},
		{"type T struct{ N int }", "package b; func F(int) {}", "F: changed"},
		{"type T struct{ N int }", "package main; func main() {}", "m/b: removed"},
	} {
		current := module(t, "a/a.go", alias, "b/b.go", c.user, "internal/c/c.go", "package c; "+c.moved)
		wantError(t, checkAPI(old, current), c.want)
	}
}

func TestUnnamedStructsMayGrow(t *testing.T) {
	with := func(fields string) string { return module(t, "a.go", "package m; var V struct{"+fields+"}") }
	old := with("A int; B struct{ C int }")
	wantError(t, checkAPI(old, with("D bool; A int; B struct{ C, E int }")), "")
	wantError(t, checkAPI(old, with("A, C int; B struct{}")), "V: changed")
}

func TestPlatforms(t *testing.T) {
	dir := module(t, "cmd/main.go", `package main; import _ "example.com/m/a"; func main() {}`,
		"a/a.go", "package a; func init() { lock() }", "a/a_linux.go", "package a; func lock() {}")
	wantError(t, checkPlatforms(dir, []string{"linux/arm64"}), "")
	wantError(t, checkPlatforms(dir, []string{"windows/amd64"}), "undefined: lock")
}

func TestSkips(t *testing.T) {
	t.Chdir(module(t, "none", "", "allowed", "a TestX needs a cloud",
		"skipped", "--- SKIP: TestX (0s)\nok  \ta\t1s\n--- PASS: TestX (0s)\nok  \tb\t1s\n",
		"passed", "--- PASS: TestX (0s)\nok  \ta\t1s\n"))
	wantError(t, checkSkips("none", []string{"skipped"}), "a TestX never ran")
	wantError(t, checkSkips("none", []string{"passed", "skipped"}), "")
	wantError(t, checkSkips("allowed", []string{"skipped"}), "")
	wantError(t, checkSkips("none", []string{"none"}), "no test")
}
