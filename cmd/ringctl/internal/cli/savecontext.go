package cli

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/settings"
)

// ContextExists returns an error that suggests other names if a context is not in the file.
func ContextExists(file *settings.File, name string) error {
	if _, ok := file.Contexts[name]; ok {
		return nil
	}
	e := &model.Error{Code: model.CodeNotFound, Op: "context " + name, Err: errors.New("not found"),
		Hint: "ringctl context list shows the contexts"}
	return Suggest(e, name, file.Names())
}

// UpdateContext copies the given flags to a context, and reports whether there are any.
func (c *Connection) UpdateContext(cmd *cobra.Command, x *settings.Context) bool {
	changed := false
	where := func() { x.Seeds, x.HTTP, x.Kube, x.Etcd, x.Consul = c.seeds, c.HTTP, c.Kube, c.Etcd, c.Consul }
	for name, set := range map[string]func(){
		"seeds": where, "http": where, "kube": where, "namespace": where, "etcd": where, "consul": where,
		"kv-prefix":                func() { x.KVPrefixes = c.kvPrefixes },
		"rf":                       func() { x.ReplicationFactor = c.replicationFactor },
		"zone-aware":               func() { x.ZoneAware, _ = parseSwitch("zone-aware", c.zoneAware) }, // checked by the caller
		"extend-writes":            func() { x.ExtendWrites, _ = parseSwitch("extend-writes", c.extendWrites) },
		"http-port":                func() { x.HTTPPorts = c.httpPorts },
		"assume-flushed":           func() { x.AssumeFlushed = c.assumeFlushed },
		"assume-ready":             func() { x.AssumeReady = c.assumeReady },
		"lease-store":              func() { x.LeaseStore = c.leaseStore },
		"kafka-config":             func() { x.KafkaConfig = c.kafkaConfig },
		"kube-selector":            func() { x.KubeSelector = c.KubeSelector },
		"label":                    func() { x.Label = c.label },
		"product":                  func() { x.Product = c.product },
		"timeout":                  func() { x.Timeout = settings.Duration(c.Timeout) },
		"heartbeat-timeout":        func() { x.HeartbeatTimeout = settings.Duration(c.heartbeatTimeout) },
		"tls":                      func() { x.TLS.Enabled = c.TLS.Enabled },
		"tls-ca":                   func() { x.TLS.CA = c.TLS.CA },
		"tls-cert":                 func() { x.TLS.Cert = c.TLS.Cert },
		"tls-key":                  func() { x.TLS.Key = c.TLS.Key },
		"tls-server-name":          func() { x.TLS.ServerName = c.TLS.ServerName },
		"tls-insecure-skip-verify": func() { x.TLS.Insecure = c.TLS.Insecure },
		"tls-cluster-secret":       func() { x.TLS.SecretFile = c.TLS.SecretFile },
		"tls-kube-secret":          func() { x.TLS.KubeSecret = c.TLS.KubeSecret },
	} {
		if cmd.Flags().Changed(name) {
			set()
			changed = true
		}
	}
	return changed
}
