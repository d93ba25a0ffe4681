package topology

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Mix lists the places whose spans a result has added up, although they are different deployments.
type Mix struct {
	Environments []string `json:"environments,omitempty"`
	// Namespaces only lists namespaces that have a service of the same name. A system may well span several.
	Namespaces []string `json:"namespaces,omitempty"`
}

// Deployment is a service in one place.
type Deployment struct {
	Service string
	Place
}

// MixOf returns nil unless the deployments have several environments, or one service has several namespaces.
func MixOf(all map[Deployment]bool) *Mix {
	environments, namespaces, namespaceOf := map[string]bool{}, map[string]bool{}, map[string]string{}
	for d := range all {
		if d.Environment != "" {
			environments[d.Environment] = true
		}
		if other := namespaceOf[d.Service]; other == "" {
			namespaceOf[d.Service] = d.Namespace
		} else if d.Namespace != "" && d.Namespace != other {
			namespaces[other], namespaces[d.Namespace] = true, true
		}
	}
	m := &Mix{Namespaces: slices.Sorted(maps.Keys(namespaces))}
	if len(environments) > 1 {
		m.Environments = slices.Sorted(maps.Keys(environments))
	}
	if len(m.Environments)+len(m.Namespaces) == 0 {
		return nil
	}
	return m
}

// String describes the mix, as in "the environments prod, staging".
func (m *Mix) String() string {
	var parts []string
	if len(m.Environments) > 0 {
		parts = append(parts, "the environments "+Some(m.Environments))
	}
	if len(m.Namespaces) > 0 {
		parts = append(parts, "the namespaces "+Some(m.Namespaces))
	}
	return strings.Join(parts, " and ")
}

// Some lists the first few names, and counts the others.
func Some(names []string) string {
	const shown = 5
	if len(names) > shown {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:shown-1], ", "), len(names)-shown+1)
	}
	return strings.Join(names, ", ")
}
