package yamltree

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"

	"go.yaml.in/yaml/v3"
)

// OfJSON returns the JSON form of a value as YAML. A parser of YAML cannot read all JSON: it refuses long keys and
// some characters, and takes others for line breaks.
func OfJSON(value any) (*yaml.Node, error) {
	b, err := json.Marshal(value)
	if err != nil {
		return nil, err
	}
	dec := json.NewDecoder(bytes.NewReader(b))
	dec.UseNumber()
	return nextNode(dec)
}

// nextNode converts the next JSON value or key.
func nextNode(dec *json.Decoder) (*yaml.Node, error) {
	token, err := dec.Token()
	switch v := token.(type) {
	case nil:
		return &yaml.Node{Kind: yaml.ScalarNode, Value: "null"}, err
	case string:
		return &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: v, Style: styleOf(v)}, nil
	case json.Delim:
		node := &yaml.Node{Kind: yaml.MappingNode}
		if v == '[' {
			node.Kind = yaml.SequenceNode
		}
		for dec.More() {
			child, err := nextNode(dec)
			if err != nil {
				return nil, err
			}
			node.Content = append(node.Content, child)
		}
		_, err = dec.Token() // the closing bracket
		return node, err
	default:
		return &yaml.Node{Kind: yaml.ScalarNode, Value: fmt.Sprint(v)}, nil
	}
}

// styleOf puts a text in double quotes if it would be something else without them. Finding that out is slow, so words
// are left to the encoder, which quotes those that look like a number or a constant.
func styleOf(text string) yaml.Style {
	isOther := func(c rune) bool { return !isAlphanumeric(c) && !strings.ContainsRune("_-./ ", c) }
	if text != "" && isAlphanumeric(rune(text[0])) && text[len(text)-1] != ' ' && !strings.ContainsFunc(text, isOther) {
		return 0
	}
	var guess yaml.Node
	if yaml.Unmarshal([]byte(text), &guess) != nil || len(guess.Content) != 1 || guess.Content[0].Tag != "!!str" {
		return yaml.DoubleQuotedStyle
	}
	return 0
}

func isAlphanumeric(c rune) bool {
	return ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z') || ('0' <= c && c <= '9')
}
