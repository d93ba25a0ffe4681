package remotecache

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/support/loopback"
	"github.com/ringctl/ringctl/internal/support/secret"
	"github.com/ringctl/ringctl/internal/support/security"
)

// The roles of caches, with Tempo's names.
const (
	RoleBloom       = "bloom"
	RoleTraceIndex  = "trace-id-index"
	RoleFooter      = "parquet-footer"
	RoleColumnIndex = "parquet-column-idx"
	RoleOffsetIndex = "parquet-offset-idx"
	RolePage        = "parquet-page"
	RoleJobResults  = "frontend-search"
)

var roles = []string{RoleBloom, RoleTraceIndex, RoleFooter, RoleColumnIndex, RoleOffsetIndex, RolePage, RoleJobResults}

// Config is the section cache of the configuration.
type Config struct {
	Background BackgroundConfig `yaml:"background"`
	// Caches lists memcached or Redis servers with what each of them holds.
	Caches []CacheConfig `yaml:"caches"`
}

// BackgroundConfig configures the writes to each cache.
type BackgroundConfig struct {
	Goroutines int `yaml:"writeback_goroutines"` // concurrent writes to a cache; 0: 10
	Buffer     int `yaml:"writeback_buffer"`     // values that may wait to be written; 0: 10,000
}

// CacheConfig configures one cache.
type CacheConfig struct {
	// Roles selects the content: parquet-footer, bloom, trace-id-index, parquet-page or frontend-search.
	Roles     []string         `yaml:"roles"`
	Memcached *MemcachedConfig `yaml:"memcached,omitempty"`
	Redis     *RedisConfig     `yaml:"redis,omitempty"`
}

// ClientConfig holds the settings that memcached and Redis share.
type ClientConfig struct {
	Timeout     time.Duration `yaml:"timeout"`       // time limit of a request; 0: 100ms for memcached, 500ms for Redis
	TTL         time.Duration `yaml:"ttl"`           // time after which a value expires; 0: a day
	MaxItemSize int           `yaml:"max_item_size"` // largest item in bytes; larger values are split

	// BreakerFailures is the number of failures in a row after which the cache is skipped; 0: 10.
	BreakerFailures int `yaml:"circuit_breaker_consecutive_failures"`
	// BreakerTimeout is the time for which a failing cache is skipped; 0: 10s.
	BreakerTimeout time.Duration `yaml:"circuit_breaker_timeout"`
	// BreakerInterval is the time after which a failure is forgotten; 0: 10s.
	BreakerInterval time.Duration `yaml:"circuit_breaker_interval"`

	TLS          bool   `yaml:"tls_enabled"`              // connect with TLS
	CertPath     string `yaml:"tls_cert_path"`            // file with the client certificate
	KeyPath      string `yaml:"tls_key_path"`             // file with the key of the client certificate
	CAPath       string `yaml:"tls_ca_path"`              // file with the authorities of the servers
	ServerName   string `yaml:"tls_server_name"`          // name in the certificates of the servers
	SkipVerify   bool   `yaml:"tls_insecure_skip_verify"` // accept any certificate
	CipherSuites string `yaml:"tls_cipher_suites"`        // comma-separated names of cipher suites
	MinVersion   string `yaml:"tls_min_version"`          // VersionTLS12 or VersionTLS13
}

// MemcachedConfig configures memcached servers.
type MemcachedConfig struct {
	ClientConfig `yaml:",inline"`
	// Addresses lists host:port with commas; the prefixes dns+, dnssrv+ and dnssrvnoa+ select all records of a name.
	Addresses      string        `yaml:"addresses"`
	Host           string        `yaml:"host"`            // name whose SRV records list the servers
	Service        string        `yaml:"service"`         // service of the SRV records; empty: memcached
	UpdateInterval time.Duration `yaml:"update_interval"` // time between two DNS lookups; 0: a minute
	ConnectTimeout time.Duration `yaml:"connect_timeout"` // time limit for connecting, within timeout
	MaxIdleConns   int           `yaml:"max_idle_conns"`  // idle connections to each server; 0: 16
	// ConsistentHash keeps most keys on their server when the servers change; unset: true.
	ConsistentHash *bool `yaml:"consistent_hash,omitempty"`
}

// RedisConfig configures a Redis server, cluster or set of sentinels.
type RedisConfig struct {
	ClientConfig `yaml:",inline"`
	Endpoint     string `yaml:"endpoint"`    // host:port, or several with commas for a cluster or sentinels
	MasterName   string `yaml:"master_name"` // name of the master that the sentinels know
	// AllowPlainText lets a password travel to other machines without TLS. A file sets it with tls_enabled: false.
	AllowPlainText bool `yaml:"-"`
	// SingleNode is false if one endpoint leads to a cluster; unset: as the server says.
	SingleNode       *bool         `yaml:"single_node,omitempty"`
	DB               int           `yaml:"db"`                 // number of the database
	Username         string        `yaml:"username"`           // user of Redis
	Password         secret.Secret `yaml:"password"`           // password of Redis
	SentinelUsername string        `yaml:"sentinel_username"`  // user of the sentinels
	SentinelPassword secret.Secret `yaml:"sentinel_password"`  // password of the sentinels
	Expiration       time.Duration `yaml:"expiration"`         // another name of ttl
	PoolSize         int           `yaml:"pool_size"`          // connections to each server; 0: ten for each core
	MinIdleConns     int           `yaml:"min_idle_conns"`     // idle connections that stay open
	IdleTimeout      time.Duration `yaml:"idle_timeout"`       // time after which an idle connection is closed
	ConnMaxIdleTime  time.Duration `yaml:"conn_max_idle_time"` // another name of idle_timeout
	MaxConnectionAge time.Duration `yaml:"max_connection_age"` // age at which a connection is closed
	ConnMaxLifetime  time.Duration `yaml:"conn_max_lifetime"`  // another name of max_connection_age
	MaxRedirects     int           `yaml:"max_redirects"`      // redirects of a cluster to follow; 0: 3
	ReadOnly         bool          `yaml:"read_only"`          // read from the replicas of a cluster
	RouteByLatency   bool          `yaml:"route_by_latency"`   // read from the nearest node of a cluster
	RouteRandomly    bool          `yaml:"route_randomly"`     // read from any node of a cluster
}

// Validate reports every mistake. It neither reads files nor resolves names.
func (c *Config) Validate() error {
	var errs []error
	if c.Background.Goroutines < 0 || c.Background.Buffer < 0 {
		errs = append(errs, errors.New("background: writeback_goroutines and writeback_buffer must not be negative"))
	}
	taken := map[string]bool{}
	for i := range c.Caches {
		for _, problem := range c.Caches[i].problems(taken) {
			errs = append(errs, fmt.Errorf("caches[%d]: %s", i, problem))
		}
	}
	return errors.Join(errs...)
}

func (c *CacheConfig) problems(taken map[string]bool) (out []string) {
	check := func(ok bool, format string, args ...any) {
		if !ok {
			out = append(out, fmt.Sprintf(format, args...))
		}
	}
	check(len(c.Roles) > 0, "roles is empty")
	for _, role := range c.Roles {
		check(slices.Contains(roles, role), "unknown role %q, want one of %s", role, strings.Join(roles, ", "))
		check(!taken[role], "role %q is assigned twice", role)
		taken[role] = true
	}
	if (c.Memcached == nil) == (c.Redis == nil) {
		return append(out, "set either memcached or redis")
	}
	client := c.client()
	check(min(client.Timeout, client.TTL) >= 0, "timeout and ttl must not be negative")
	check(client.MaxItemSize == 0 || client.MaxItemSize >= minItem, "max_item_size must be at least %d", minItem)
	err := client.security().Validate()
	check(err == nil, "tls: %v", err)
	if c.Redis != nil {
		err := c.Redis.checkPlainText(splitList(c.Redis.Endpoint)...)
		check(err == nil, "redis: %v", err)
	}
	return out
}

// checkPlainText returns an error if a password would travel to one of the servers in plain text by accident.
func (c *RedisConfig) checkPlainText(servers ...string) error {
	hasPassword := c.Password != "" || c.SentinelPassword != ""
	remote := loopback.FirstRemote(servers...)
	if !hasPassword || c.TLS || c.AllowPlainText || remote == "" {
		return nil
	}
	return fmt.Errorf("the password would travel to %s in plain text; set tls_enabled: true, "+
		"or write tls_enabled: false to accept that", remote)
}

func (c *CacheConfig) client() *ClientConfig {
	if c.Redis != nil {
		return &c.Redis.ClientConfig
	}
	return &c.Memcached.ClientConfig
}

func (c *ClientConfig) security() security.Config {
	return security.Config{
		CertPath: c.CertPath, KeyPath: c.KeyPath, CAPath: c.CAPath, ServerName: c.ServerName,
		MinVersion: c.MinVersion, CipherSuites: c.CipherSuites, SkipVerify: c.SkipVerify,
	}
}

// tlsConfig returns nil for plain connections.
func (c *ClientConfig) tlsConfig() (security.Outgoing, error) {
	if !c.TLS {
		return nil, nil
	}
	return security.Follow(c.security())
}

// splitList splits a list at commas and spaces.
func splitList(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == ' ' })
}
