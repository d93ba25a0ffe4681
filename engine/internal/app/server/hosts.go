package server

import (
	"net/http"
	"net/url"
	"slices"

	"github.com/ringctl/ringctl/internal/support/httpserve"
)

// HostsSetting lists the further names under which the listeners respond.
const HostsSetting = "server.http_allowed_hosts"

// CheckOrigin refuses requests of foreign web pages, as the specification of MCP demands. An Origin that equals the
// Host proves nothing, because that is so after DNS rebinding too.
func CheckOrigin(allowed []string, next http.Handler) http.Handler {
	known := slices.Concat(httpserve.Hosts{"localhost", "127.0.0.1", "[::1]"}, allowed)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for _, origin := range r.Header.Values("Origin") {
			u, err := url.Parse(origin)
			if err == nil && (known.Has(u.Host) || (u.Host != "" && u.Host == r.Host && known.Serves(u.Host))) {
				continue
			}
			http.Error(w, "foreign Origin: add its host to "+HostsSetting, http.StatusForbidden)
			return
		}
		next.ServeHTTP(w, r)
	})
}
