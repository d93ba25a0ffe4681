package helm

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/internal/testing/script"
	"github.com/ringctl/ringctl/internal/testing/testbin"
)

// TestValues runs scripts of `render PATH…`, followed by values that are added to testdata/base.yaml.
// The output is the error of the chart, or its notices and the value at each path. A path starts with an
// object such as Deployment/querier, with file for the configuration file, with config for the settings as tempod
// reads them, or with tenants.
func TestValues(t *testing.T) {
	if os.Getenv("RINGCTL_TEST_HELM") == "" {
		t.Skip("set RINGCTL_TEST_HELM=1; needs helm")
	}
	script.Run(t, "testdata/values/*.txt", func(t *testing.T) func([]string) string {
		return func(args []string) string {
			cmd := exec.CommandContext(t.Context(), "helm", "template", "tempod", "tempod", "-f", "testdata/base.yaml", "-f", "-")
			var stderr strings.Builder
			cmd.Stdin, cmd.Stderr = strings.NewReader(args[len(args)-1]), &stderr
			manifests, err := cmd.Output()
			if err != nil {
				message, _, _ := strings.Cut(stderr.String(), "\n\n")
				_, reason, _ := strings.Cut(message, "): ")
				return "error: " + strings.TrimSpace(cmp.Or(reason, message, err.Error()))
			}
			all := readRelease(t, string(manifests))
			out, _ := lookup(all, "Secret/tempod.metadata.annotations.tempod/notices").(string)
			for _, path := range args[1 : len(args)-1] {
				out += fmt.Sprintf("%s = %v\n", path, lookup(all, path))
			}
			return out
		}
	})
}

// readRelease returns the objects of a release and its files, which tempod must accept.
func readRelease(t *testing.T, manifests string) tree {
	parse := func(text string) (node tree) {
		if err := yaml.Unmarshal([]byte(text), &node); err != nil {
			t.Fatalf("%v in\n%s", err, text)
		}
		return node
	}
	all := tree{}
	for manifest := range strings.SplitSeq(manifests, "\n---\n") {
		object := parse(manifest)
		name := fmt.Sprint(object["kind"], "/", lookup(object, "metadata.name"))
		all[strings.Replace(name, "/tempod-", "/", 1)] = object
	}
	files := lookup(all, "Secret/tempod.stringData").(tree)
	settings, err := testbin.Verify(t, files["tempod.yaml"].(string), "--data.dir=/data")
	if err != nil {
		t.Errorf("%v in\n%s", err, files["tempod.yaml"])
	}
	all["file"] = parse(files["tempod.yaml"].(string))
	tenants, _ := files["overrides.yaml"].(string)
	all["config"], all["tenants"] = parse(settings), parse(tenants)["overrides"]
	return all
}

var shortcuts = strings.NewReplacer(".POD", ".spec.template.spec", ".CONTAINER", ".spec.template.spec.containers.0",
	"RETENTION", "config.backend_worker.compaction.block_retention")

// lookup follows a path of keys and indexes, and returns nil if it leads nowhere.
func lookup(node any, path string) any {
	for key := range strings.SplitSeq(shortcuts.Replace(path), ".") {
		list, _ := node.([]any)
		children, _ := node.(tree)
		node = children[key]
		if i, err := strconv.Atoi(key); err == nil && i < len(list) {
			node = list[i]
		}
	}
	return node
}

// tree is a YAML mapping.
type tree = map[string]any
