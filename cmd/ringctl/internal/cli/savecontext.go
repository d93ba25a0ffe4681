package command

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/settings"
)

func contextExists(file *settings.File, name string) error {
	if _, ok := file.Contexts[name]; ok {
		return nil
	}
	return suggest(&model.Error{Code: model.CodeNotFound, Op: "context " + name, Err: errors.New("not found"), Hint: "ringctl context list shows the contexts"}, name, file.Names())
}

// updateContext copies the given flags to a context, and reports whether there are any.
func (c *connection) updateContext(cmd *cobra.Command, x *settings.Context) bool {
	changed := false
	where := func() { x.Seeds, x.HTTP, x.Kube, x.Etcd, x.Consul = c.seeds, c.http, c.kube, c.etcd, c.consul }
	for name, set := range map[string]func(){
		"seeds": where, "http": where, "kube": where, "namespace": where, "etcd": where, "consul": where,
		"kv-prefix":                func() { x.KVPrefixes = c.kvPrefixes },
		"rf":                       func() { x.ReplicationFactor = c.replicationFactor },
		"zone-aware":               func() { x.ZoneAware, _ = parseSwitch("zone-aware", c.zoneAware) }, // checked by the caller
		"extend-writes":            func() { x.ExtendWrites, _ = parseSwitch("extend-writes", c.extendWrites) },
		"http-port":                func() { x.HTTPPorts = c.httpPorts },
		"assume-ready":             func() { x.AssumeReady = c.assumeReady },
		"lease-store":              func() { x.LeaseStore = c.leaseStore },
		"kafka-config":             func() { x.KafkaConfig = c.kafkaConfig },
		"kube-selector":            func() { x.KubeSelector = c.kubeSelector },
		"label":                    func() { x.Label = c.label },
		"product":                  func() { x.Product = c.product },
		"timeout":                  func() { x.Timeout = settings.Duration(c.timeout) },
		"heartbeat-timeout":        func() { x.HeartbeatTimeout = settings.Duration(c.heartbeatTimeout) },
		"tls":                      func() { x.TLS.Enabled = c.tls.Enabled },
		"tls-ca":                   func() { x.TLS.CA = c.tls.CA },
		"tls-cert":                 func() { x.TLS.Cert = c.tls.Cert },
		"tls-key":                  func() { x.TLS.Key = c.tls.Key },
		"tls-server-name":          func() { x.TLS.ServerName = c.tls.ServerName },
		"tls-insecure-skip-verify": func() { x.TLS.Insecure = c.tls.Insecure },
		"tls-cluster-secret":       func() { x.TLS.SecretFile = c.tls.SecretFile },
		"tls-kube-secret":          func() { x.TLS.KubeSecret = c.tls.KubeSecret },
	} {
		if cmd.Flags().Changed(name) {
			set()
			changed = true
		}
	}
	return changed
}
