package remotewrite

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
	"github.com/prometheus/common/config"

	"github.com/ringctl/ringctl/internal/support/awsauth"
)

// SigV4Config selects credentials of AWS. The AWS SDK finds what is not set.
type SigV4Config struct {
	Region     string        `yaml:"region,omitempty"`                // of the workspace; empty: from the environment
	AccessKey  string        `yaml:"access_key,omitempty"`            // empty: the AWS SDK finds credentials
	SecretKey  config.Secret `yaml:"secret_key,omitempty"`            // belongs to the access key
	Profile    string        `yaml:"profile,omitempty"`               // in the shared configuration files
	RoleARN    string        `yaml:"role_arn,omitempty"`              // a role to assume
	ExternalID string        `yaml:"external_id,omitempty"`           // for assuming the role
	FIPS       bool          `yaml:"use_fips_sts_endpoint,omitempty"` // assume the role at a FIPS endpoint
	Service    string        `yaml:"service_name,omitempty"`          // in the signature; empty: aps
}

func (c *SigV4Config) validate() error {
	if (c.AccessKey == "") != (c.SecretKey == "") {
		return errors.New("sigv4.access_key and sigv4.secret_key: set both or neither")
	}
	if c.ExternalID != "" && c.RoleARN == "" {
		return errors.New("sigv4.external_id needs sigv4.role_arn")
	}
	return nil
}

func (c *SigV4Config) transport(ctx context.Context, next http.RoundTripper) (http.RoundTripper, error) {
	sdk, err := awsauth.Options{Region: c.Region, Profile: c.Profile, AccessKey: c.AccessKey, SecretKey: string(c.SecretKey),
		RoleARN: c.RoleARN, ExternalID: c.ExternalID, FIPS: c.FIPS}.Load(ctx)
	if err != nil {
		return nil, err
	}
	if sdk.Region == "" {
		return nil, errors.New("sigv4 has no region; set sigv4.region or AWS_REGION")
	}
	return &sigV4{next, v4.NewSigner(), sdk, cmp.Or(c.Service, "aps")}, nil
}

// sigV4 signs requests.
type sigV4 struct {
	next    http.RoundTripper
	signer  *v4.Signer
	sdk     aws.Config
	service string
}

// RoundTrip implements [http.RoundTripper].
func (s *sigV4) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	if err := s.sign(r); err != nil {
		return nil, fmt.Errorf("sigv4: %w", err)
	}
	return s.next.RoundTrip(r)
}

func (s *sigV4) sign(r *http.Request) (err error) {
	var body []byte
	if r.Body != nil {
		body, err = io.ReadAll(r.Body)
		if err := errors.Join(err, r.Body.Close()); err != nil {
			return err
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
	}
	credentials, err := s.sdk.Credentials.Retrieve(r.Context())
	if err != nil {
		return err
	}
	sum := sha256.Sum256(body)
	return s.signer.SignHTTP(r.Context(), credentials, r, hex.EncodeToString(sum[:]), s.service, s.sdk.Region, time.Now())
}
