package docs_test

import (
	"cmp"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/internal/spans/auth"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/testing/testbin"
)

// documents are the files that readers see, from the top of the repository.
func documents(t *testing.T) map[string]string {
	t.Helper()
	texts := map[string]string{}
	for _, pattern := range []string{
		"../*.md", "*.md", "*/*.md", "../deploy/*/*.md", "../bench/*.md", "../engine/*.md",
	} {
		paths, err := filepath.Glob(pattern)
		if err != nil {
			t.Fatal(err)
		}
		for _, p := range paths {
			b, err := os.ReadFile(p)
			if err != nil {
				t.Fatal(err)
			}
			texts[filepath.ToSlash(p)] = string(b)
		}
	}
	return texts
}

var link = regexp.MustCompile(`\]\(([^)#: ]+)(#[^)]*)?\)`)

func TestLinksLeadSomewhere(t *testing.T) {
	for path, text := range documents(t) {
		for _, m := range link.FindAllStringSubmatch(text, -1) {
			if _, err := os.Stat(filepath.Join(filepath.Dir(path), m[1])); err != nil {
				t.Errorf("%s links to %s, which does not exist", path, m[1])
			}
		}
	}
}

var (
	anchorLink  = regexp.MustCompile(`\]\(([^)#: ]+\.md)?#([^)]+)\)`)
	heading     = regexp.MustCompile(`(?m)^#+ (.*)`)
	punctuation = regexp.MustCompile(`[^\w -]`)
)

func anchorOf(title string) string {
	return strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(title), ""), " ", "-")
}

func TestAnchorsLeadToHeadings(t *testing.T) {
	for path, text := range documents(t) {
		for _, m := range anchorLink.FindAllStringSubmatch(text, -1) {
			target, err := os.ReadFile(filepath.Join(filepath.Dir(path), cmp.Or(m[1], filepath.Base(path))))
			found := slices.ContainsFunc(heading.FindAllStringSubmatch(string(target), -1), func(h []string) bool {
				return anchorOf(h[1]) == m[2]
			})
			if err == nil && !found { // TestLinksLeadSomewhere reports a missing page
				t.Errorf("%s links to %s#%s, which is no heading", path, m[1], m[2])
			}
		}
	}
}

// isFunction reports whether a function or type such as internal/cluster/ring.Merge or internal/cluster/ring.Ring.Get
// exists.
func isFunction(name string) bool {
	dir, base := filepath.Split(name)
	pkg, function, _ := strings.Cut(base, ".")
	pattern := "(?m)^(func|type) " + function + `[(\[ ]`
	if receiver, method, isMethod := strings.Cut(function, "."); isMethod {
		pattern = `(?m)^func \(\w* ?\*?` + receiver + `\) ` + method + `\(`
	}
	files, err := filepath.Glob(filepath.Join("..", dir, pkg, "*.go"))
	return err == nil && slices.ContainsFunc(files, func(file string) bool {
		source, err := os.ReadFile(file)
		return err == nil && regexp.MustCompile(pattern).Match(source)
	})
}

var sourcePath = regexp.MustCompile("`((?:engine|client|tui|cmd|docs|bench|interop)[/.][A-Za-z0-9_./-]*)`")

func TestPathsExist(t *testing.T) {
	for path, text := range documents(t) {
		for _, m := range sourcePath.FindAllStringSubmatch(text, -1) {
			if _, err := os.Stat(filepath.Join("..", m[1])); err != nil && !isFunction(m[1]) {
				t.Errorf("%s names %s, which does not exist", path, m[1])
			}
		}
	}
}

var block = regexp.MustCompile("(?s)```([a-z]*)\n(.*?)```")

func acceptsTokens(t *testing.T, text string) {
	path := filepath.Join(t.TempDir(), "tokens.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := auth.Open(auth.Config{File: path}, slog.Default()); err != nil {
		t.Error(err)
	}
}

// otherYAML matches the examples that are no configuration of tempod.
var otherYAML = regexp.MustCompile(`(?m)^(scrape_configs|contexts|apiVersion|receivers):`)

func TestConfigurationsAreAccepted(t *testing.T) {
	seen := 0
	for path, text := range documents(t) {
		for _, m := range block.FindAllStringSubmatch(text, -1) {
			if m[1] != "yaml" || strings.Contains(path, "helm") || otherYAML.MatchString(m[2]) {
				continue
			}
			seen++
			var top map[string]yaml.Node
			if strings.HasPrefix(m[2], "# tokens.yaml") {
				acceptsTokens(t, m[2])
				continue
			}
			if err := yaml.Unmarshal([]byte(m[2]), &top); err != nil {
				t.Errorf("%s: %v", path, err)
				continue
			}
			if top["overrides"].Kind != 0 && !strings.Contains(m[2], "defaults:") {
				if _, err := tenant.ParseOverrides([]byte(m[2]), tenant.DefaultLimits()); err != nil {
					t.Errorf("%s: %v", path, err)
				}
				continue
			}
			if _, err := testbin.Verify(t, m[2]); err != nil {
				t.Errorf("%s: %v", path, err)
			}
		}
	}
	files, err := filepath.Glob("../deploy/*/tempod.yaml")
	if err != nil || len(files) == 0 {
		t.Fatal("no configuration of a deployment found", err)
	}
	for _, path := range files {
		text, err := os.ReadFile(path)
		_, refusal := testbin.Verify(t, string(text))
		if err := errors.Join(err, refusal); err != nil {
			t.Errorf("%s: %v", path, err)
		}
	}
	if seen == 0 {
		t.Error("no configuration found; is this test looking at the right place?")
	}
}
