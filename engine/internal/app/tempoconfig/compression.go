package tempoconfig

import (
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/internal/support/yamltree"
)

// keepNoCompression spells out an empty grpc_compression, with which Tempo turns compression off. Other empty values
// mean "not set", and are removed.
func keepNoCompression(root *yaml.Node) {
	for _, names := range renamedKeys {
		if !strings.HasSuffix(names[0], ".grpc_compression") {
			continue
		}
		value := yamltree.Get(root, strings.Split(names[0], ".")...)
		if value != nil && value.Tag == "!!str" && value.Value == "" {
			value.Value = "none"
		}
	}
}
