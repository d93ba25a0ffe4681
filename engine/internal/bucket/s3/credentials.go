package s3

import (
	"context"
	"fmt"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/ringctl/ringctl/internal/support/awsauth"
)

func (c *Config) credentials(ctx context.Context) (*credentials.Credentials, error) {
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
		p = sdkProvider{sdk.Credentials}
	default:
		p = &credentials.Chain{Providers: []credentials.Provider{
			&credentials.EnvAWS{}, &credentials.EnvMinio{}, &credentials.FileAWSCredentials{}, &credentials.IAM{},
		}}
	}
	if c.SignatureV2 {
		p = signatureV2{p}
	}
	return credentials.New(p), nil
}

// sdkProvider passes on the credentials of the AWS SDK.
type sdkProvider struct{ sdk aws.CredentialsProvider }

// IsExpired implements credentials.Provider. The SDK has the cache.
func (sdkProvider) IsExpired() bool { return true }

// Retrieve implements credentials.Provider.
func (p sdkProvider) Retrieve() (credentials.Value, error) { return p.RetrieveWithCredContext(nil) }

// RetrieveWithCredContext implements credentials.Provider.
func (p sdkProvider) RetrieveWithCredContext(*credentials.CredContext) (credentials.Value, error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	v, err := p.sdk.Retrieve(ctx)
	return credentials.Value{AccessKeyID: v.AccessKeyID, SecretAccessKey: v.SecretAccessKey, SessionToken: v.SessionToken,
		SignerType: credentials.SignatureV4}, err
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
