package remotewrite

import (
	"errors"
	"fmt"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/relabel"
)

// validateRelabel checks write_relabel_configs, and lets the rules write label names in UTF-8.
func (c *EndpointConfig) validateRelabel() error {
	var errs []error
	for i, rule := range c.Relabel {
		if rule == nil {
			errs = append(errs, fmt.Errorf("write_relabel_configs[%d] is empty", i))
		} else if err := rule.Validate(model.UTF8Validation); err != nil {
			errs = append(errs, fmt.Errorf("write_relabel_configs[%d]: %w", i, err))
		}
	}
	return errors.Join(errs...)
}

// applyRelabel returns the labels of a series after the rules, in the memory of in. A dropped series has none.
func applyRelabel(rules []*relabel.Config, in []label) []label {
	if len(rules) == 0 {
		return in
	}
	b := labels.NewBuilder(labels.EmptyLabels())
	for _, l := range in {
		b.Set(l.name, l.value)
	}
	out := in[:0]
	if relabel.ProcessBuilder(b, rules...) {
		b.Range(func(l labels.Label) { out = append(out, label{l.Name, l.Value}) })
	}
	return out
}
