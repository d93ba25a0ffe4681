package config

import (
	"os"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/internal/support/loopback"
	"github.com/ringctl/ringctl/internal/support/yamltree"
)

// notePlainText records where a file has decided about TLS. These clients use none by default, as in Tempo. A
// credential travels without TLS only if the file says tls_enabled: false, so a forgotten key cannot expose it.
func notePlainText(cfg *Config, root *yaml.Node) {
	note := func(allowed *bool, block *yaml.Node, path string) {
		choice := yamltree.Get(block, strings.Split(path+".tls_enabled", ".")...)
		*allowed = *allowed || (choice != nil && choice.ShortTag() != "!!null")
	}
	note(&cfg.Ingest.Kafka.AllowPlainText, root, "ingest.kafka")
	for i := range RingTable {
		note(&RingTable[i].KVStore(cfg).Etcd.AllowPlainText, root, RingTable[i].Config+".kvstore.etcd")
	}
	caches := yamltree.Get(root, "cache", "caches")
	if caches == nil || len(caches.Content) != len(cfg.Cache.Caches) { // the decoder has reported a wrong entry
		return
	}
	for i, cache := range cfg.Cache.Caches {
		if cache.Redis != nil {
			note(&cache.Redis.AllowPlainText, caches.Content[i], "redis")
		}
	}
}

// storeLogins refuses a credential that would travel to the store of a ring in plain text by accident.
func (p *problems) storeLogins(c *Config, key string, k *KVStoreConfig) {
	if slices.Contains(k.Stores(), "consul") {
		p.check(!k.Consul.exposesToken(), "%s.consul: the ACL token would travel to %s in plain text; begin the host "+
			"with https://, or with http:// to accept that", key, k.Consul.Host)
	}
	if slices.Contains(k.Stores(), "etcd") {
		nodesHaveTLS := c.TLS.SecretPath == "" && (c.TLS.CertPath != "" || c.TLS.CAPath != "")
		endpoint := k.Etcd.exposedEndpoint(nodesHaveTLS)
		p.check(endpoint == "", "%s.etcd: the password would travel to %s in plain text; set tls_enabled: true, "+
			"or begin all endpoints with http:// to accept that", key, endpoint)
	}
}

// exposesToken takes the variables into account that Consul's client reads itself.
func (c *ConsulConfig) exposesToken() bool {
	hasToken := c.ACLToken != "" || os.Getenv("CONSUL_HTTP_TOKEN") != "" || os.Getenv("CONSUL_HTTP_TOKEN_FILE") != ""
	usesTLS, _ := strconv.ParseBool(os.Getenv("CONSUL_HTTP_SSL"))
	isDecided := usesTLS || strings.Contains(c.Host, "://")
	isLocal := c.Host == "" || loopback.Is(c.Host)
	return hasToken && !isDecided && !isLocal
}

// exposedEndpoint returns an endpoint that would get the password without TLS, although it does not say http://. The
// client lets the first endpoint decide for all.
func (c *EtcdConfig) exposedEndpoint(nodesHaveTLS bool) string {
	if c.Password == "" || len(c.Endpoints) == 0 {
		return ""
	}
	isPlain := func(endpoint string) bool { return strings.HasPrefix(endpoint, "http://") }
	hasTLS := c.TLSEnabled || nodesHaveTLS || strings.HasPrefix(c.Endpoints[0], "https://")
	if hasTLS && !isPlain(c.Endpoints[0]) {
		return ""
	}
	for _, endpoint := range c.Endpoints {
		address, wantsTLS := strings.CutPrefix(endpoint, "https://")
		isAccepted := isPlain(endpoint) || (c.AllowPlainText && !wantsTLS)
		isLocal := loopback.Is(address) || strings.HasPrefix(endpoint, "unix:") || strings.HasPrefix(endpoint, "unixs:")
		if !isAccepted && !isLocal {
			return endpoint
		}
	}
	return ""
}
