package main

import (
	"os"
	"path/filepath"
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
		wantError(t, checkAPI(old, current, []string{"./a", "./b"}), c.want)
	}
}

func TestUnnamedStructsMayGrow(t *testing.T) {
	with := func(fields string) string { return module(t, "a.go", "package m; var V struct{"+fields+"}") }
	old := with("A int; B struct{ C int }")
	wantError(t, checkAPI(old, with("D bool; A int; B struct{ C, E int }"), []string{"."}), "")
	wantError(t, checkAPI(old, with("A, C int; B struct{}"), []string{"."}), "V: changed")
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

func TestAliasedTypesMayMove(t *testing.T) {
	at := func(folder, fields string) string {
		return module(t, "a/a.go", `package a; import "example.com/m/`+folder+`"; type T = c.T; func F(T) {}`,
			folder+"/c.go", "package c; type T struct{"+fields+"}")
	}
	old := at("internal/c", "N int")
	wantError(t, checkAPI(old, at("internal/role/c", "N, More int"), []string{"./a"}), "")
	wantError(t, checkAPI(old, at("internal/role/c", ""), []string{"./a"}), "N: removed")
	wantError(t, checkAPI(old, at("internal/c", "N string"), []string{"./a"}), "changed from int to string")
}

func TestLines(t *testing.T) {
	long := func(n int) string { return "// " + strings.Repeat("é", n-3) + "\n" }
	inIf := func(s string) string { return "func f() {\n\tif " + s + "; ok {\n\t}\n}\n" }
	inFunc := func(s string) string { return "func f() {\n\t" + s + "\n}\n" }
	dir := module(t, "old.go", "package m\n"+long(200)+inIf("old.n++")+inFunc("p, q := 1, 2\nx = a && b &&\nc"))
	for _, command := range []string{"init -q", "add .", "-c user.name=t -c user.email=t@localhost commit -qm old"} {
		if _, err := git(dir, strings.Fields(command)...); err != nil {
			t.Fatal(err)
		}
	}
	for text, want := range map[string]string{
		long(120):              "",
		long(121):              "new.go:2: 121 columns",
		"\t" + long(200):       "", // moved
		inIf("old.n++"):        "",
		inIf("x, err = g()"):   "",
		inIf("x.n++"):          "new.go:3: a field",
		inIf("x.n, err = g()"): "a field",
		inIf("x.m[k] = 1"):     "a field",

		inFunc("x = a && b || c && d"):                 "",
		inFunc("x = a && b || c && d && e"):            "new.go:3: a condition has 5 operands",
		inFunc("x = a && !(b || c || (d && e))"):       "5 operands",
		inFunc("x = a && b &&\nc && d && e"):           "5 operands", // only its second line is new
		inFunc("x = a && b && g(c && d && e)"):         "",
		inFunc("x = 1 + 2 + 3 + 4 + 5"):                "",
		inFunc("p, q := 1, 2"):                         "", // old
		inFunc("a, b := 1, 2"):                         "new.go:3: several values",
		inFunc("a, b = b, g()"):                        "several values",
		inFunc("var a, b = 1, 2"):                      "several values",
		inIf("a, b := g(), h()"):                       "several values",
		inFunc("a[i], a[k] = a[k], a[i]"):              "",
		inFunc("a, b := g()"):                          "",
		inFunc("for i, k := 0, n; ; i, k = i+1, k {}"): "",
	} {
		if err := os.WriteFile(filepath.Join(dir, "new.go"), []byte("package m\n"+text), 0o600); err != nil {
			t.Fatal(err)
		}
		wantError(t, checkLines(dir, "HEAD"), want)
	}
}

func TestOnlyTheNamedPackagesMustStay(t *testing.T) {
	with := func(folder string) string {
		return module(t, "a/a.go", `package a; import "example.com/m/`+folder+`"; func F(c.T) {}`,
			folder+"/c.go", "package c; type T int")
	}
	old, current := with("c"), with("internal/c")
	wantError(t, checkAPI(old, current, []string{"./a"}), "")
	wantError(t, checkAPI(old, current, []string{"./a", "./c"}), "c")
}
