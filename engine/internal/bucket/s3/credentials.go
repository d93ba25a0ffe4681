package s3

import (
	"context"
	"fmt"
	"net/http"

	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/ringctl/ringctl/internal/support/awsauth"
	"github.com/ringctl/ringctl/internal/support/renewing"
)

func (c *Config) credentials(ctx context.Context, transport http.RoundTripper) (*credentials.Credentials, error) {
	var p credentials.Provider
	switch {
	case c.AccessKey != "":
		p = &credentials.Static{Value: credentials.Value{AccessKeyID: c.AccessKey, SecretAccessKey: string(c.SecretKey),
			SessionToken: string(c.SessionToken), SignerType: credentials.SignatureV4}}
	case c.NativeAuth:
		sdk, err := awsauth.Options{Region: c.Region}.Load(ctx)
		if err != nil {
			return nil, fmt.Errorf("s3: %w", err)
		}
		p = cached(func(ctx context.Context) (credentials.Value, error) {
			v, err := sdk.Credentials.Retrieve(ctx)
			return credentials.Value{AccessKeyID: v.AccessKeyID, SecretAccessKey: v.SecretAccessKey,
				SessionToken: v.SessionToken, SignerType: credentials.SignatureV4}, err
		})
	default:
		sources := &chain{transport: transport, role: &credentials.IAM{Endpoint: tokenService(ctx)}}
		p = cached(renewing.New("S3", sources.fetch).Get)
	}
	if c.SignatureV2 {
		p = signatureV2{p}
	}
	return credentials.New(p), nil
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
