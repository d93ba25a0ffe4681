package server

import (
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync/atomic"
)

// hosts lists the names under which a listener responds. An entry that starts with "*." stands for all subdomains.
type hosts []string

func ownHosts() hosts {
	own, _ := os.Hostname() // without it, an address works
	return hosts{"localhost", own}
}

func hostName(authority string) string {
	return strings.ToLower(strings.TrimSuffix((&url.URL{Host: authority}).Hostname(), "."))
}

func (h hosts) has(authority string) bool {
	name := hostName(authority)
	return name != "" && slices.ContainsFunc(h, func(entry string) bool {
		domain, isPattern := strings.CutPrefix(hostName(entry), "*")
		return name == domain || (isPattern && strings.HasSuffix(name, domain))
	})
}

// serves also accepts IP addresses, because DNS rebinding needs a name.
func (h hosts) serves(authority string) bool {
	_, err := netip.ParseAddr(hostName(authority))
	return err == nil || h.has(authority)
}

// CheckHosts refuses the names that server.http_allowed_hosts lacks. Without that setting a foreign name may be that
// of a proxy, so a listener on loopback only logs the first one.
func CheckHosts(l net.Listener, allowed []string, announced string, log *slog.Logger, next http.Handler) http.Handler {
	if addr, _ := l.Addr().(*net.TCPAddr); len(allowed) == 0 && !addr.IP.IsLoopback() {
		return next
	}
	known := slices.Concat(ownHosts(), allowed, hosts{announced})
	var logged atomic.Bool
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Host == "" || known.serves(r.Host): // health checks of HTTP/1.0 name none
		case len(allowed) > 0:
			http.Error(w, "unknown host in the request: add it to server.http_allowed_hosts", http.StatusMisdirectedRequest)
			return
		case !logged.Swap(true):
			log.Warn("a request on loopback names a foreign host; it comes from a proxy, or from a web page that reads "+
				"traces by DNS rebinding; list the right names in server.http_allowed_hosts to refuse others", "host", r.Host)
		}
		next.ServeHTTP(w, r)
	})
}

// CheckOrigin refuses requests of foreign web pages, as the specification of MCP demands. An Origin that equals the
// Host proves nothing, because that is so after DNS rebinding too.
func CheckOrigin(allowed []string, next http.Handler) http.Handler {
	known := slices.Concat(hosts{"localhost", "127.0.0.1", "[::1]"}, allowed)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for _, origin := range r.Header.Values("Origin") {
			u, err := url.Parse(origin)
			if err == nil && (known.has(u.Host) || (u.Host == r.Host && known.serves(u.Host))) {
				continue
			}
			http.Error(w, "foreign Origin: add its host to server.http_allowed_hosts", http.StatusForbidden)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// localHost refuses requests for host names other than localhost and that of the machine. Otherwise a web page could
// read the responses in the browser of an operator, by giving its own name the address of this process.
func localHost(next http.Handler) http.Handler {
	known := ownHosts()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !known.serves(r.Host) {
			http.Error(w, "unknown host in the request: use localhost or an IP address", http.StatusMisdirectedRequest)
			return
		}
		next.ServeHTTP(w, r)
	})
}
