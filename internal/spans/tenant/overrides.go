package tenant

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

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
	keys     map[string][]string // by entry: the AdjustableKeys that it has
	written  Written
}

// Written has the limits in a runtime file that delete data, by entry. The merged limits cannot tell a written value
// from an inherited one. The maps are read-only.
type Written struct {
	Retentions map[string]time.Duration
	Sizes      map[string]int64
	// Disabled has the values of compaction_disabled.
	Disabled map[string]bool
	// Entries has all entries that are not null, also those without these limits.
	Entries map[string]bool
}

// note adds the limits that an entry sets itself.
func (w Written) note(name string, entry *yaml.Node, merged Compaction) {
	isSet := func(key string) bool {
		value := yamltree.Get(entry, "compaction", key)
		return value != nil && value.ShortTag() != "!!null"
	}
	if isSet("block_retention") {
		w.Retentions[name] = merged.BlockRetention.Std()
	}
	if isSet("compaction_disabled") {
		w.Disabled[name] = merged.CompactionDisabled
	}
	if entry.ShortTag() != "!!null" {
		w.Entries[name] = true
	}
	if isSet("max_stored_bytes") {
		w.Sizes[name] = merged.MaxStoredBytes
	}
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
	var doc yaml.Node
	if err := yaml.Unmarshal(data, &doc); err != nil {
		return nil, fmt.Errorf("overrides: %w", err)
	}
	for _, root := range doc.Content { // an empty file has none
		yamltree.Resolve(root)
		if err := yamltree.Decode(root, &file); err != nil {
			return nil, fmt.Errorf("overrides: %w", err)
		}
	}
	o := &Overrides{defaults: defaults, tenants: make(map[string]Limits, len(file.Overrides)), ignored: map[string][]string{}}
	o.written = Written{
		Retentions: map[string]time.Duration{}, Sizes: map[string]int64{},
		Disabled: map[string]bool{}, Entries: map[string]bool{},
	}
	o.keys = map[string][]string{}
	var errs []error
	read := func(name string, node yaml.Node) Limits {
		if ignored := adapt(&node); len(ignored) > 0 {
			o.ignored[name] = ignored
		}
		l, err := merged(o.defaults, &node)
		if err != nil {
			errs = append(errs, fmt.Errorf("overrides of tenant %q, line %d: %w", name, node.Line, err))
		}
		o.keys[name] = adjustableIn(&node)
		o.written.note(name, &node, l.Compaction)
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

// Written returns the retentions and size limits that are written in the runtime file.
func (o *Overrides) Written() Written { return o.written }

func sortedKeys[V any](m map[string]V) []string {
	return slices.Sorted(maps.Keys(m))
}

// merged returns base with the limits of an entry, and checks the result. The blocked queries of the entry are added to
// those of base, so that a tenant's first rule does not lift the rules for all tenants. Only an empty list does that.
func merged(base Limits, entry *yaml.Node) (Limits, error) {
	inherited := base.Read.BlockedQueries
	base.Read.BlockedQueries = nil
	errs := []error{yamltree.Decode(entry, &base)}
	own := base.Read.BlockedQueries
	base.Read.BlockedQueries = nil
	errs = append(errs, base.Validate())
	for i := range own {
		errs = append(errs, own[i].check(i, lineOfRule(entry, i)))
	}
	if isEmptyList := own != nil && len(own) == 0; !isEmptyList {
		base.Read.BlockedQueries = slices.Concat(own, inherited)
	}
	return base, errors.Join(errs...)
}

// lineOfRule returns the line of a blocked query in an entry; 0 if it is unknown.
func lineOfRule(entry *yaml.Node, index int) int {
	rules := yamltree.Get(entry, "read", "blocked_queries")
	if rules == nil || index >= len(rules.Content) {
		return 0
	}
	return rules.Content[index].Line
}
