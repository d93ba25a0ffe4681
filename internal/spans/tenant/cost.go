package tenant

import (
	"cmp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// CostAttribution divides the received bytes of a tenant by attributes, in /usage_metrics.
type CostAttribution struct {
	// Dimensions maps attributes to labels; an empty label is named after the attribute. The prefixes "resource." and "span."
	// restrict the scope.
	Dimensions Dimensions `yaml:"dimensions"`
	// MaxCardinality is the number of series of the tenant in one distributor; 0 selects the distributor's limit.
	MaxCardinality int `yaml:"max_cardinality"`
}

// Dimensions maps attributes to labels. It is shared and never changed.
type Dimensions map[string]string

// UnmarshalYAML implements yaml.Unmarshaler. It replaces the map, where the default would add to the shared one.
func (d *Dimensions) UnmarshalYAML(node *yaml.Node) error {
	var fresh map[string]string
	err := node.Decode(&fresh)
	if *d = fresh; len(fresh) == 0 {
		*d = nil
	}
	return err
}

// Dimension is an entry of Dimensions.
type Dimension struct {
	Attribute, Label string
	Resource, Span   bool // where the attribute is looked up
}

// List returns the dimensions by label.
func (d Dimensions) List() []Dimension {
	out := make([]Dimension, 0, len(d))
	for key, label := range d {
		x := Dimension{Attribute: key, Resource: true, Span: true}
		if name, ok := strings.CutPrefix(key, "resource."); ok {
			x.Attribute, x.Span = name, false
		} else if name, ok := strings.CutPrefix(key, "span."); ok {
			x.Attribute, x.Resource = name, false
		}
		x.Label = labelName(cmp.Or(label, x.Attribute))
		out = append(out, x)
	}
	slices.SortFunc(out, func(a, b Dimension) int {
		return cmp.Or(cmp.Compare(a.Label, b.Label), cmp.Compare(a.Attribute, b.Attribute))
	})
	return out
}

// labelName replaces what a name of a label cannot have with underscores.
func labelName(text string) string {
	name := []rune(cmp.Or(text, "_"))
	for i, r := range name {
		if letter := r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z'; !letter && (i == 0 || r < '0' || r > '9') {
			name[i] = '_'
		}
	}
	return string(name)
}

func (c *CostAttribution) validate(add func(name, format string, args ...any)) {
	list := c.Dimensions.List()
	for i, d := range list {
		if strings.HasPrefix(d.Label, "__") {
			add("cost_attribution.dimensions", "the label %s of %q is reserved; choose one that does not start with __", d.Label, d.Attribute)
		}
		if i > 0 && list[i-1].Label == d.Label {
			add("cost_attribution.dimensions", "%q and %q both have the label %s; choose another one", list[i-1].Attribute, d.Attribute, d.Label)
		}
	}
}
