package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestLoadPlan(t *testing.T) {
	const plan = `{"apiVersion":"ringctl/v1","kind":"StagedChanges","changes":[{"action":"lock","id":"3"}]}`
	path := filepath.Join(t.TempDir(), "night.plan")
	for text, want := range map[string]string{
		"":                       "night.plan is empty",
		"\ufeff \r\n":            "night.plan is empty",
		"{\n\"kind\": oops\n}":   "night.plan: line 2: invalid character",
		"{\n\n\"changes\": 1}":   "night.plan: line 3: json: cannot unmarshal",
		"{\n\"changes\": [\n":    "night.plan: line 2: the JSON is cut off",
		plan + plan:              "text after the end of the plan",
		"\ufeff" + plan + "\r\n": "lock 3",
		"\xff\xfe" + strings.Join(strings.Split(plan, ""), "\x00") + "\x00": "lock 3",
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		var got string
		if f, err := loadPlan(path); err != nil {
			got = err.Error()
		} else {
			got = string(f.Changes[0].Action) + " " + f.Changes[0].ID
		}
		if !strings.Contains(got, want) {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
