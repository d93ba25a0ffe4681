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
		"":                     "night.plan is empty",
		"\ufeff \r\n":          "night.plan is empty",
		"{\n\"kind\": oops\n}": "night.plan: line 2: invalid character",
		"{\n\n\"changes\": 1}": "night.plan: line 3: json: cannot unmarshal",
		"{\n\"changes\": [\n":  "night.plan: line 2: the JSON is cut off",
		`{"change":[]}`:        `unknown field "change"`,
		strings.Replace(plan, `"id"`, `"lock":true,"id"`, 1): "lock applies only to activate and deactivate",
		plan + plan:              "text after the end of the plan",
		"\ufeff" + plan + "\r\n": "1 change not confirmed",
		"\xff\xfe" + strings.Join(strings.Split(plan, ""), "\x00") + "\x00": "1 change not confirmed",
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		env, _, stderr := testEnv("plan", "apply", path, "--seeds", "127.0.0.1:1", "--label", "test")
		Run(t.Context(), env)
		if got := stderr.String(); !strings.Contains(got, want) {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
