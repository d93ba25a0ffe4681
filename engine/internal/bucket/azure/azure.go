// Package azure implements a bucket on a container of Azure Blob Storage, with its
// REST API.
package azure

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/xml"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"path"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/rest"
	"github.com/ringctl/ringctl/internal/support/secret"
)

// Config configures the container and its credentials. Keys are named as in Tempo's
// storage.trace.azure.
type Config struct {
	Container string `yaml:"container_name"`
	Prefix    string `yaml:"prefix"`               // prepended to all object names
	Account   string `yaml:"storage_account_name"` // default: AZURE_STORAGE_ACCOUNT
	// Key is the key of the account; default: AZURE_STORAGE_KEY. Without it, Azure's library finds a service principal in
	// the environment, a workload identity or a managed identity.
	Key             secret.Secret `yaml:"storage_account_key"`
	FederatedToken  bool          `yaml:"use_federated_token"`
	ManagedIdentity bool          `yaml:"use_managed_identity"`
	UserAssignedID  string        `yaml:"user_assigned_id"` // client ID of a managed identity
	// Endpoint is the domain of the account, blob.core.windows.net by default. If it does not begin with "blob.", it is the
	// host:port of an emulator, which is called without TLS.
	Endpoint string `yaml:"endpoint_suffix"`

	bucket.Hedging `yaml:",inline"`
}

func (c *Config) account() string { return cmp.Or(c.Account, os.Getenv("AZURE_STORAGE_ACCOUNT")) }

// Validate returns all mistakes in the configuration.
func (c *Config) Validate() error {
	var errs []error
	if c.Container == "" {
		errs = append(errs, errors.New("azure.container_name: required"))
	}
	if c.account() == "" {
		errs = append(errs, errors.New("azure.storage_account_name: required"))
	}
	_, _, noPort := net.SplitHostPort(c.Endpoint)
	if strings.Contains(c.Endpoint, "/") || (c.isEmulator() && noPort != nil) {
		errs = append(errs, fmt.Errorf(`azure.endpoint_suffix: expected a domain that begins with "blob.", such as `+
			"blob.core.windows.net, or the host:port of an emulator, got %q", c.Endpoint))
	}
	if _, err := base64.StdEncoding.DecodeString(string(c.Key)); err != nil {
		errs = append(errs, errors.New("azure.storage_account_key: not in base64"))
	}
	return errors.Join(append(errs, c.Hedging.Validate())...)
}

// isEmulator reports whether the endpoint is called without TLS.
func (c *Config) isEmulator() bool {
	return c.Endpoint != "" && !strings.HasPrefix(c.Endpoint, "blob.")
}

// url returns the address of the container.
func (c *Config) url() string {
	endpoint := cmp.Or(c.Endpoint, "blob.core.windows.net")
	if !c.isEmulator() {
		return fmt.Sprintf("https://%s.%s/%s", c.account(), endpoint, c.Container)
	}
	return fmt.Sprintf("http://%s/%s/%s", endpoint, c.account(), c.Container)
}

// Open connects to the container and checks that it exists.
func Open(ctx context.Context, c Config) (*rest.Bucket, error) {
	a, err := newAPI(&c)
	if err != nil {
		return nil, err
	}
	return rest.Open(ctx, a, a.client, "container "+a.url, c.Prefix)
}

func newAPI(c *Config) (*api, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	sign, err := c.credentials()
	if err != nil {
		return nil, fmt.Errorf("azure: %w", err)
	}
	return &api{url: c.url(), client: rest.NewClient(func(r *http.Request) error {
		r.Header.Set("X-Ms-Version", apiVersion)
		r.Header.Set("X-Ms-Date", time.Now().UTC().Format(http.TimeFormat))
		return sign(r)
	}, nil)}, nil
}

const apiVersion = "2021-08-06"

// api is the REST API, https://learn.microsoft.com/rest/api/storageservices/blob-service-rest-api.
type api struct {
	client   *rest.Client
	url      string // of the container
	pageSize string // of lists; empty: 5,000
	// hasDirectories is set once a listing has shown that the account has a hierarchical namespace.
	hasDirectories atomic.Bool
}

// ContentURL implements rest.API.
func (a *api) ContentURL(key string) string {
	return a.url + "/" + strings.ReplaceAll(url.PathEscape(key), "%2F", "/")
}

// Stat implements rest.API.
func (a *api) Stat(ctx context.Context, key string) (bucket.Object, error) {
	resp, _, err := a.client.Call(ctx, rest.Request{Method: http.MethodHead, URL: a.ContentURL(key)})
	if err != nil {
		return bucket.Object{}, err
	}
	size, sizeErr := strconv.ParseInt(resp.Header.Get("Content-Length"), 10, 64)
	modified, timeErr := http.ParseTime(resp.Header.Get("Last-Modified"))
	return bucket.Object{Size: size, Modified: modified}, errors.Join(sizeErr, timeErr)
}

// httpTime is a time in HTTP's format.
type httpTime time.Time

// UnmarshalText implements encoding.TextUnmarshaler.
func (t *httpTime) UnmarshalText(text []byte) error {
	parsed, err := http.ParseTime(string(text))
	*t = httpTime(parsed)
	return err
}

// List implements rest.API.
func (a *api) List(ctx context.Context, prefix, page string) ([]bucket.Object, string, error) {
	query := url.Values{"restype": {"container"}, "comp": {"list"}, "prefix": {prefix}}
	if page != "" {
		query.Set("marker", page)
	}
	if a.pageSize != "" {
		query.Set("maxresults", a.pageSize)
	}
	_, body, err := a.client.Call(ctx, rest.Request{Method: http.MethodGet, URL: a.url + "?" + query.Encode()})
	if err != nil {
		return nil, "", err
	}
	var list struct {
		Blobs []struct {
			Name     string
			Type     string   `xml:"Properties>ResourceType"`
			Size     int64    `xml:"Properties>Content-Length"`
			Modified httpTime `xml:"Properties>Last-Modified"`
		} `xml:"Blobs>Blob"`
		NextMarker string
	}
	if err := xml.Unmarshal(body, &list); err != nil {
		return nil, "", err
	}
	objects := make([]bucket.Object, 0, len(list.Blobs))
	for _, b := range list.Blobs {
		if b.Type == "directory" {
			a.hasDirectories.Store(true)
			continue
		}
		objects = append(objects, bucket.Object{Name: b.Name, Size: b.Size, Modified: time.Time(b.Modified)})
	}
	return objects, list.NextMarker, nil
}

// Delete implements rest.API.
func (a *api) Delete(ctx context.Context, key string) error {
	_, _, err := a.client.Call(ctx, rest.Request{Method: http.MethodDelete, URL: a.ContentURL(key),
		Header: map[string]string{"X-Ms-Delete-Snapshots": "include"}})
	if err == nil && a.hasDirectories.Load() {
		a.removeIfEmpty(ctx, path.Dir(key))
	}
	return err
}

// removeIfEmpty removes the directory of a block after its last object. A hierarchical namespace would keep it for
// ever, and show it in every listing. Azure refuses to remove a directory that has got an object meanwhile.
func (a *api) removeIfEmpty(ctx context.Context, directory string) {
	if uuid.Validate(path.Base(directory)) != nil {
		return
	}
	objects, nextPage, err := a.List(ctx, directory+"/", "")
	if err == nil && len(objects) == 0 && nextPage == "" {
		// The object is gone, so a directory that stays is no failure of its deletion.
		_, _, _ = a.client.Call(ctx, rest.Request{Method: http.MethodDelete, URL: a.ContentURL(directory)})
	}
}

// Put implements rest.API.
func (a *api) Put(ctx context.Context, key string, data []byte) error {
	return a.put(ctx, a.ContentURL(key), data, map[string]string{"X-Ms-Blob-Type": "BlockBlob", "Content-Type": "application/octet-stream"})
}

func (a *api) put(ctx context.Context, url string, data []byte, header map[string]string) error {
	_, _, err := a.client.Call(ctx, rest.Request{Method: http.MethodPut, URL: url, Header: header, Body: data})
	return err
}

// PutParts implements rest.API with blocks. Azure removes those of a failed upload after a week.
func (a *api) PutParts(ctx context.Context, key string, parts *rest.Parts) error {
	upload := uuid.New()
	var list struct {
		XMLName xml.Name `xml:"BlockList"`
		Latest  []string
	}
	for !parts.Last() {
		data, err := parts.Next()
		if err != nil {
			return err
		}
		if len(data) == 0 {
			break
		}
		id := base64.StdEncoding.EncodeToString(fmt.Appendf(upload[:16:16], "%08d", len(list.Latest)))
		if err := a.put(ctx, a.ContentURL(key)+"?"+url.Values{"comp": {"block"}, "blockid": {id}}.Encode(), data, nil); err != nil {
			return err
		}
		list.Latest = append(list.Latest, id)
	}
	body, err := xml.Marshal(list)
	if err != nil {
		return err
	}
	return a.put(ctx, a.ContentURL(key)+"?comp=blocklist", body, map[string]string{"X-Ms-Blob-Content-Type": "application/octet-stream"})
}
