package config

import (
	"errors"
	"fmt"
	"io"
	"reflect"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/engine/internal/app/tempoconfig"
	"github.com/ringctl/ringctl/internal/support/yamltree"
)

// Migrate writes the configuration file with tempod's names and without keys that have no effect, and returns a line for each
// change.
func Migrate(path string, w io.Writer) ([]string, error) {
	if path == "" {
		return nil, errors.New("--config.migrate needs --config.file")
	}
	text, err := readConfig(path)
	if err != nil {
		return nil, err
	}
	var doc yaml.Node
	if err := yaml.Unmarshal(text, &doc); err != nil {
		return nil, fmt.Errorf("config %s: %w", path, err)
	}
	if len(doc.Content) == 0 {
		return nil, nil
	}
	root := doc.Content[0]
	changes, problems := tempoconfig.Adapt(root, schema())
	yamltree.Prune(root, yamltree.Get(root, "distributor", "receivers")) // a receiver without settings is enabled
	if target := yamltree.Get(root, "target"); target != nil {
		target.Value = tempoconfig.CurrentTarget(target.Value)
	}
	problems = append(problems, yamltree.UnknownKeys(root, reflect.TypeFor[Config]())...)
	if err := errors.Join(problems...); err != nil {
		return nil, fmt.Errorf("config %s:\n%w", path, err)
	}
	enc := yaml.NewEncoder(w)
	enc.SetIndent(2)
	return changes, errors.Join(enc.Encode(root), enc.Close())
}
