package remotewrite

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/prometheus/common/config"
	"golang.org/x/oauth2"
	"golang.org/x/oauth2/google"

	"github.com/ringctl/ringctl/engine/internal/support/googleauth"
	"github.com/ringctl/ringctl/internal/support/security"
	"github.com/ringctl/ringctl/internal/support/textfile"
)

// newClient returns the client of an endpoint, with its credentials.
func newClient(ctx context.Context, e *EndpointConfig) (*http.Client, error) {
	options := []config.HTTPClientOption{config.WithUserAgent("tempod")}
	if e.RoundRobinDNS {
		options = append(options, config.WithDialContextFunc(dialRandomAddress))
	}
	client, err := clientWithFiles(e.HTTP, options)
	if err != nil {
		return nil, err
	}
	client.Timeout = e.Timeout
	if e.HTTP.FollowRedirects {
		client.CheckRedirect = security.KeepTLS
	}
	var tokens oauth2.TokenSource
	switch {
	case e.SigV4 != nil:
		client.Transport, err = e.SigV4.transport(ctx, client.Transport)
	case e.AzureAD != nil:
		tokens, err = e.AzureAD.tokens(nil)
	case e.GoogleIAM != nil:
		tokens, err = e.GoogleIAM.tokens(ctx)
	}
	if tokens != nil {
		client.Transport = &oauth2.Transport{Source: tokens, Base: client.Transport}
	}
	return client, err
}

func (c *EndpointConfig) validateAuth() error {
	h := &c.HTTP
	ordinary := h.BasicAuth != nil || h.Authorization != nil || h.OAuth2 != nil || h.BearerToken != "" || h.BearerTokenFile != ""
	switch {
	case count(ordinary, c.SigV4 != nil, c.AzureAD != nil, c.GoogleIAM != nil) > 1:
		return errors.New("set at most one of basic_auth, authorization, oauth2, sigv4, azuread and google_iam")
	case c.SigV4 != nil:
		return c.SigV4.validate()
	case c.AzureAD != nil:
		return c.AzureAD.validate()
	}
	return nil
}

func count(conditions ...bool) int {
	return len(slices.DeleteFunc(conditions, func(holds bool) bool { return !holds }))
}

// dialRandomAddress tries the addresses of a host in random order.
func dialRandomAddress(ctx context.Context, network, address string) (conn net.Conn, err error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	ips, err := net.DefaultResolver.LookupHost(ctx, host)
	dialer := net.Dialer{Timeout: 10 * time.Second}
	for _, i := range rand.Perm(len(ips)) {
		if conn, err = dialer.DialContext(ctx, network, net.JoinHostPort(ips[i], port)); err == nil {
			break
		}
	}
	return conn, err
}

// GoogleIAMConfig selects credentials of Google Cloud.
type GoogleIAMConfig struct {
	CredentialsFile string `yaml:"credentials_file,omitempty"` // key of a service account; empty: the application default credentials
}

func (c *GoogleIAMConfig) tokens(ctx context.Context) (oauth2.TokenSource, error) {
	const scope = "https://www.googleapis.com/auth/monitoring.write"
	ctx = context.WithValue(ctx, oauth2.HTTPClient, &http.Client{Timeout: time.Minute, CheckRedirect: security.KeepTLS})
	if c.CredentialsFile == "" {
		return googleauth.DefaultTokens(ctx, scope)
	}
	key, err := textfile.Read(c.CredentialsFile)
	if err != nil {
		return nil, fmt.Errorf("google_iam.credentials_file: %w", err)
	}
	account, err := google.JWTConfigFromJSON(key, scope)
	if err != nil {
		return nil, fmt.Errorf("google_iam.credentials_file: %w; for other credentials set GOOGLE_APPLICATION_CREDENTIALS", err)
	}
	return account.TokenSource(ctx), nil
}
