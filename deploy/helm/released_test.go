package helm

import (
	"os"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/internal/released"
)

// tree is a YAML mapping.
type tree = map[string]any

func readTree(t *testing.T, path string) (values tree) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err == nil {
		err = yaml.Unmarshal(text, &values)
	}
	if err != nil {
		t.Fatal(err)
	}
	return values
}

// keysOf returns the paths of all keys in a tree.
func keysOf(prefix string, node any) (keys []string) {
	children, _ := node.(tree)
	for key, child := range children {
		keys = append(append(keys, prefix+key), keysOf(prefix+key+".", child)...)
	}
	return keys
}

// propertiesOf returns the keys that a JSON schema describes.
func propertiesOf(schema any) tree {
	keys := tree{}
	properties, _ := schema.(tree)["properties"].(tree)
	for key, child := range properties {
		keys[key] = propertiesOf(child)
	}
	return keys
}

func TestReleasedValues(t *testing.T) {
	component := readTree(t, "tempod/values.schema.json")["$defs"].(tree)["component"]
	keys := append(keysOf("", readTree(t, "tempod/values.yaml")), keysOf("COMPONENT.", propertiesOf(component))...)
	released.Check(t, "chart-values", keys)
}
