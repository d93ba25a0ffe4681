package tempoconfig

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/internal/support/yamltree"
)

// calledClients configure the calls of Tempo that tempod makes too. The others go to components that tempod never
// calls.
var (
	calledClients = []string{"live_store_client", "ingester_client", "metrics_generator_client"}
	otherClients  = []string{"querier.frontend_worker", "backend_scheduler_client"}
)

// clientKeys maps the keys of Tempo's clients to those of server.grpc_tls_config.
var clientKeys = [][2]string{{"tls_ca_path", "ca_file"}, {"tls_cert_path", "call_cert_file"},
	{"tls_key_path", "call_key_file"}, {"tls_insecure_skip_verify", "insecure_skip_verify"}}

// readClientTLS moves the TLS settings of Tempo's clients to the gRPC port, if that has a certificate. Where the
// clients expect different names, each component has a certificate of its own.
func readClientTLS(root *yaml.Node) (warnings []string) {
	port := yamltree.Get(root, "server", "grpc_tls_config")
	if cert := yamltree.Get(root, "server", "grpc_tls_config", "cert_file"); cert == nil || isZero(cert) {
		return nil
	}
	key := func(client, name string) string { return client + ".grpc_client_config." + name }
	get := func(client, name string) *yaml.Node {
		if value := yamltree.Get(root, strings.Split(key(client, name), ".")...); value != nil && !isZero(value) {
			return value
		}
		return nil
	}
	move := func(client, from, to string) {
		value := removeIf(root, key(client, from), func(*yaml.Node) bool { return true })
		warnings = append(warnings,
			fmt.Sprintf("line %d: %s is read as server.grpc_tls_config.%s", value.Line, key(client, from), to))
	}
	var called, all []string
	for _, client := range slices.Concat(calledClients, otherClients) {
		if get(client, "tls_enabled") == nil {
			continue
		}
		isCalled := slices.Contains(calledClients, client)
		if name := get(client, "tls_server_name"); name != nil && !slices.Contains(all, name.Value) {
			all = append(all, name.Value)
			if isCalled {
				called = append(called, name.Value)
			}
		}
		for _, k := range clientKeys {
			value, present := get(client, k[0]), yamltree.Get(port, k[1])
			if value != nil && isCalled && (present == nil || sameValue(value, present)) {
				yamltree.Add(port, []string{k[1]}, value)
				move(client, k[0], k[1])
			}
		}
	}
	if len(all) < 2 || len(called) == 0 || yamltree.Get(port, "server_name") != nil {
		return warnings
	}
	names := &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: strings.Join(called, ","), Line: port.Line}
	yamltree.Add(port, []string{"component_names"}, names)
	for _, client := range calledClients {
		if get(client, "tls_server_name") != nil {
			move(client, "tls_server_name", "component_names")
		}
	}
	return warnings
}

// readServerTLS gives the versions and cipher suites of Tempo's server to its two ports. In the tls block, they would
// also apply to receivers. A file with that block, or without certificates for the ports, keeps them there.
func readServerTLS(root *yaml.Node) (warnings []string) {
	ports := slices.DeleteFunc([]string{"http_tls_config", "grpc_tls_config"}, func(port string) bool {
		cert := yamltree.Get(root, "server", port, "cert_file")
		return cert == nil || isZero(cert)
	})
	if len(ports) == 0 || yamltree.Get(root, "tls") != nil {
		return nil
	}
	for _, name := range []string{"min_version", "cipher_suites"} {
		value := removeIf(root, "server.tls_"+name, func(n *yaml.Node) bool { return !isZero(n) })
		if value == nil {
			continue
		}
		for _, port := range ports {
			yamltree.Add(root, []string{"server", port, name}, value)
			warnings = append(warnings, fmt.Sprintf("line %d: server.tls_%s is read as server.%s.%[2]s", value.Line, name, port))
		}
	}
	return warnings
}
