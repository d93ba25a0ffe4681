package forwarders

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/internal/support/naming"
)

// Config configures one forwarder.
type Config struct {
	// Name is the name by which the overrides of tenants choose the forwarder.
	Name string `yaml:"name"`
	// Backend is the protocol, which must be otlpgrpc.
	Backend  string       `yaml:"backend"`
	OTLPGRPC TargetConfig `yaml:"otlpgrpc"`
	Filter   struct {
		Traces FilterConfig `yaml:"traces"`
	} `yaml:"filter"`
}

// TargetConfig names the receivers of a forwarder.
type TargetConfig struct {
	// Endpoints are the addresses of OTLP over gRPC. Each gets all spans.
	Endpoints []string  `yaml:"endpoints"`
	TLS       TLSConfig `yaml:"tls"`
}

// TLSConfig secures the connections of a forwarder.
type TLSConfig struct {
	// Insecure disables TLS.
	Insecure bool `yaml:"insecure"`
	// CertFile is the file with the authorities that verify the endpoints. It is required with TLS.
	CertFile string `yaml:"cert_file"`
}

// FilterConfig selects what a forwarder leaves out.
type FilterConfig struct {
	// Span is a list of conditions in OTTL. Spans that match one are not forwarded.
	Span []string `yaml:"span"`
	// SpanEvent is a list of conditions in OTTL. Events that match one are not forwarded.
	SpanEvent []string `yaml:"spanevent"`
}

// Names returns the names of forwarders.
func Names(list []Config) (names []string) {
	for i := range list {
		names = append(names, list[i].Name)
	}
	return names
}

// Validate reports every forwarder that cannot work as configured.
func Validate(list []Config) error {
	var errs []error
	for i := range list {
		c := &list[i]
		check := func(ok bool, format string, args ...any) {
			if !ok {
				errs = append(errs, fmt.Errorf("forwarder %q: %s", c.Name, fmt.Sprintf(format, args...)))
			}
		}
		check(c.Name != "" && naming.Check(c.Name) == nil, "set a printable name")
		check(!slices.Contains(Names(list[:i]), c.Name), "another forwarder has this name")
		check(c.Backend == "otlpgrpc", "backend is %q, want otlpgrpc", c.Backend)
		check(len(c.OTLPGRPC.Endpoints) > 0, "otlpgrpc.endpoints is empty")
		for _, e := range c.OTLPGRPC.Endpoints {
			_, port, err := net.SplitHostPort(strings.TrimPrefix(e, "dns:///"))
			check(err == nil && port != "" && !strings.Contains(port, "/"), "endpoint %q is not host:port", e)
		}
		check(c.OTLPGRPC.TLS.Insecure || c.OTLPGRPC.TLS.CertFile != "", "set otlpgrpc.tls.cert_file, or otlpgrpc.tls.insecure")
		_, err := newFilter(&c.Filter.Traces)
		check(err == nil, "filter: %v", err)
	}
	return errors.Join(errs...)
}
