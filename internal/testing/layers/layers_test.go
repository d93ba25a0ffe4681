package layers

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/reference"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

const module = "github.com/ringctl/ringctl/"

// public lists the packages that docs/recipes/go.md offers to other programs.
var public = []string{"client", "client/clienttest", "client/doctor", "client/model", "engine"}

type goPackage struct {
	ImportPath string
	Imports    []string
	Doc        string
}

func listPackages(t *testing.T) []goPackage {
	t.Helper()
	cmd := exec.Command("go", "list", "-json=ImportPath,Imports,Doc", module+"...")
	cmd.Dir = "../../.."
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go list: %v\n%s", err, stderr.String())
	}
	var all []goPackage
	for dec := json.NewDecoder(bytes.NewReader(out)); ; {
		var p goPackage
		if err := dec.Decode(&p); errors.Is(err, io.EOF) {
			return all
		} else if err != nil {
			t.Fatal(err)
		}
		all = append(all, p)
	}
}

// levels returns the level of each folder in the table of docs/architecture.md. A row without a number has the level
// of the row above it.
func levels(t *testing.T) map[string]int {
	t.Helper()
	page, err := os.ReadFile(reference.Path(t, "docs/architecture.md"))
	if err != nil {
		t.Fatal(err)
	}
	of, level := map[string]int{}, 0
	rows := regexp.MustCompile("(?m)^\\| (\\d*) ?\\| `([a-z0-9/]+)` \\|")
	for _, row := range rows.FindAllStringSubmatch(string(page), -1) {
		if n, err := strconv.Atoi(row[1]); err == nil {
			level = n
		}
		of[row[2]] = level
	}
	return of
}

// folderOf returns the innermost folder of the table that contains a package, or "." if there is none.
func folderOf(levels map[string]int, importPath string) string {
	folder := strings.TrimPrefix(importPath, module)
	for levels[folder] == 0 && folder != "." {
		folder = path.Dir(folder)
	}
	return folder
}

// A package may import only its own folder and lower levels. So the folders of one level do not know each other.
func TestLayers(t *testing.T) {
	levels, used := levels(t), map[string]bool{}
	for _, p := range listPackages(t) {
		own := folderOf(levels, p.ImportPath)
		used[own] = true
		if own == "." || own == "engine" && p.ImportPath != module+"engine" {
			t.Errorf("%s is in no folder of the table in docs/architecture.md", p.ImportPath)
			continue
		}
		if p.Doc == "" {
			t.Errorf("%s has no package comment that says its job", p.ImportPath)
		}
		for _, imported := range p.Imports {
			other := folderOf(levels, imported)
			if strings.HasPrefix(imported, module) && other != own && levels[other] >= levels[own] {
				t.Errorf("%s imports %s, but %s is not below %s", p.ImportPath, imported, other, own)
			}
		}
	}
	for folder := range levels {
		if !used[folder] {
			t.Errorf("docs/architecture.md names the folder %s, which has no package", folder)
		}
	}
}

func TestOnlyFivePackagesArePublic(t *testing.T) {
	var got []string
	for _, p := range listPackages(t) {
		name := strings.TrimPrefix(p.ImportPath, module)
		top, _, _ := strings.Cut(name, "/")
		if (top == "client" || top == "engine") && !strings.Contains(name, "/internal/") {
			got = append(got, name)
		}
	}
	if !slices.Equal(got, public) {
		t.Errorf("got the public packages %v, want %v", got, public)
	}
}

// Linking the whole engine takes seconds, so other tests start the program from testbin. The example of package engine
// has to link it, because it shows how to embed it. The robustness test runs it in virtual time.
func TestFewTestsLinkTheEngine(t *testing.T) {
	testsize.OnlyLong(t)
	const format = `{{range .Deps}}{{if eq . "` + module + `engine/internal/admin/mcpserver"}}` +
		`{{$.ImportPath}}{{end}}{{end}}`
	out, err := exec.CommandContext(t.Context(), "go", "list", "-test", "-f", format, module+"...").Output()
	if err != nil {
		t.Fatal(err)
	}
	got := regexp.MustCompile(`(?m)\w+\.test$`).FindAllString(string(out), -1)
	want := []string{"engine.test", "assembly.test", "cli.test", "enginetest.test", "robustness.test"}
	if !slices.Equal(got, want) {
		t.Errorf("%v link the whole engine, want only %v", got, want)
	}
}

func TestRingctlLinksNoCloudSDK(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", module+"cmd/ringctl").Output()
	if err != nil {
		t.Fatal(err)
	}
	vendors := regexp.MustCompile(`(?m)^(github\.com/(aws|Azure|AzureAD)/|cloud\.google\.com/|golang\.org/x/oauth2/google).*`)
	if got := vendors.FindAllString(string(out), 5); len(got) > 0 {
		t.Errorf("ringctl links %v, want no SDK of a cloud", got)
	}
}
