package demo

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// The demo has two tenants. Each is named like its write path.
const (
	tenantReplicated = "replicated"
	tenantPartitions = "partitions"
	tenantKafka      = "kafka"
)

// Tenant is the tenant with the replicated write path.
const Tenant = tenantReplicated

// WritePaths are the values of [Options.WritePath].
var WritePaths = []string{tenantPartitions, tenantKafka}

const (
	// configName is the name of the configuration in the demo's directory.
	configName = "tempod.yaml"
	// AdminToken lets a visitor use the forms of the ring pages. It need not be secret, because the demo listens only on
	// loopback, where gossip accepts the same changes.
	AdminToken = "ringctl-demo-token"
)

// portVariables returns the variables for the ports in the configuration: those of addrs, or 0.
func portVariables(addrs map[string]string) (env []string) {
	for _, protocol := range []string{"http", "grpc", "gossip", "otlp-http"} {
		_, port, _ := net.SplitHostPort(addrs[protocol])
		env = append(env, "RINGCTL_DEMO_"+strings.ToUpper(strings.ReplaceAll(protocol, "-", "_"))+"="+cmp.Or(port, "0"))
	}
	return env
}

// writeConfig writes the configuration that all nodes share. writePath is that of the second tenant; kafka is the address of
// the broker, if there is one.
func writeConfig(dir, writePath, kafka string, heartbeatTimeout time.Duration) error {
	overrides, token := filepath.Join(dir, "overrides.yaml"), filepath.Join(dir, "admin-token")
	ring := fmt.Sprintf("{heartbeat_period: 1s, heartbeat_timeout: %s, auto_forget_unhealthy_periods: 0}", heartbeatTimeout)
	config := fmt.Sprintf(`multitenancy_enabled: true
server: {http_listen_address: 127.0.0.1, http_listen_port: ${RINGCTL_DEMO_HTTP},
  grpc_listen_address: 127.0.0.1, grpc_listen_port: ${RINGCTL_DEMO_GRPC}, log_level: info}
memberlist: {cluster_label: %[2]s, bind_addr: [127.0.0.1], bind_port: ${RINGCTL_DEMO_GOSSIP}, rejoin_interval: 5s}
distributor:
  write_path: replicated
  ring: %[3]s
  receivers: {otlp: {protocols: {grpc: {endpoint: "127.0.0.1:0"}, http: {endpoint: "127.0.0.1:${RINGCTL_DEMO_OTLP_HTTP}"}}}}
ingester:
  lifecycler: {num_tokens: 64, ring: {heartbeat_period: 1s, heartbeat_timeout: %[4]s, replication_factor: %[5]d, zone_awareness_enabled: true}}
  max_block_duration: 30s
live_store:
  ring: %[3]s
  partition_ring: {min_partition_owners_duration: 1s}
  max_block_duration: 25s
  complete_block_timeout: 1m
querier: {ring: %[3]s}
backend_worker: {ring: %[3]s}
storage: {trace: {backend: local, local: {path: %[6]q}, blocklist_poll: 5s}}
overrides: {per_tenant_override_config: %[7]q}
ring_admin: {token_file: %[1]q}
`, filepath.ToSlash(token), Label, ring, heartbeatTimeout, ReplicationFactor,
		filepath.ToSlash(filepath.Join(dir, "blocks")), filepath.ToSlash(overrides)) // expansion halves backslashes
	if kafka != "" {
		config += fmt.Sprintf(`ingest: {kafka: {address: %q, auto_create_topic_default_partitions: 2, section_duration: 10s}}
block_builder: {ring: %s}
`, kafka, ring)
	}
	return errors.Join(
		os.WriteFile(filepath.Join(dir, configName), []byte(config), 0o600),
		os.WriteFile(token, []byte(AdminToken), 0o600),
		os.WriteFile(overrides, fmt.Appendf(nil, "overrides:\n  %[1]s: {ingestion: {write_path: %[1]s}}\n%[2]s",
			writePath, noisyOverrides), 0o600))
}
