package tenant

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/internal/support/yamltree"
)

// Wildcard is the entry that applies to every tenant before the tenant's own.
const Wildcard = "*"

// MaxOverridesBytes is the largest runtime file that ParseOverrides reads.
const MaxOverridesBytes = 16 << 20

// Overrides resolves the limits of each tenant. It is immutable and safe for
// concurrent use. Create it with [NewOverrides] or [ParseOverrides]: the zero value
// has zero limits for every tenant.
type Overrides struct {
	defaults Limits // with the wildcard entry merged in
	tenants  map[string]Limits
	ignored  map[string][]string // by entry: limits of Tempo without a meaning here
}

// NewOverrides returns Overrides with the same limits for every tenant.
func NewOverrides(defaults Limits) *Overrides { return &Overrides{defaults: defaults} }

// ParseOverrides reads a runtime file:
//
//	overrides:
//	  "*":        { ingestion: { max_traces_per_user: 50000 } }
//	  "team-a":   { ingestion: { rate_limit_bytes: 100000000 } }
//
// The "*" entry is merged over the defaults, and the tenant's own entry over that.
// Entries may have the flat names of Tempo 2. The error reports all unknown keys, invalid tenants and invalid values with
// their lines. Empty input is valid.
func ParseOverrides(data []byte, defaults Limits) (*Overrides, error) {
	if len(data) > MaxOverridesBytes {
		return nil, fmt.Errorf("overrides: %d bytes, the limit is %d", len(data), MaxOverridesBytes)
	}
	var file struct {
		Overrides map[string]yaml.Node `yaml:"overrides"`
	}
	if err := strict(data, &file); err != nil {
		return nil, fmt.Errorf("overrides: %w", err)
	}
	o := &Overrides{defaults: defaults, tenants: make(map[string]Limits, len(file.Overrides)), ignored: map[string][]string{}}
	var errs []error
	read := func(name string, node yaml.Node) Limits {
		if ignored := adapt(&node); len(ignored) > 0 {
			o.ignored[name] = ignored
		}
		l, err := merged(o.defaults, &node)
		if err = errors.Join(err, l.Validate()); err != nil {
			errs = append(errs, fmt.Errorf("overrides of tenant %q, line %d: %w", name, node.Line, err))
		}
		return l
	}
	if node, ok := file.Overrides[Wildcard]; ok {
		o.defaults = read(Wildcard, node)
	}
	for _, name := range sortedKeys(file.Overrides) {
		if name == Wildcard {
			continue
		}
		if err := Valid(name); err != nil {
			errs = append(errs, fmt.Errorf("overrides, line %d: %w", file.Overrides[name].Line, err))
			continue
		}
		o.tenants[name] = read(name, file.Overrides[name])
	}
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	return o, nil
}

// For returns the limits of a tenant.
func (o *Overrides) For(id string) Limits {
	if l, ok := o.tenants[id]; ok {
		return l
	}
	return o.defaults
}

// Tenants returns the tenants with an entry of their own, sorted.
func (o *Overrides) Tenants() []string { return sortedKeys(o.tenants) }

// Ignored returns the limits in the entry of a tenant, or the wildcard, that have no meaning here.
func (o *Overrides) Ignored(id string) []string { return o.ignored[id] }

func sortedKeys[V any](m map[string]V) []string {
	return slices.Sorted(maps.Keys(m))
}

// merged decodes node over base. Node.Decode has no strict mode, so the entry is
// encoded and decoded again, below empty lines that preserve its line numbers. An
// entry cannot refer to an anchor outside itself.
func merged(base Limits, node *yaml.Node) (Limits, error) {
	if node.IsZero() || node.Tag == "!!null" {
		return base, nil
	}
	text, err := yaml.Marshal(node)
	if err != nil {
		return base, err
	}
	text = append(bytes.Repeat([]byte("\n"), max(node.Line-1, 0)), text...)
	err = strict(text, &base)
	if err == nil {
		return base, nil
	}
	wrong := yamltree.WrongValues(node, reflect.TypeFor[Limits]())
	if all, ok := errors.AsType[*yaml.TypeError](err); len(wrong) == 0 || (ok && len(all.Errors) > len(wrong)) {
		wrong = append(wrong, err) // it has the unknown keys
	}
	return base, errors.Join(wrong...)
}

func strict(data []byte, v any) error {
	d := yaml.NewDecoder(bytes.NewReader(data))
	d.KnownFields(true)
	if err := d.Decode(v); err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	return nil
}
