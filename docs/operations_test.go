package docs_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestEveryAlertHasARunbook(t *testing.T) {
	page := documents(t)["operations.md"]
	files, err := filepath.Glob("../contrib/prometheus/*-rules.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range append(files, "../deploy/helm/tempod/files/alerts.yaml",
		"../deploy/helm/ringctl/files/guard-alerts.yaml") {
		rules, err := os.ReadFile(file)
		alerts := regexp.MustCompile(`alert: (\w+)`).FindAllStringSubmatch(string(rules), -1)
		if len(alerts) == 0 {
			t.Errorf("%s has no alerts (%v)", file, err)
		}
		for _, m := range alerts {
			if !strings.Contains(page, "### "+m[1]+"\n") && !strings.Contains(page, "\n| `"+m[1]+"` |") {
				t.Errorf("operations.md has no entry for %s of %s", m[1], file)
			}
		}
	}
}
