package render

import (
	"fmt"
	"io"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/internal/support/yamltree"
)

// writeYAML converts the JSON form, so that names, order and omissions are the same in both.
func writeYAML(w io.Writer, d *Document, stream bool) error {
	node, err := yamlOf(d)
	if err != nil {
		return err
	}
	if stream {
		if _, err := io.WriteString(w, "---\n"); err != nil {
			return err
		}
	}
	enc := yaml.NewEncoder(w)
	enc.SetIndent(2)
	if err := enc.Encode(node); err != nil {
		return fmt.Errorf("encode %s: %w", d.Kind, err)
	}
	return enc.Close()
}

// yamlOf returns the JSON form of a document as YAML.
func yamlOf(d *Document) (*yaml.Node, error) {
	node, err := yamltree.OfJSON(d)
	if err != nil {
		return nil, fmt.Errorf("encode %s: %w", d.Kind, err)
	}
	return node, nil
}
