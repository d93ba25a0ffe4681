package awsauth

import (
	"context"
	"sync"

	"github.com/aws/aws-msk-iam-sasl-signer-go/signer"
	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/credentials"
	mskiam "github.com/twmb/franz-go/pkg/sasl/aws"
)

// MSK provides logins to Amazon MSK.
type MSK struct {
	load func() (aws.Config, error) // reads the environment once
}

// NewMSK returns the logins for a region; if it is empty, for that of the environment.
func NewMSK(region string) *MSK {
	return &MSK{sync.OnceValues(func() (aws.Config, error) { return Options{Region: region}.Load(context.Background()) })}
}

// Keys returns the credentials of the default chain.
func (m *MSK) Keys(ctx context.Context) (mskiam.Auth, error) {
	cfg, err := m.load()
	if err != nil {
		return mskiam.Auth{}, err
	}
	found, err := cfg.Credentials.Retrieve(ctx)
	return mskiam.Auth{AccessKey: found.AccessKeyID, SecretKey: found.SecretAccessKey, SessionToken: found.SessionToken}, err
}

// Token signs a token for OAUTHBEARER.
func (m *MSK) Token(ctx context.Context, keys mskiam.Auth) (string, error) {
	cfg, err := m.load()
	if err != nil {
		return "", err
	}
	provider := credentials.NewStaticCredentialsProvider(keys.AccessKey, keys.SecretKey, keys.SessionToken)
	token, _, err := signer.GenerateAuthTokenFromCredentialsProvider(ctx, cfg.Region, provider)
	return token, err
}
