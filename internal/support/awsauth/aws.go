// Package awsauth gets credentials from the library of AWS, for buckets, Kafka and remote write.
// Nothing is contacted before the first credential is needed.
package awsauth

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/credentials/ec2rolecreds"
	"github.com/aws/aws-sdk-go-v2/credentials/stscreds"
	"github.com/aws/aws-sdk-go-v2/service/sts"

	"github.com/ringctl/ringctl/internal/support/renewing"
)

// Options selects credentials. The zero value is the SDK's default chain: the environment, the shared files, a web
// identity, and the role of the container or machine.
type Options struct {
	Region, Profile      string
	DefaultRegion        string // applies if neither Region nor the environment names one
	AccessKey, SecretKey string
	RoleARN, ExternalID  string // a role that is assumed with the other credentials
	FIPS                 bool   // use the FIPS endpoint of STS
	// IsOptional gives empty credentials instead of an error if nothing names a source, and the machine has no role.
	IsOptional bool
}

// Load returns the region, and credentials that renew themselves.
func (a Options) Load(ctx context.Context) (aws.Config, error) {
	options := []func(*config.LoadOptions) error{config.WithRegion(a.Region), config.WithSharedConfigProfile(a.Profile)}
	if a.DefaultRegion != "" {
		options = append(options, config.WithDefaultRegion(a.DefaultRegion))
	}
	if a.AccessKey != "" {
		options = append(options, config.WithCredentialsProvider(credentials.NewStaticCredentialsProvider(a.AccessKey, a.SecretKey, "")))
	}
	if a.FIPS {
		options = append(options, config.WithUseFIPSEndpoint(aws.FIPSEndpointStateEnabled))
	}
	cfg, err := config.LoadDefaultConfig(ctx, options...)
	if err != nil {
		return cfg, fmt.Errorf("AWS credentials: %w", err)
	}
	if a.AccessKey == "" {
		isLastResort := aws.IsCredentialsProvider(cfg.Credentials, (*ec2rolecreds.Provider)(nil))
		source := rereading(cfg.Credentials, options)
		if a.IsOptional && isLastResort {
			source = orNone(source)
		}
		cfg.Credentials = renewed(source)
	}
	if a.RoleARN != "" {
		role := stscreds.NewAssumeRoleProvider(sts.NewFromConfig(cfg), a.RoleARN, func(o *stscreds.AssumeRoleOptions) {
			if a.ExternalID != "" {
				o.ExternalID = &a.ExternalID
			}
		})
		cfg.Credentials = renewed(role)
	}
	return cfg, nil
}

// renewed replaces the cache of the SDK, which does not report why it keeps old credentials.
func renewed(p aws.CredentialsProvider) aws.CredentialsProviderFunc {
	return renewing.New("AWS", func(ctx context.Context) (aws.Credentials, time.Time, error) {
		v, err := p.Retrieve(ctx)
		if status := statusOf(err); status != 0 {
			err = renewing.WithStatus(fmt.Errorf("the service responds with status %d: %w", status, err), status)
		}
		if !v.CanExpire {
			return v, time.Time{}, err
		}
		return v, v.Expires, err
	}).Get
}

// statusOf returns the HTTP status with which a credential service has caused an error, or 0.
func statusOf(err error) int {
	var response interface{ HTTPStatusCode() int }
	if errors.As(err, &response) {
		return response.HTTPStatusCode()
	}
	return 0
}

// noneFor is the time after which a process without credentials looks for some again.
const noneFor = time.Minute

// orNone takes a failure of the machine's role for the absence of credentials, with two exceptions: the service
// reports a fault of its own, or there have been credentials before. A fault must not change the process's identity.
func orNone(role aws.CredentialsProvider) aws.CredentialsProviderFunc {
	var hasFound, isLogged bool
	return func(ctx context.Context) (aws.Credentials, error) { // its cache makes one call at a time
		v, err := role.Retrieve(ctx)
		hasFound = hasFound || err == nil
		status := statusOf(err)
		if hasFound || status >= http.StatusInternalServerError || status == http.StatusTooManyRequests {
			return v, err
		}
		if !isLogged {
			isLogged = true
			slog.Warn("found no credentials for AWS, so requests are not signed", "err", err)
		}
		return aws.Credentials{CanExpire: true, Expires: time.Now().Add(noneFor)}, nil
	}
}

// rereading follows a key that is rotated in the shared files, which the SDK reads only once. Credentials with an end
// renew themselves, unless the key behind them has changed, so the files are also read after a failure.
func rereading(current aws.CredentialsProvider, options []func(*config.LoadOptions) error) aws.CredentialsProviderFunc {
	return func(ctx context.Context) (aws.Credentials, error) { // its cache makes one call at a time
		if cache, ok := current.(*aws.CredentialsCache); ok {
			cache.Invalidate() // it would hide a failure of the service
		}
		v, err := current.Retrieve(ctx)
		if err != nil || !v.CanExpire {
			// A file that is being rewritten may be empty, and must not lead to the role of the machine.
			if cfg, failed := config.LoadDefaultConfig(ctx, options...); failed == nil && hasSharedKey(cfg) {
				current = cfg.Credentials
				v, err = current.Retrieve(ctx)
			}
		}
		return v, err
	}
}

func hasSharedKey(cfg aws.Config) bool {
	return slices.ContainsFunc(cfg.ConfigSources, func(source any) bool {
		shared, ok := source.(config.SharedConfig)
		return ok && (shared.Credentials.HasKeys() || shared.Source != nil)
	})
}
