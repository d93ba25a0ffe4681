package s3

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/minio/minio-go/v7/pkg/encrypt"
	"github.com/minio/minio-go/v7/pkg/tags"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/internal/support/secret"
	"github.com/ringctl/ringctl/internal/support/security"
)

// Config configures the bucket and its credentials. Keys are named as in Tempo's
// storage.trace.s3.
type Config struct {
	Bucket   string `yaml:"bucket"`
	Endpoint string `yaml:"endpoint"` // host or host:port, without a scheme
	Region   string `yaml:"region"`   // empty: ask the server
	Prefix   string `yaml:"prefix"`   // prepended to all object names

	// AccessKey and SecretKey are static credentials. If both are empty, credentials
	// come from the environment (AWS_*, MINIO_*), the shared files of AWS or the role
	// of the pod or machine.
	AccessKey    string `yaml:"access_key"`
	SecretKey    Secret `yaml:"secret_key"`
	SessionToken Secret `yaml:"session_token"`

	Insecure       bool `yaml:"insecure"`           // plain HTTP
	ForcePathStyle bool `yaml:"forcepathstyle"`     // host/bucket instead of bucket.host
	LookupType     int  `yaml:"bucket_lookup_type"` // 0: by the endpoint, 1: bucket.host, 2: host/bucket
	// DualStack selects Amazon's hosts for IPv4 and IPv6, which bypass private endpoints. An endpoint with "dualstack" in
	// its name does so too.
	DualStack   bool `yaml:"enable_dual_stack"`
	SignatureV2 bool `yaml:"signature_v2"`            // for stores without version 4
	NativeAuth  bool `yaml:"native_aws_auth_enabled"` // ignores MINIO_*, and never sends unsigned requests

	StorageClass string             `yaml:"storage_class"`      // of new objects; empty: that of the bucket
	Tags         *map[string]string `yaml:"tags,omitempty"`     // of new objects
	Metadata     *map[string]string `yaml:"metadata,omitempty"` // of new objects
	PartSize     int64              `yaml:"part_size"`          // bytes of the parts of an upload, 5 MiB to 5 GiB; 0: 16 MiB

	bucket.Hedging `yaml:",inline"`

	TLSCAPath             string `yaml:"tls_ca_path"`
	TLSCertPath           string `yaml:"tls_cert_path"`
	TLSKeyPath            string `yaml:"tls_key_path"`
	TLSServerName         string `yaml:"tls_server_name"`
	TLSInsecureSkipVerify bool   `yaml:"tls_insecure_skip_verify"`
	TLSMinVersion         string `yaml:"tls_min_version"`   // VersionTLS12 (default) or VersionTLS13
	TLSCipherSuites       string `yaml:"tls_cipher_suites"` // comma-separated names; empty: Go's default cipher suites

	// MaxRetries limits the attempts of one request; 0 means 10.
	MaxRetries int `yaml:"max_retries"`

	SSE SSEConfig `yaml:"sse,omitempty"`
}

// SSEConfig configures server-side encryption.
type SSEConfig struct {
	Type       string `yaml:"type"` // SSE-S3, SSE-KMS or SSE-C; empty: the default of the bucket
	KMSKeyID   string `yaml:"kms_key_id"`
	KMSContext string `yaml:"kms_encryption_context"` // a JSON object
	Key        Secret `yaml:"encryption_key"`         // 32 bytes, for SSE-C
}

// encryption returns the encryption of requests, nil without a type.
func (c *SSEConfig) encryption() (encrypt.ServerSide, error) {
	switch c.Type {
	case "":
		return nil, nil //nolint:nilnil // documented
	case "SSE-S3":
		return encrypt.NewSSE(), nil
	case "SSE-C":
		return encrypt.NewSSEC([]byte(c.Key))
	case "SSE-KMS":
		if c.KMSContext == "" {
			return encrypt.NewSSEKMS(c.KMSKeyID, nil)
		}
		var pairs map[string]string
		if err := json.Unmarshal([]byte(c.KMSContext), &pairs); err != nil {
			return nil, fmt.Errorf("kms_encryption_context: %w", err)
		}
		return encrypt.NewSSEKMS(c.KMSKeyID, pairs)
	}
	return nil, fmt.Errorf("unknown type %q, want SSE-S3, SSE-KMS or SSE-C", c.Type)
}

// Secret is a string that is printed as asterisks.
type Secret = secret.Secret

// Validate returns all mistakes in the configuration.
func (c *Config) Validate() error {
	var errs []error
	if c.Bucket == "" {
		errs = append(errs, errors.New("s3.bucket: required"))
	}
	if c.Endpoint == "" {
		errs = append(errs, errors.New("s3.endpoint: required, for example s3.eu-central-1.amazonaws.com"))
	}
	if strings.Contains(c.Endpoint, "/") {
		errs = append(errs, fmt.Errorf("s3.endpoint: expected host or host:port without scheme or path, got %q; "+
			"in place of http://, set s3.insecure: true", c.Endpoint))
	}
	if (c.AccessKey == "") != (c.SecretKey == "") {
		errs = append(errs, errors.New("s3.access_key and s3.secret_key: set both or neither"))
	}
	if c.SessionToken != "" && c.AccessKey == "" {
		errs = append(errs, errors.New("s3.session_token: requires s3.access_key"))
	}
	if (c.TLSCertPath == "") != (c.TLSKeyPath == "") {
		errs = append(errs, errors.New("s3.tls_cert_path and s3.tls_key_path: set both or neither"))
	}
	if c.MaxRetries < 0 {
		errs = append(errs, fmt.Errorf("s3.max_retries: must not be negative, got %d", c.MaxRetries))
	}
	if c.LookupType < 0 || c.LookupType > 2 {
		errs = append(errs, fmt.Errorf("s3.bucket_lookup_type: expected 0, 1 or 2, got %d", c.LookupType))
	}
	if c.Tags != nil {
		if _, err := tags.MapToObjectTags(*c.Tags); err != nil {
			errs = append(errs, fmt.Errorf("s3.tags: %w", err))
		}
	}
	return errors.Join(append(errs, c.Hedging.Validate())...)
}

// tlsConfig reads the certificates.
func (c *Config) tlsConfig() (security.Outgoing, error) {
	t, err := security.Follow(security.Config{CAPath: c.TLSCAPath, CertPath: c.TLSCertPath, KeyPath: c.TLSKeyPath,
		ServerName: c.TLSServerName, MinVersion: c.TLSMinVersion, CipherSuites: c.TLSCipherSuites,
		SkipVerify: c.TLSInsecureSkipVerify})
	if err != nil {
		return nil, fmt.Errorf("s3: %w", err)
	}
	return t, nil
}
