package remotewrite

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"time"

	"github.com/prometheus/client_golang/exp/api/remote"
	"github.com/prometheus/common/config"
	"github.com/prometheus/prometheus/model/relabel"

	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/support/secret"
)

// EndpointConfig names a receiver of samples. Keys are those of remote_write in a Prometheus configuration.
type EndpointConfig struct {
	URL              string                   `yaml:"url"`
	Name             string                   `yaml:"name,omitempty"`
	Timeout          time.Duration            `yaml:"remote_timeout"`
	Headers          map[string]config.Secret `yaml:"headers,omitempty"`
	ProtobufMessage  string                   `yaml:"protobuf_message"`       // prometheus.WriteRequest (1.0) or io.prometheus.write.v2.Request (2.0)
	Exemplars        bool                     `yaml:"send_exemplars"`         // also send exemplars
	NativeHistograms bool                     `yaml:"send_native_histograms"` // also send native histograms
	Queue            QueueConfig              `yaml:"queue_config"`
	HTTP             config.HTTPClientConfig  `yaml:",inline"`

	Relabel []*relabel.Config `yaml:"write_relabel_configs,omitempty"` // change or drop series before they are sent

	SigV4         *SigV4Config     `yaml:"sigv4,omitempty"`           // sign requests for Amazon Managed Service for Prometheus
	AzureAD       *AzureADConfig   `yaml:"azuread,omitempty"`         // send tokens of Microsoft Entra ID
	GoogleIAM     *GoogleIAMConfig `yaml:"google_iam,omitempty"`      // send tokens of Google Cloud
	RoundRobinDNS bool             `yaml:"round_robin_dns,omitempty"` // spread connections over all addresses of the host
}

// QueueConfig bounds requests and retries.
type QueueConfig struct {
	MaxSamplesPerSend int             `yaml:"max_samples_per_send"`
	MinBackoff        time.Duration   `yaml:"min_backoff"`
	MaxBackoff        time.Duration   `yaml:"max_backoff"`
	MaxShards         int             `yaml:"max_shards"`                  // requests of one tenant in flight; 0: 50
	MinShards         int             `yaml:"min_shards,omitempty"`        // raises max_shards; all are available from the start
	RetryOn429        *bool           `yaml:"retry_on_http_429,omitempty"` // false: drop samples that get status 429
	SampleAgeLimit    tenant.Duration `yaml:"sample_age_limit,omitempty"`  // older samples are dropped; 0: none are
}

// shards returns how many requests may be in flight. The default is that of Prometheus.
func (q *QueueConfig) shards() int { return max(cmp.Or(q.MaxShards, 50), q.MinShards, 1) }

// DefaultEndpoint returns the default settings of an endpoint.
func DefaultEndpoint() EndpointConfig {
	return EndpointConfig{Timeout: 30 * time.Second, ProtobufMessage: string(remote.WriteV1MessageType), Exemplars: true, NativeHistograms: true,
		Queue: QueueConfig{MaxSamplesPerSend: 2000, MinBackoff: 30 * time.Millisecond, MaxBackoff: 5 * time.Second}, HTTP: config.DefaultHTTPClientConfig}
}

// UnmarshalYAML implements yaml.Unmarshaler. An omitted key has the value of [DefaultEndpoint].
func (c *EndpointConfig) UnmarshalYAML(decode func(any) error) error {
	type plain EndpointConfig
	*c = DefaultEndpoint()
	return decode((*plain)(c))
}

// Validate reports every mistake at once.
func (c *EndpointConfig) Validate() error {
	var errs []error
	if u, err := url.Parse(c.URL); err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		errs = append(errs, fmt.Errorf("url is %q; use the form http://host:port/api/v1/write",
			secret.HideInURLs(c.URL)))
	}
	if err := remote.WriteMessageType(c.ProtobufMessage).Validate(); err != nil {
		errs = append(errs, fmt.Errorf("protobuf_message is %q; use %s or %s",
			c.ProtobufMessage, remote.WriteV1MessageType, remote.WriteV2MessageType))
	}
	if c.Queue.MaxSamplesPerSend < 1 {
		errs = append(errs, fmt.Errorf("queue_config.max_samples_per_send is %d; use at least 1", c.Queue.MaxSamplesPerSend))
	}
	if c.Timeout <= 0 || c.Queue.MinBackoff <= 0 || c.Queue.MaxBackoff < c.Queue.MinBackoff {
		errs = append(errs, errors.New("remote_timeout and queue_config.min_backoff must be positive, and max_backoff at least min_backoff"))
	}
	return errors.Join(append(errs, c.HTTP.Validate(), c.validateAuth(), c.validateRelabel())...)
}
