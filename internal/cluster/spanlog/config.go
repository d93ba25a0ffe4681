package spanlog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/ringctl/ringctl/internal/support/secret"
	"github.com/ringctl/ringctl/internal/support/security"
)

// Secret is a string that prints as stars.
type Secret = secret.Secret

// Config holds the keys of Tempo's ingest.kafka.
type Config struct {
	Address      string        `yaml:"address"` // host:port of brokers, separated by commas
	Topic        string        `yaml:"topic"`
	ClientID     string        `yaml:"client_id"`
	ClientRack   string        `yaml:"client_rack"` // read from brokers in this rack
	DialTimeout  time.Duration `yaml:"dial_timeout"`
	WriteTimeout time.Duration `yaml:"write_timeout"`
	Compression  string        `yaml:"compression"` // none, gzip, snappy, lz4, zstd

	SASLMechanism string        `yaml:"sasl_mechanism"` // PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, AWS_MSK_IAM, AWS_MSK_IAM_OAUTHBEARER
	SASLUsername  string        `yaml:"sasl_username"`
	SASLPassword  secret.Secret `yaml:"sasl_password"`
	SASLTokenFile string        `yaml:"sasl_oauthbearer_token_file"` // read again for each connection

	OAuthToken         Secret             `yaml:"sasl_oauthbearer_token"`                // a token that never changes
	OAuthZid           string             `yaml:"sasl_oauthbearer_zid"`                  // authorization ID
	OAuthExtensions    *map[string]string `yaml:"sasl_oauthbearer_extensions,omitempty"` // sent with the token
	OAuthFile          string             `yaml:"sasl_oauthbearer_file_path"`            // JSON with token, zid and extensions; read for each login
	OAuthSocket        string             `yaml:"sasl_oauthbearer_http_socket_path"`     // Unix socket that responds to GET / with such JSON
	OAuthSocketTimeout time.Duration      `yaml:"sasl_oauthbearer_http_socket_timeout"`  // of that request; 0: 10s

	MSKAccessKey     Secret        `yaml:"sasl_msk_iam_access_key"`          // without it, a file or a socket, the AWS SDK finds credentials
	MSKSecretKey     Secret        `yaml:"sasl_msk_iam_secret_key"`          // belongs to the access key
	MSKSessionToken  Secret        `yaml:"sasl_msk_iam_session_token"`       // of temporary credentials
	MSKUserAgent     string        `yaml:"sasl_msk_iam_user_agent"`          // for aws:UserAgent in policies
	MSKRegion        string        `yaml:"sasl_msk_iam_region"`              // for the AWS SDK and AWS_MSK_IAM_OAUTHBEARER; empty: from the environment
	MSKFile          string        `yaml:"sasl_msk_iam_file_path"`           // JSON with AccessKey, SecretKey and SessionToken; read for each login
	MSKSocket        string        `yaml:"sasl_msk_iam_http_socket_path"`    // Unix socket that responds to GET / with such JSON
	MSKSocketTimeout time.Duration `yaml:"sasl_msk_iam_http_socket_timeout"` // of that request; 0: 10s

	// AWS finds credentials and signs tokens for MSK. If it is nil, only AWS_MSK_IAM with configured keys works.
	AWS AWS `yaml:"-"`

	// AllowPlainText lets a credential travel to other machines without TLS. A file sets it with tls_enabled: false.
	AllowPlainText bool `yaml:"-"`

	TLSEnabled      bool   `yaml:"tls_enabled"`
	TLSCAPath       string `yaml:"tls_ca_path"`
	TLSCertPath     string `yaml:"tls_cert_path"`
	TLSKeyPath      string `yaml:"tls_key_path"`
	TLSServerName   string `yaml:"tls_server_name"`
	TLSSkipVerify   bool   `yaml:"tls_insecure_skip_verify"` // accept any certificate of a broker
	TLSMinVersion   string `yaml:"tls_min_version"`          // VersionTLS12 (default) or VersionTLS13
	TLSCipherSuites string `yaml:"tls_cipher_suites"`        // comma-separated names; empty: those of Go

	// Network replaces the real network and TLS in tests.
	Network interface {
		Dial(ctx context.Context, addr string) (net.Conn, error)
	} `yaml:"-"`

	// ConsumerGroupPrefix begins the names of this cluster's consumer groups. Empty: the word tempod and the topic, each
	// followed by a dot.
	ConsumerGroupPrefix string `yaml:"consumer_group_prefix"`
	// ConsumerGroup is the whole name of the group of the metrics-generators. Empty: the prefix and metrics-generator.
	ConsumerGroup string `yaml:"consumer_group"`
	// ForeignTopic applies if the topic belongs to Tempo or to another cluster: refuse, share or take_over.
	ForeignTopic string `yaml:"foreign_topic"`
	// AbandonTopic names a topic that this cluster has used before. Its spans that are in no block are marked as lost.
	AbandonTopic string `yaml:"abandon_topic"`
	// ReplicatedByStorage says that the brokers keep records safe without replicas, as in object storage. A topic with
	// one replica is then no risk.
	ReplicatedByStorage bool `yaml:"replicated_by_storage"`

	// SectionDuration is the time range of a block, the same in all processes of a cluster.
	SectionDuration time.Duration `yaml:"section_duration"`
	// CrowdedDuration replaces a shorter section_duration once more than 100 tenants have spans in a section.
	CrowdedDuration time.Duration `yaml:"crowded_section_duration"`

	CreateTopic      bool  `yaml:"auto_create_topic_enabled"`
	Partitions       int32 `yaml:"auto_create_topic_default_partitions"`
	MaxRecordBytes   int   `yaml:"producer_max_record_size_bytes"`
	MaxBufferedBytes int   `yaml:"producer_max_buffered_bytes"`
}

// The values of [Config].ForeignTopic. The empty value refuses too.
const (
	foreignRefuse   = "refuse"
	foreignShare    = "share"
	foreignTakeOver = "take_over"
)

// defaultGroupPrefix keeps the groups of clusters apart, because a topic belongs to one cluster.
func defaultGroupPrefix(topic string) string { return "tempod." + topic + "." }

func (c *Config) groupPrefix() string {
	return cmp.Or(c.ConsumerGroupPrefix, defaultGroupPrefix(c.Topic))
}

// GeneratorGroup returns the whole name of the consumer group of the metrics-generators.
func (c *Config) GeneratorGroup() string {
	return cmp.Or(c.ConsumerGroup, c.groupPrefix()+"metrics-generator")
}

// DefaultConfig returns Tempo's defaults where they apply.
func DefaultConfig() Config {
	return Config{Topic: "tempo-traces", ClientID: "tempod", DialTimeout: 2 * time.Second, WriteTimeout: 10 * time.Second, Compression: "snappy",
		SectionDuration: 30 * time.Second, CrowdedDuration: 10 * time.Minute, ForeignTopic: foreignRefuse,
		CreateTopic: true, Partitions: 100, MaxRecordBytes: 15_983_616, MaxBufferedBytes: 256 << 20}
}

// Validate reports every mistake.
func (c *Config) Validate() error {
	var errs []error
	if c.Address == "" {
		errs = append(errs, errors.New("ingest.kafka.address: name at least one broker, such as kafka:9092"))
	}
	for _, a := range c.brokers() {
		if _, _, err := net.SplitHostPort(a); c.Address != "" && err != nil {
			errs = append(errs, fmt.Errorf("ingest.kafka.address: %q is not host:port", a))
		}
	}
	if c.Topic == "" {
		errs = append(errs, errors.New("ingest.kafka.topic: must not be empty"))
	}
	if !slices.Contains([]string{"", foreignRefuse, foreignShare, foreignTakeOver}, c.ForeignTopic) {
		errs = append(errs, fmt.Errorf("ingest.kafka.foreign_topic: %q is not one of refuse, share, take_over",
			c.ForeignTopic))
	}
	if c.ForeignTopic == foreignShare && c.groupPrefix() == defaultGroupPrefix(c.Topic) {
		errs = append(errs, errors.New("ingest.kafka.consumer_group_prefix: a cluster that shares a topic needs a prefix "+
			"of its own, such as \"staging.\""))
	}
	if c.AbandonTopic != "" && c.AbandonTopic == c.Topic {
		errs = append(errs, fmt.Errorf("ingest.kafka.abandon_topic: %s is the topic in use", c.Topic))
	}
	if c.SectionDuration <= 0 {
		errs = append(errs, fmt.Errorf("ingest.kafka.section_duration: %s is not positive", c.SectionDuration))
	}
	if c.CrowdedDuration < 0 {
		errs = append(errs, fmt.Errorf("ingest.kafka.crowded_section_duration: %s is negative", c.CrowdedDuration))
	}
	if _, err := c.codec(); err != nil {
		errs = append(errs, err)
	}
	if _, err := c.auth(); err != nil {
		errs = append(errs, err)
	}
	if err := c.CheckPlainText(); err != nil {
		errs = append(errs, fmt.Errorf("ingest.kafka: %w; set tls_enabled: true, or write tls_enabled: false "+
			"to accept that", err))
	}
	return errors.Join(errs...)
}

// ClientOptions returns how to reach the brokers.
func (c *Config) ClientOptions() ([]kgo.Opt, error) {
	auth, err := c.auth()
	if err != nil {
		return nil, err
	}
	secure, err := c.tls()
	if err != nil {
		return nil, err
	}
	options := []kgo.Opt{kgo.SeedBrokers(c.brokers()...), kgo.ClientID(c.ClientID), kgo.Rack(c.ClientRack), kgo.DialTimeout(c.DialTimeout),
		kgo.MetadataMaxAge(10 * time.Second), kgo.MetadataMinAge(250 * time.Millisecond), kgo.MaxVersions(versions())}
	if c.needsLoopback(auth) {
		auth = loopbackLogin{auth}
	}
	if auth != nil {
		options = append(options, kgo.SASL(auth))
	}
	if secure != nil {
		options = append(options, kgo.Dialer(secure.Dialer(&net.Dialer{Timeout: c.DialTimeout})))
	}
	if c.Network != nil {
		options = append(options, kgo.Dialer(func(ctx context.Context, _, addr string) (net.Conn, error) {
			ctx, cancel := context.WithTimeout(ctx, c.DialTimeout)
			defer cancel()
			return c.Network.Dial(ctx, addr)
		}))
	}
	return options, nil
}

// versions returns the highest version of each request. A broker must respond to any version of ApiVersions, but
// WarpStream closes the connection at version 5, which adds nothing that tempod needs.
func versions() *kversion.Versions {
	highest := kversion.Stable()
	highest.SetMaxKeyVersion(kmsg.ApiVersions.Int16(), 4)
	return highest
}

func (c *Config) brokers() []string {
	list := strings.Split(c.Address, ",")
	for i := range list {
		list[i] = strings.TrimSpace(list[i])
	}
	return list
}

func (c *Config) codec() (kgo.CompressionCodec, error) {
	codecs := map[string]kgo.CompressionCodec{"": kgo.SnappyCompression(), "none": kgo.NoCompression(), "gzip": kgo.GzipCompression(),
		"snappy": kgo.SnappyCompression(), "lz4": kgo.Lz4Compression(), "zstd": kgo.ZstdCompression()}
	codec, ok := codecs[strings.ToLower(c.Compression)]
	if !ok {
		return codec, fmt.Errorf("ingest.kafka.compression: %q is not one of none, gzip, snappy, lz4, zstd", c.Compression)
	}
	return codec, nil
}

// tls returns nil when TLS is off.
func (c *Config) tls() (security.Outgoing, error) {
	if !c.TLSEnabled {
		return nil, nil
	}
	out, err := security.Follow(security.Config{CAPath: c.TLSCAPath, CertPath: c.TLSCertPath, KeyPath: c.TLSKeyPath,
		ServerName: c.TLSServerName, MinVersion: c.TLSMinVersion, CipherSuites: c.TLSCipherSuites,
		SkipVerify: c.TLSSkipVerify})
	if err != nil {
		return nil, fmt.Errorf("ingest.kafka: %w", err)
	}
	return out, nil
}
