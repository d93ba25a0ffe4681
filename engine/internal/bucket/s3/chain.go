package s3

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sts"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/ringctl/ringctl/internal/support/renewing"
	"github.com/ringctl/ringctl/internal/support/security"
)

// chain finds credentials in the environment, the shared files and the role of the pod or machine. Unlike the chain of
// the library, it does not take a failing service for the absence of credentials.
type chain struct {
	transport http.RoundTripper
	role      *credentials.IAM
	// found has given credentials before. It stays the only source, so that a fault cannot change tempod's identity.
	found    credentials.Provider
	isLogged bool
}

// roleVariables name a service that issues credentials. Without them, the library asks the machine's metadata service.
var roleVariables = []string{
	"AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "AWS_CONTAINER_CREDENTIALS_FULL_URI",
}

// tokenService returns the URL at which a web identity is exchanged for credentials, or "" for the library's choice.
// The library knows only the domains of the global and the Chinese regions.
func tokenService(ctx context.Context) string {
	region := os.Getenv("AWS_REGION")
	if region == "" || os.Getenv("AWS_WEB_IDENTITY_TOKEN_FILE") == "" {
		return ""
	}
	endpoint, err := sts.NewDefaultEndpointResolverV2().ResolveEndpoint(ctx, sts.EndpointParameters{Region: &region})
	if err != nil {
		return ""
	}
	return endpoint.URI.String()
}

// anonymousFor is the time after which a process without credentials looks for some again.
const anonymousFor = time.Minute

// fetch is a [renewing.Fetch].
func (c *chain) fetch(ctx context.Context) (credentials.Value, time.Time, error) {
	if c.found != nil {
		v, _, err := c.ask(ctx, c.found)
		return v, v.Expiration, err
	}
	hasRole := slices.ContainsFunc(roleVariables, func(name string) bool { return os.Getenv(name) != "" })
	sources := []credentials.Provider{&credentials.EnvAWS{}, &credentials.EnvMinio{}, &credentials.FileAWSCredentials{}}
	if hasRole || !strings.EqualFold(os.Getenv("AWS_EC2_METADATA_DISABLED"), "true") {
		sources = append(sources, c.role)
	}
	var last error
	for _, source := range sources {
		v, isDown, err := c.ask(ctx, source)
		if err == nil {
			c.found = source
			return v, v.Expiration, nil
		}
		if isDown || (hasRole && source == c.role) {
			return v, time.Time{}, err
		}
		last = err
	}
	if !c.isLogged {
		c.isLogged = true
		slog.Warn("found no credentials for S3, so requests are not signed", "err", last)
	}
	return credentials.Value{SignerType: credentials.SignatureAnonymous}, time.Now().Add(anonymousFor), nil
}

// ask returns the credentials of one source. isDown reports that its service has responded with a fault of its own.
func (c *chain) ask(ctx context.Context, source credentials.Provider) (_ credentials.Value, isDown bool, _ error) {
	last := &lastResponse{next: c.transport}
	client := &http.Client{Transport: last, CheckRedirect: security.KeepTLS}
	v, err := source.RetrieveWithCredContext(&credentials.CredContext{Client: client, Context: ctx})
	switch {
	case err == nil && v.AccessKeyID == "":
		return v, false, errors.New("no access key is set")
	case err != nil && last.status != 0:
		err = renewing.WithStatus(fmt.Errorf("%s responds with status %d: %w", last.host, last.status, err), last.status)
		return v, last.status >= http.StatusInternalServerError || last.status == http.StatusTooManyRequests, err
	}
	return v, false, err
}

// lastResponse records the last response of a credential service, because the library's errors leave it out.
type lastResponse struct {
	next   http.RoundTripper
	host   string
	status int
}

// RoundTrip implements http.RoundTripper.
func (l *lastResponse) RoundTrip(r *http.Request) (*http.Response, error) {
	l.host, l.status = r.URL.Host, 0
	response, err := l.next.RoundTrip(r)
	if err == nil {
		l.status = response.StatusCode
	}
	return response, err
}
