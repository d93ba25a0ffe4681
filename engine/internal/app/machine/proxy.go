package machine

import (
	"net/http"
	"net/url"
	"strings"
)

// Proxy returns the proxy of the environment for a server, without its password; "" if requests go there directly.
// The server is a URL, or a host that is reached with the given scheme.
func Proxy(scheme, server string) string {
	if !strings.Contains(server, "://") {
		server = scheme + "://" + server
	}
	u, err := url.Parse(server)
	if err != nil {
		return ""
	}
	proxy, err := http.ProxyFromEnvironment(&http.Request{URL: u})
	if err != nil || proxy == nil {
		return ""
	}
	return proxy.Scheme + "://" + proxy.Host
}
