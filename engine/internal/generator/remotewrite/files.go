package remotewrite

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"strings"

	"github.com/prometheus/common/config"

	"github.com/ringctl/ringctl/internal/support/textfile"
)

// clientWithFiles returns the HTTP client of Prometheus, with its files read by [textfile].
//
// The library has no hook for reading files, but each key with a file has a twin that refers to a secret manager. So
// the paths move to these twins, and the manager reads the files. The library asks the manager whenever it would have
// read the file, so passwords and certificates can still change without a restart.
func clientWithFiles(c config.HTTPClientConfig, options []config.HTTPClientOption) (*http.Client, error) {
	c.BasicAuth, c.Authorization, c.OAuth2 = copyOf(c.BasicAuth), copyOf(c.Authorization), copyOf(c.OAuth2)
	if err := c.Validate(); err != nil { // it turns bearer_token_file into authorization.credentials_file
		return nil, err
	}
	for file, ref := range fileKeys(&c) {
		if *ref != "" {
			return nil, errors.New("keys that end in _ref need the secret manager of Prometheus; use a file")
		}
		*file, *ref = "", *file
	}
	headerFiles := map[string][]string{}
	if c.HTTPHeaders != nil {
		c.HTTPHeaders = &config.Headers{Headers: maps.Clone(c.HTTPHeaders.Headers)}
		for name, header := range c.HTTPHeaders.Headers {
			headerFiles[name], header.Files = header.Files, nil
			c.HTTPHeaders.Headers[name] = header
		}
	}
	client, err := config.NewClientFromConfig(c, "remote_write", append(options, config.WithSecretManager(files{}))...)
	if err != nil {
		return nil, err
	}
	client.Transport = headersFromFiles{headerFiles, client.Transport}
	return client, nil
}

func copyOf[T any](p *T) *T {
	if p == nil {
		return nil
	}
	return new(*p)
}

// fileKeys maps the keys that name a file to their twins that refer to a secret manager.
func fileKeys(c *config.HTTPClientConfig) map[*string]*string {
	keys := map[*string]*string{}
	addTLS := func(t *config.TLSConfig) {
		keys[&t.CAFile], keys[&t.CertFile], keys[&t.KeyFile] = &t.CARef, &t.CertRef, &t.KeyRef
	}
	addTLS(&c.TLSConfig)
	if a := c.BasicAuth; a != nil {
		keys[&a.UsernameFile], keys[&a.PasswordFile] = &a.UsernameRef, &a.PasswordRef
	}
	if a := c.Authorization; a != nil {
		keys[&a.CredentialsFile] = &a.CredentialsRef
	}
	if a := c.OAuth2; a != nil {
		keys[&a.ClientSecretFile], keys[&a.ClientCertificateKeyFile] = &a.ClientSecretRef, &a.ClientCertificateKeyRef
		addTLS(&a.TLSConfig)
	}
	return keys
}

// files is a secret manager in which the name of a secret is the path of its file.
type files struct{}

// Fetch implements [config.SecretManager].
func (files) Fetch(_ context.Context, path string) (string, error) { return readValue(path) }

func readValue(path string) (string, error) {
	text, err := textfile.Read(path)
	return strings.TrimSpace(string(text)), err
}

// headersFromFiles adds the values of http_headers that are in files, for which the library has no secret manager.
type headersFromFiles struct {
	paths map[string][]string // by header
	next  http.RoundTripper
}

// RoundTrip implements [http.RoundTripper].
func (h headersFromFiles) RoundTrip(req *http.Request) (*http.Response, error) {
	req = req.Clone(req.Context())
	for name, paths := range h.paths {
		for _, path := range paths {
			value, err := readValue(path)
			if err != nil {
				return nil, fmt.Errorf("http_headers.%s: %w", name, err)
			}
			req.Header.Add(name, value)
		}
	}
	return h.next.RoundTrip(req)
}
