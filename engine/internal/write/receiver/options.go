package receiver

import (
	"cmp"
	"fmt"
	"time"
)

// Options are the settings of an endpoint, with the keys of the OpenTelemetry Collector. Zero values select defaults.
type Options struct {
	MaxMessageMiB int       `yaml:"max_recv_msg_size_mib,omitempty"`  // gRPC: replaces max_message_bytes; at most 63
	MaxStreams    uint32    `yaml:"max_concurrent_streams,omitempty"` // gRPC: exports in progress on one connection; 0: 256
	Keepalive     Keepalive `yaml:"keepalive,omitempty"`              // gRPC: pings and the lifetime of connections
	Workers       int       `yaml:"workers,omitempty"`                // UDP: packets in progress; 0: 32
	SocketBuffer  int       `yaml:"socket_buffer_size,omitempty"`     // UDP: bytes of packets that wait in the kernel; 0: 4 MiB
}

// Keepalive configures the pings and the lifetime of gRPC connections.
type Keepalive struct {
	Server struct {
		MaxConnectionIdle     time.Duration `yaml:"max_connection_idle,omitempty"`      // a connection without calls is closed after it; 0: never
		MaxConnectionAge      time.Duration `yaml:"max_connection_age,omitempty"`       // senders reconnect after it, which balances the load; 0: never
		MaxConnectionAgeGrace time.Duration `yaml:"max_connection_age_grace,omitempty"` // for calls in progress at that age; 0: no limit
		Time                  time.Duration `yaml:"time,omitempty"`                     // a silent sender is pinged after it; 0: 2h
		Timeout               time.Duration `yaml:"timeout,omitempty"`                  // for the response to a ping; 0: 20s
	} `yaml:"server_parameters,omitempty"`
	Policy struct {
		MinTime             time.Duration `yaml:"min_time,omitempty"`              // senders that ping more often are disconnected; 0: 5m
		PermitWithoutStream bool          `yaml:"permit_without_stream,omitempty"` // senders may ping between calls
	} `yaml:"enforcement_policy,omitempty"`
}

// HTTPOptions are the settings of an endpoint for HTTP. Zero values select defaults.
type HTTPOptions struct {
	MaxBody           int               `yaml:"max_request_body_size,omitempty"`  // replaces max_message_bytes; at most 63 MiB
	Encodings         []string          `yaml:"compression_algorithms,omitempty"` // accepted compressions; empty: all
	ResponseHeaders   map[string]string `yaml:"response_headers,omitempty"`       // added to every response
	ReadTimeout       time.Duration     `yaml:"read_timeout,omitempty"`           // for a whole request; 0: 30s
	ReadHeaderTimeout time.Duration     `yaml:"read_header_timeout,omitempty"`    // for the header of a request; 0: 10s
	WriteTimeout      time.Duration     `yaml:"write_timeout,omitempty"`          // for a response; 0: 30s
	IdleTimeout       time.Duration     `yaml:"idle_timeout,omitempty"`           // an unused connection is closed after it; 0: 2m
	KeepAlives        *bool             `yaml:"keep_alives_enabled,omitempty"`    // false: one request per connection
	TracesPath        string            `yaml:"traces_url_path,omitempty"`        // OTLP: served in addition to /v1/traces
	ParseStringTags   bool              `yaml:"parse_string_tags,omitempty"`      // Zipkin: tags that look like numbers or booleans get that type
}

// MaxMessageLimit is the largest export that fits a record of the write-ahead log.
const MaxMessageLimit = 63 << 20

func (e Endpoint) isGRPC() bool { return e.Protocol == OTLPGRPC || e.Protocol == JaegerGRPC }

// configuredLimit returns the size of the largest export as the options name it, 0 if they do not.
func (e Endpoint) configuredLimit() int {
	if e.isGRPC() {
		return min(max(e.Options.MaxMessageMiB, 0), 1<<10) << 20
	}
	return max(e.HTTP.MaxBody, 0)
}

// limit returns the size of the largest export at an endpoint.
func (c *Config) limit(e Endpoint) int {
	return cmp.Or(min(e.configuredLimit(), MaxMessageLimit), c.MaxMessage)
}

// nameLimit adds the setting of [Config.limit] to the error about a larger export.
func (c *Config) nameLimit(e Endpoint, err error) error {
	key, value := "distributor.receivers.max_message_bytes", c.MaxMessage
	if e.configuredLimit() > 0 && e.isGRPC() {
		key, value = settingOf(e.Protocol, "max_recv_msg_size_mib"), e.Options.MaxMessageMiB
	} else if e.configuredLimit() > 0 {
		key, value = settingOf(e.Protocol, "max_request_body_size"), e.HTTP.MaxBody
	}
	return fmt.Errorf("%w (%s is %d)", err, key, value)
}

// largest returns the size of the largest export at any endpoint.
func (c *Config) largest() int {
	size := c.MaxMessage
	for _, e := range c.Endpoints {
		size = max(size, c.limit(e))
	}
	return size
}

// Warnings names the options that do not take effect as they are written.
func (e Endpoint) Warnings() (out []string) {
	warn := func(applies bool, text string) {
		if applies {
			out = append(out, e.Protocol+" receiver: "+text)
		}
	}
	o := e.Options
	warn(e.configuredLimit() > MaxMessageLimit,
		"the configured size limit is higher than tempod supports: unlike in Tempo, exports above 63 MiB are refused")
	warn(!e.isGRPC() && (o.MaxMessageMiB != 0 || o.MaxStreams != 0 || o.Keepalive != Keepalive{}),
		"max_recv_msg_size_mib, max_concurrent_streams and keepalive apply to gRPC only")
	warn(!e.isUDP() && (o.Workers != 0 || o.SocketBuffer != 0), "workers and socket_buffer_size apply to UDP only")
	warn(e.Protocol != OTLPHTTP && e.HTTP.TracesPath != "", "traces_url_path applies to OTLP only")
	warn(e.Protocol != Zipkin && e.HTTP.ParseStringTags, "parse_string_tags applies to Zipkin only")
	return out
}
