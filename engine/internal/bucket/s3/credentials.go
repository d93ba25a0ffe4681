package s3

import (
	"context"
	"fmt"

	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/ringctl/ringctl/internal/support/awsauth"
)

func (c *Config) credentials(ctx context.Context) (*credentials.Credentials, error) {
	p, err := c.provider(ctx)
	if err != nil {
		return nil, err
	}
	if c.SignatureV2 {
		p = signatureV2{p}
	}
	return credentials.New(p), nil
}

// provider takes the keys from the configuration or from MinIO's variables, and otherwise lets the AWS SDK find them.
func (c *Config) provider(ctx context.Context) (credentials.Provider, error) {
	if c.AccessKey != "" {
		return &credentials.Static{Value: signedWith(c.AccessKey, string(c.SecretKey), string(c.SessionToken))}, nil
	}
	if !c.NativeAuth && !hasKey(&credentials.EnvAWS{}) && hasKey(&credentials.EnvMinio{}) {
		return &credentials.EnvMinio{}, nil
	}
	sdk, err := awsauth.Options{Region: c.Region, DefaultRegion: "us-east-1", IsOptional: !c.NativeAuth}.Load(ctx)
	if err != nil {
		return nil, fmt.Errorf("s3: %w", err)
	}
	return cached(func(ctx context.Context) (credentials.Value, error) {
		v, err := sdk.Credentials.Retrieve(ctx)
		return signedWith(v.AccessKeyID, v.SecretAccessKey, v.SessionToken), err
	}), nil
}

func hasKey(variables credentials.Provider) bool {
	v, err := variables.RetrieveWithCredContext(nil)
	return err == nil && v.AccessKeyID != ""
}

// signedWith returns credentials with which requests are signed, unless the access key is empty.
func signedWith(accessKey, secretKey, sessionToken string) credentials.Value {
	if accessKey == "" {
		return credentials.Value{SignerType: credentials.SignatureAnonymous}
	}
	return credentials.Value{
		AccessKeyID: accessKey, SecretAccessKey: secretKey, SessionToken: sessionToken,
		SignerType: credentials.SignatureV4,
	}
}

// cached passes on credentials that have a cache of their own.
type cached func(context.Context) (credentials.Value, error)

// IsExpired implements credentials.Provider.
func (cached) IsExpired() bool { return true }

// Retrieve implements credentials.Provider.
func (get cached) Retrieve() (credentials.Value, error) { return get.RetrieveWithCredContext(nil) }

// RetrieveWithCredContext implements credentials.Provider.
func (get cached) RetrieveWithCredContext(cc *credentials.CredContext) (credentials.Value, error) {
	if cc == nil || cc.Context == nil {
		return get(context.Background())
	}
	return get(cc.Context)
}

// signatureV2 makes requests use version 2 of the signature.
type signatureV2 struct{ credentials.Provider }

// RetrieveWithCredContext implements credentials.Provider.
func (p signatureV2) RetrieveWithCredContext(cc *credentials.CredContext) (credentials.Value, error) {
	v, err := p.Provider.RetrieveWithCredContext(cc)
	if !v.SignerType.IsAnonymous() {
		v.SignerType = credentials.SignatureV2
	}
	return v, err
}
