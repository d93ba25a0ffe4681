package config

import (
	"cmp"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/engine/internal/write/receiver"
	"github.com/ringctl/ringctl/internal/support/security"
	"github.com/ringctl/ringctl/internal/support/yamltree"
)

// ReceiversConfig configures the endpoints for senders. Of Jaeger, Zipkin and Kafka, only what a configuration names is
// enabled; a key without a value enables it with its defaults.
type ReceiversConfig struct {
	OTLP struct {
		Protocols struct {
			GRPC EndpointConfig     `yaml:"grpc"`
			HTTP HTTPEndpointConfig `yaml:"http"`
		} `yaml:"protocols"`
	} `yaml:"otlp"`
	Jaeger struct {
		Protocols struct {
			GRPC          *EndpointConfig     `yaml:"grpc,omitempty"`
			ThriftHTTP    *HTTPEndpointConfig `yaml:"thrift_http,omitempty"`
			ThriftCompact *EndpointConfig     `yaml:"thrift_compact,omitempty"`
			ThriftBinary  *EndpointConfig     `yaml:"thrift_binary,omitempty"`
		} `yaml:"protocols,omitempty"`
	} `yaml:"jaeger,omitempty"`
	Zipkin          *HTTPEndpointConfig   `yaml:"zipkin,omitempty"`
	Kafka           *receiver.KafkaConfig `yaml:"kafka,omitempty"`
	MaxMessageBytes int                   `yaml:"max_message_bytes"`
}

// EndpointConfig configures a listener: host:port. An empty endpoint disables it; the host "auto" is that of
// --listen.address, or else loopback for a process that is alone, and every interface in a cluster.
type EndpointConfig struct {
	Endpoint string                   `yaml:"endpoint"`
	TLS      *security.ListenerConfig `yaml:"tls,omitempty"` // replaces the certificates of the tls block
	Options  receiver.Options         `yaml:",inline"`
}

// Listener is a listener for senders.
type Listener struct {
	receiver.Endpoint
	Certificates *security.ListenerConfig
}

// HTTPEndpointConfig configures a listener that web pages may use too.
type HTTPEndpointConfig struct {
	EndpointConfig `yaml:",inline"`
	CORS           receiver.CORS        `yaml:"cors,omitempty"`
	HTTP           receiver.HTTPOptions `yaml:",inline"`
}

// Listeners returns where each protocol of the receivers is served.
func Listeners(c *Config) (out []Listener) {
	add := func(protocol string, e *EndpointConfig, fallback string) {
		if e != nil {
			out = append(out, Listener{receiver.Endpoint{Protocol: protocol, Address: c.listenAddress(cmp.Or(e.Endpoint, fallback)), Options: e.Options}, e.TLS})
		}
	}
	addHTTP := func(protocol string, e *HTTPEndpointConfig, fallback string) {
		if e != nil {
			add(protocol, &e.EndpointConfig, fallback)
			out[len(out)-1].CORS, out[len(out)-1].HTTP = e.CORS, e.HTTP
			out[len(out)-1].AllowedHosts = c.Server.Hosts()
		}
	}
	r := &c.Distributor.Receivers
	add(receiver.OTLPGRPC, &r.OTLP.Protocols.GRPC, "")
	addHTTP(receiver.OTLPHTTP, &r.OTLP.Protocols.HTTP, "")
	jaeger := r.Jaeger.Protocols
	add(receiver.JaegerGRPC, jaeger.GRPC, autoHost+":14250")
	addHTTP(receiver.JaegerHTTP, jaeger.ThriftHTTP, autoHost+":14268")
	add(receiver.JaegerCompact, jaeger.ThriftCompact, autoHost+":6831")
	add(receiver.JaegerBinary, jaeger.ThriftBinary, autoHost+":6832")
	addHTTP(receiver.Zipkin, r.Zipkin, autoHost+":9411")
	return out
}

// enableEmptyReceivers lets a receiver without settings be enabled, which YAML decodes like one that is missing.
func enableEmptyReceivers(root *yaml.Node) {
	receivers := yamltree.Get(root, "distributor", "receivers")
	for _, n := range []*yaml.Node{
		yamltree.Get(receivers, "jaeger", "protocols", "grpc"), yamltree.Get(receivers, "jaeger", "protocols", "thrift_http"),
		yamltree.Get(receivers, "jaeger", "protocols", "thrift_compact"), yamltree.Get(receivers, "jaeger", "protocols", "thrift_binary"),
		yamltree.Get(receivers, "zipkin"), yamltree.Get(receivers, "kafka"),
	} {
		if n != nil && n.Tag == "!!null" {
			n.Kind, n.Tag, n.Value = yaml.MappingNode, "!!map", ""
		}
	}
}
