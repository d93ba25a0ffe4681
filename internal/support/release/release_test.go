package release

import (
	"os"
	"regexp"
	"testing"
)

func TestVersion(t *testing.T) {
	for module, want := range map[string]string{"": Number, "(devel)": Number, "v1.2.3": "v1.2.3",
		"v0.0.0-20270101000000-0123456789ab+dirty": Number, "v0.4.1-0.20270101000000-0123456789ab": Number} {
		if got := Version(module); got != want {
			t.Errorf("%q: got %s, want %s", module, got, want)
		}
	}
}

func TestFilesAgreeOnTheNumber(t *testing.T) {
	const chart = `\nversion: (.*)\nappVersion: (.*)`
	for file, pattern := range map[string]string{"CHANGELOG.md": `\n## (\S*)`, "docs/recipes/install.md": `VERSION=(\d.*)`,
		"deploy/helm/ringctl/Chart.yaml": chart, "deploy/helm/tempod/Chart.yaml": chart,
		"deploy/nomad/tempod.nomad.hcl": `/tempod:([^"]*)`} {
		text, err := os.ReadFile("../../../" + file)
		found := regexp.MustCompile(pattern).FindStringSubmatch(string(text))
		if found == nil || found[1] != Number || found[len(found)-1] != Number {
			t.Errorf("%s: got %q (error: %v), want %s", file, found, err, Number)
		}
	}
}
