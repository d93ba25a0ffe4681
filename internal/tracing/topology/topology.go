// Package topology models the parts of a traced system: instances of services, operations, dependencies and queues.
//
// It reads the current and the earlier semantic conventions of OpenTelemetry, and what Envoy and the common agents
// send. Origins, the map, the lists of services and the waterfall all use this package, so they agree on who calls
// whom. [InstanceOf] reads a resource, [CallOf] reads a span, [Fold] names an operation, and a [Directory] gives a
// dependency one name, however its clients spell it. The package does no I/O.
package topology

import (
	"fmt"
	"slices"
	"strings"
)

// The resource attributes that name an environment and a namespace, the preferred one first.
var (
	EnvironmentKeys = []string{"deployment.environment.name", "deployment.environment"}
	NamespaceKeys   = []string{"k8s.namespace.name", "service.namespace"}
)

// Place is where services run. As a limit, an empty field selects everything.
type Place struct {
	Environment string `json:"environment,omitempty"`
	Namespace   string `json:"namespace,omitempty"`
}

// Has reports whether a resource is within the limit.
func (p Place) Has(resource map[string]any) bool {
	is := func(want string, keys []string) bool {
		return want == "" || slices.ContainsFunc(keys, func(key string) bool { return resource[key] == want })
	}
	return is(p.Environment, EnvironmentKeys) && is(p.Namespace, NamespaceKeys)
}

// String describes the place, as in "environment prod, namespace shop".
func (p Place) String() string {
	var parts []string
	if p.Environment != "" {
		parts = append(parts, "environment "+p.Environment)
	}
	if p.Namespace != "" {
		parts = append(parts, "namespace "+p.Namespace)
	}
	return strings.Join(parts, ", ")
}

// Instance is one process of a service. A field is "" if the resource does not have it.
type Instance struct {
	Place
	// Noun classifies Name as a "pod", a "host" or an "instance".
	Name, Noun string
	Version    string
}

// InstanceOf reads the attributes of a resource. It prefers the name that an operator can act on.
func InstanceOf(resource map[string]any) Instance {
	i := Instance{Place: Place{Text(resource, EnvironmentKeys...), Text(resource, NamespaceKeys...)},
		Version: Text(resource, "service.version", "container.image.tag")}
	pod, host := Text(resource, "k8s.pod.name"), Text(resource, "host.name", "hostname")
	switch id := Text(resource, "service.instance.id", "faas.instance", "container.id"); {
	case pod != "":
		i.Name, i.Noun = pod, "pod"
	case id != "" && host != "" && id != host: // a host may run several instances, whose IDs are often random
		i.Name, i.Noun = id+" on "+host, "instance"
	case host != "":
		i.Name, i.Noun = host, "host"
	case id != "":
		i.Name, i.Noun = id, "instance"
	}
	return i
}

// Text returns the first of some attributes that has a value, in one short line.
func Text(attrs map[string]any, keys ...string) string {
	for _, key := range keys {
		switch value := attrs[key].(type) {
		case nil:
		case string:
			if value != "" {
				return OneLine(value)
			}
		default:
			return OneLine(fmt.Sprint(value))
		}
	}
	return ""
}

// OneLine shortens a text, and joins its lines.
func OneLine(s string) string {
	const longest = 240
	if len(s) > longest {
		s = strings.ToValidUTF8(s[:longest], "") + "..."
	}
	if !strings.ContainsAny(s, " \t\n") {
		return s
	}
	return strings.Join(strings.Fields(s), " ")
}
