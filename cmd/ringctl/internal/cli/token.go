package cli

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
	"unicode"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/loopback"
	"github.com/ringctl/ringctl/internal/support/textfile"
)

// ReadToken returns the token in the file of --token-file; "" if no file is named.
func ReadToken(path string) (string, error) {
	if path == "" {
		return "", nil
	}
	text, err := textfile.Read(path)
	if err != nil {
		return "", UsageError("read the token: %w", err)
	}
	token := strings.TrimSpace(string(text))
	if token == "" || strings.ContainsFunc(token, unicode.IsControl) {
		return "", UsageError("read the token: %s must contain one line", path)
	}
	return token, nil
}

// CheckTokenURLs returns an error if a token would travel to one of the URLs in plain text, although the user has not
// asked for that. The URLs come from the cluster or from --http, and flag is the one that names a server instead.
func (c *Connection) CheckTokenURLs(cfg client.Config, token string, urls []string, flag string) error {
	if token == "" || cfg.Platform != nil { // a platform's tunnel is encrypted
		return nil
	}
	exposed := tokenRoute{
		written:         slices.Concat(c.HTTP, c.seeds, c.Context.HTTP, c.Context.Seeds),
		named:           cfg.HTTP,
		hasCertificates: cfg.TLS != nil && cmp.Or(c.TLS, c.Context.TLS).SecretFile == "",
	}.firstExposed(urls)
	if exposed == "" {
		return nil
	}
	return model.Fail(model.CodeRefused, "", "connect with "+flag+" and https://, or with http:// to accept that",
		"the token would travel to %s in plain text", exposed)
}

// tokenRoute describes what the user has said about the way to the processes.
type tokenRoute struct {
	written         []string // the addresses as the user wrote them
	named           []string // the URLs of --http, with http:// where the user wrote no scheme
	hasCertificates bool
}

// firstExposed returns a URL that must not get the token; "" if there is none.
//
// ringctl tries the ports that it finds with and without TLS. So a plain URL may come from a failed handshake, or from
// a host that only pretends to be a process. It gets the token only in a cluster with no sign of TLS, whose operator
// has chosen a trusted network or a cluster secret, or if the user has written http://.
func (r tokenRoute) firstExposed(urls []string) string {
	isSecure := func(base string) bool { return strings.HasPrefix(base, "https:") }
	isNotAccepted := func(base string) bool { return isSecure(base) || !slices.Contains(r.written, base) }
	expectsTLS := r.hasCertificates || slices.ContainsFunc(urls, isSecure)
	if len(r.named) > 0 {
		expectsTLS = slices.ContainsFunc(r.named, isNotAccepted)
	}
	for _, base := range urls {
		u, err := url.Parse(base)
		if err != nil || isSecure(base) || loopback.Is(u.Host) {
			continue
		}
		if expectsTLS && !slices.Contains(r.written, base) {
			return u.Host
		}
	}
	return ""
}
