// Package gcs implements a bucket on Google Cloud Storage, with its JSON API.
//
// Credentials are found as by Google's own clients: GOOGLE_APPLICATION_CREDENTIALS,
// gcloud's login, or the service account of the machine or pod.
package gcs

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/rest"
	"github.com/ringctl/ringctl/engine/internal/support/googleauth"
)

// Config configures the bucket. Keys are named as in Tempo's storage.trace.gcs.
type Config struct {
	Bucket   string `yaml:"bucket_name"`
	Prefix   string `yaml:"prefix"`   // prepended to all object names
	Endpoint string `yaml:"endpoint"` // URL of an emulator or gateway; empty: Google
	Insecure bool   `yaml:"insecure"` // no credentials, and any certificate: for emulators

	CacheControl string             `yaml:"object_cache_control"`      // of new objects
	Metadata     *map[string]string `yaml:"object_metadata,omitempty"` // of new objects

	bucket.Hedging `yaml:",inline"`
}

// Validate returns all mistakes in the configuration.
func (c *Config) Validate() error {
	var errs []error
	if c.Bucket == "" {
		errs = append(errs, errors.New("gcs.bucket_name: required"))
	}
	if u, err := url.Parse(c.Endpoint); c.Endpoint != "" && (err != nil || u.Host == "" || !strings.HasPrefix(u.Scheme, "http")) {
		errs = append(errs, fmt.Errorf("gcs.endpoint: expected a URL such as http://gcs:4443, got %q", c.Endpoint))
	}
	return errors.Join(append(errs, c.Hedging.Validate())...)
}

const scope = "https://www.googleapis.com/auth/devstorage.read_write"

// Open connects to the bucket and checks that it exists.
func Open(ctx context.Context, c Config) (*rest.Bucket, error) {
	a, err := newAPI(ctx, &c)
	if err != nil {
		return nil, err
	}
	return rest.Open(ctx, a, a.client, fmt.Sprintf("bucket %q at %s", c.Bucket, a.host), c.Prefix)
}

func newAPI(ctx context.Context, c *Config) (*api, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	host := "https://storage.googleapis.com"
	if c.Endpoint != "" {
		u, _ := url.Parse(c.Endpoint) // Validate has checked it
		host = u.Scheme + "://" + u.Host
	}
	a := &api{objects: "/storage/v1/b/" + url.PathEscape(c.Bucket) + "/o", host: host, properties: properties{c.CacheControl, c.Metadata}}
	if c.Insecure {
		a.client = rest.NewClient(nil, &tls.Config{InsecureSkipVerify: true}) //nolint:gosec // the setting asks for it
		return a, nil
	}
	tokens, err := googleauth.DefaultTokens(context.WithoutCancel(ctx), scope)
	if err != nil {
		return nil, fmt.Errorf("gcs: %w", err)
	}
	a.client = rest.NewClient(rest.Bearer(tokens), nil)
	return a, nil
}

// api is the JSON API, https://cloud.google.com/storage/docs/json_api/v1.
type api struct {
	client     *rest.Client
	host       string
	objects    string // path of the bucket's objects
	pageSize   string // of lists; empty: 1,000
	properties properties
}

// properties are the configured fields of new objects.
type properties struct {
	CacheControl string             `json:"cacheControl,omitempty"`
	Metadata     *map[string]string `json:"metadata,omitempty"`
}

// resource returns the description of a new object, nil if its name suffices.
func (a *api) resource(key string) []byte {
	if a.properties == (properties{}) {
		return nil
	}
	text, _ := json.Marshal(struct { // strings cannot fail
		Name string `json:"name"`
		properties
	}{key, a.properties})
	return text
}

// object is a resource of the API.
type object struct {
	Name     string    `json:"name"`
	Size     int64     `json:"size,string"`
	Modified time.Time `json:"updated"`
}

func (a *api) url(key string) string { return a.host + a.objects + "/" + url.PathEscape(key) }

// ContentURL implements rest.API.
func (a *api) ContentURL(key string) string { return a.url(key) + "?alt=media" }

// Stat implements rest.API.
func (a *api) Stat(ctx context.Context, key string) (bucket.Object, error) {
	var o object
	err := a.get(ctx, a.url(key)+"?fields=name,size,updated", &o)
	return bucket.Object(o), err
}

func (a *api) get(ctx context.Context, url string, into any) error {
	_, body, err := a.client.Call(ctx, rest.Request{Method: http.MethodGet, URL: url})
	if err != nil {
		return err
	}
	return json.Unmarshal(body, into)
}

// List implements rest.API.
func (a *api) List(ctx context.Context, prefix, page string) ([]bucket.Object, string, error) {
	var list struct {
		Items []object `json:"items"`
		Next  string   `json:"nextPageToken"`
	}
	query := url.Values{"prefix": {prefix}, "pageToken": {page}, "maxResults": {cmp.Or(a.pageSize, "1000")}, "fields": {"items(name,size,updated),nextPageToken"}}
	if err := a.get(ctx, a.host+a.objects+"?"+query.Encode(), &list); err != nil {
		return nil, "", err
	}
	objects := make([]bucket.Object, len(list.Items))
	for i, o := range list.Items {
		objects[i] = bucket.Object(o)
	}
	return objects, list.Next, nil
}

// Delete implements rest.API.
func (a *api) Delete(ctx context.Context, key string) error {
	_, _, err := a.client.Call(ctx, rest.Request{Method: http.MethodDelete, URL: a.url(key)})
	return err
}

const contentType = "application/octet-stream"

func (a *api) uploadURL(kind, key string) string {
	return a.host + "/upload" + a.objects + "?" + url.Values{"uploadType": {kind}, "name": {key}}.Encode()
}

// Put implements rest.API.
func (a *api) Put(ctx context.Context, key string, data []byte) error {
	kind, bodyType := "media", contentType
	if resource := a.resource(key); resource != nil {
		const form = "--%[1]s\r\nContent-Type: application/json\r\n\r\n%[2]s\r\n--%[1]s\r\nContent-Type: %[3]s\r\n\r\n%[4]s\r\n--%[1]s--\r\n"
		boundary := rand.Text()
		kind, bodyType, data = "multipart", "multipart/related; boundary="+boundary, fmt.Appendf(nil, form, boundary, resource, contentType, data)
	}
	_, _, err := a.client.Call(ctx, rest.Request{Method: http.MethodPost, URL: a.uploadURL(kind, key), Header: map[string]string{"Content-Type": bodyType}, Body: data})
	return err
}

// PutParts implements rest.API with a resumable upload.
func (a *api) PutParts(ctx context.Context, key string, parts *rest.Parts) error {
	header, resource := map[string]string{"X-Upload-Content-Type": contentType}, a.resource(key)
	if resource != nil {
		header["Content-Type"] = "application/json"
	}
	resp, _, err := a.client.Call(ctx, rest.Request{Method: http.MethodPost, URL: a.uploadURL("resumable", key), Header: header, Body: resource})
	if err != nil {
		return err
	}
	session := a.keepTLS(resp.Header.Get("Location"))
	if err := a.putParts(ctx, session, parts); err != nil {
		a.client.Call(context.WithoutCancel(ctx), rest.Request{Method: http.MethodDelete, URL: session}) //nolint:errcheck // Google ends the session after a week
		return err
	}
	return nil
}

// keepTLS returns the URL of an upload with HTTPS if the endpoint has it. A gateway behind a proxy that ends TLS names
// itself with http://, where the token would travel in plain text.
func (a *api) keepTLS(session string) string {
	u, err := url.Parse(session)
	if err != nil || !strings.HasPrefix(a.host, "https:") {
		return session
	}
	u.Scheme = "https"
	return u.String()
}

func (a *api) putParts(ctx context.Context, session string, parts *rest.Parts) error {
	for off := int64(0); !parts.Last(); {
		data, err := parts.Next()
		if err != nil {
			return err
		}
		for first := true; first || len(data) > 0; first = false {
			n, err := a.putPart(ctx, session, data, off, parts.Last())
			if err != nil {
				return err
			}
			data, off = data[n:], off+int64(n)
		}
	}
	return nil
}

// putPart uploads the bytes at off and returns how many of them the server has stored. A repeated request does no harm: the server
// ignores bytes that it has.
func (a *api) putPart(ctx context.Context, session string, data []byte, off int64, last bool) (int, error) {
	end := off + int64(len(data))
	span, total := "*", "*"
	if len(data) > 0 {
		span = fmt.Sprintf("%d-%d", off, end-1)
	}
	if last {
		total = fmt.Sprint(end)
	}
	resp, _, err := a.client.Call(ctx, rest.Request{Method: http.MethodPut, URL: session, Body: data, Accept: []int{http.StatusPermanentRedirect},
		Header: map[string]string{"Content-Range": "bytes " + span + "/" + total}})
	if err != nil || resp.StatusCode != http.StatusPermanentRedirect {
		return len(data), err
	}
	stored := int64(-1)
	if r := resp.Header.Get("Range"); r != "" {
		if _, err := fmt.Sscanf(r, "bytes=0-%d", &stored); err != nil {
			return 0, fmt.Errorf("upload: server sent Range %q", r)
		}
	}
	if stored++; stored <= off || stored > end {
		return 0, fmt.Errorf("upload: server has %d bytes after %d were sent", stored, end)
	}
	return int(stored - off), nil
}
