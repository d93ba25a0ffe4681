package receiver

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/ringctl/ringctl/internal/cluster/spanlog"
	"github.com/ringctl/ringctl/internal/spans/translator"
	"github.com/ringctl/ringctl/internal/support/awsauth"
)

// KafkaConfig configures the topics that are read, with the keys of the OpenTelemetry Collector's Kafka receiver.
type KafkaConfig struct {
	Brokers  []string `yaml:"brokers"`
	Topic    string   `yaml:"topic,omitempty"` // older name of traces.topics
	Encoding string   `yaml:"encoding,omitempty"`
	Traces   struct {
		Topics   []string `yaml:"topics"` // one that begins with ^ is a regular expression
		Encoding string   `yaml:"encoding"`
	} `yaml:"traces"`
	GroupID       string `yaml:"group_id"`
	ClientID      string `yaml:"client_id"`
	InitialOffset string `yaml:"initial_offset"` // latest, earliest
	Auth          struct {
		SASL struct {
			Mechanism string         `yaml:"mechanism"`
			Username  string         `yaml:"username"`
			Password  spanlog.Secret `yaml:"password"`
		} `yaml:"sasl"`
	} `yaml:"auth"`
	TLS *struct {
		Insecure   bool   `yaml:"insecure"` // no TLS
		CAFile     string `yaml:"ca_file"`
		CertFile   string `yaml:"cert_file"`
		KeyFile    string `yaml:"key_file"`
		ServerName string `yaml:"server_name_override"`
	} `yaml:"tls,omitempty"`

	TLSSkipVerify  bool          `yaml:"tls_insecure_skip_verify,omitempty"` // accept any certificate of a broker
	TLSMinVersion  string        `yaml:"tls_min_version,omitempty"`          // 1.2 or 1.3
	AWSRegion      string        `yaml:"aws_region,omitempty"`               // of Amazon MSK; empty: from the environment
	ExcludeTopics  []string      `yaml:"exclude_topics,omitempty"`           // regular expressions of topics that are not read
	Rack           string        `yaml:"rack_id,omitempty"`                  // read from brokers in this rack
	InstanceID     string        `yaml:"group_instance_id,omitempty"`        // a member with it keeps its partitions over a restart
	Balancer       string        `yaml:"group_rebalance_strategy,omitempty"` // cooperative-sticky (default), sticky, range or roundrobin
	SessionTimeout time.Duration `yaml:"session_timeout,omitempty"`          // the group gives up a silent member after it; 0: 45s
	Heartbeat      time.Duration `yaml:"heartbeat_interval,omitempty"`       // between heartbeats to the group; 0: 3s

	hasDefaultGroup bool
}

// kafkaFormats are the encodings of records. OTLP needs no translation.
var kafkaFormats = map[string]translator.Format{"otlp_proto": nil, "otlp_json": nil, "jaeger_proto": translator.JaegerSpan,
	"zipkin_proto": translator.ZipkinProto, "zipkin_json": translator.ZipkinJSON, "zipkin_thrift": translator.ZipkinThrift}

// SetDefaults replaces empty values by the defaults of the OpenTelemetry Collector. The exception is the group, because
// a Collector in the same group would take a part of the records.
func (c *KafkaConfig) SetDefaults() {
	if c.GroupID == "" {
		c.GroupID, c.hasDefaultGroup = defaultGroup, true
	}
	if c.Topic != "" {
		c.Traces.Topics = []string{c.Topic}
	}
	if c.Encoding != "" {
		c.Traces.Encoding = c.Encoding
	}
	if len(c.Brokers) == 0 {
		c.Brokers = []string{"localhost:9092"}
	}
	if len(c.Traces.Topics) == 0 {
		c.Traces.Topics = []string{"otlp_spans"}
	}
	for _, v := range []struct {
		value *string
		def   string
	}{{&c.Traces.Encoding, "otlp_proto"}, {&c.ClientID, "otel-collector"}, {&c.InitialOffset, "latest"}} {
		if *v.value == "" {
			*v.value = v.def
		}
	}
}

// Validate reports every mistake.
func (c *KafkaConfig) Validate() error {
	var errs []error
	if _, ok := kafkaFormats[c.Traces.Encoding]; !ok {
		errs = append(errs, fmt.Errorf("kafka.traces.encoding: %q is not one of otlp_proto, otlp_json, jaeger_proto, zipkin_proto, zipkin_json, zipkin_thrift", c.Traces.Encoding))
	}
	if c.InitialOffset != "latest" && c.InitialOffset != "earliest" {
		errs = append(errs, fmt.Errorf("kafka.initial_offset: %q is not latest or earliest", c.InitialOffset))
	}
	if balancers[c.Balancer] == nil {
		errs = append(errs, fmt.Errorf("kafka.group_rebalance_strategy: %q is not one of cooperative-sticky, sticky, range, roundrobin", c.Balancer))
	}
	if err := c.connection().CheckPlainText(); err != nil {
		errs = append(errs, fmt.Errorf("kafka.auth: %w; add the block tls, with insecure: true to accept that", err))
	}
	_, err := c.client()
	return errors.Join(append(errs, err)...)
}

func (c *KafkaConfig) client() ([]kgo.Opt, error) { return c.connection().ClientOptions() }

func (c *KafkaConfig) connection() *spanlog.Config {
	sasl := c.Auth.SASL
	conn := spanlog.Config{Address: strings.Join(c.Brokers, ","), ClientID: c.ClientID, DialTimeout: 10 * time.Second,
		SASLMechanism: sasl.Mechanism, SASLUsername: sasl.Username, SASLPassword: sasl.Password, AWS: awsauth.NewMSK(c.AWSRegion),
		ClientRack: c.Rack, TLSSkipVerify: c.TLSSkipVerify, TLSMinVersion: c.TLSMinVersion}
	if t := c.TLS; t != nil && !t.Insecure {
		conn.TLSEnabled, conn.TLSCAPath, conn.TLSCertPath, conn.TLSKeyPath, conn.TLSServerName = true, t.CAFile, t.CertFile, t.KeyFile, t.ServerName
	}
	conn.AllowPlainText = c.TLS != nil && c.TLS.Insecure
	return &conn
}

var balancers = map[string]func() kgo.GroupBalancer{"": kgo.CooperativeStickyBalancer, "cooperative-sticky": kgo.CooperativeStickyBalancer,
	"sticky": kgo.StickyBalancer, "range": kgo.RangeBalancer, "roundrobin": kgo.RoundRobinBalancer}

// membership returns the options of the consumer group that the configuration sets.
func (c *KafkaConfig) membership() (options []kgo.Opt) {
	if balancer := balancers[c.Balancer]; balancer != nil {
		options = append(options, kgo.Balancers(balancer()))
	}
	if c.InstanceID != "" {
		options = append(options, kgo.InstanceID(c.InstanceID))
	}
	if c.SessionTimeout > 0 {
		options = append(options, kgo.SessionTimeout(c.SessionTimeout))
	}
	if c.Heartbeat > 0 {
		options = append(options, kgo.HeartbeatInterval(c.Heartbeat))
	}
	if len(c.ExcludeTopics) > 0 {
		options = append(options, kgo.ConsumeExcludeTopics(c.ExcludeTopics...))
	}
	return options
}
