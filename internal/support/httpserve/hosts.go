package httpserve

import (
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"slices"
	"strings"
)

// Hosts lists the names under which a listener responds. An entry that starts with "*." stands for all subdomains, and
// a port in an entry is ignored.
//
// Loopback keeps other machines out, but not the web pages in a browser on this machine: a page can point its own name
// at 127.0.0.1 (DNS rebinding), and the browser then lets it read the responses. Such requests still have the name of
// the page in their Host header. So every listener on loopback must refuse names that are not listed.
type Hosts []string

// OwnHosts returns the names of this machine, followed by more. No one can register one of these names in the public
// DNS. Docker and Podman give the names below "internal" to the machine on which a container runs.
func OwnHosts(more ...string) Hosts {
	own, _ := os.Hostname() // without it, an address works
	return append(Hosts{"localhost", "*.localhost", "host.docker.internal", "host.containers.internal", own}, more...)
}

func hostName(authority string) string {
	return strings.ToLower(strings.TrimSuffix((&url.URL{Host: authority}).Hostname(), "."))
}

// Has reports whether the host of authority, which is HOST or HOST:PORT, is listed.
func (h Hosts) Has(authority string) bool {
	name := hostName(authority)
	return name != "" && slices.ContainsFunc(h, func(entry string) bool {
		domain, isPattern := strings.CutPrefix(hostName(entry), "*")
		return name == domain || (isPattern && strings.HasSuffix(name, domain))
	})
}

// Serves is like [Hosts.Has], but also accepts IP addresses, because DNS rebinding needs a name. It accepts a missing
// host too, as in the health checks of HTTP/1.0, because browsers always send one.
func (h Hosts) Serves(authority string) bool {
	_, err := netip.ParseAddr(hostName(authority))
	return authority == "" || err == nil || h.Has(authority)
}

// Guard refuses the requests for other hosts. Its response names the setting that lists more hosts.
func (h Hosts) Guard(setting string, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !h.Serves(r.Host) {
			http.Error(w, UnknownHost(r.Host, setting), http.StatusMisdirectedRequest)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// UnknownHost returns the reason why a request for a host is refused.
func UnknownHost(authority, setting string) string {
	return fmt.Sprintf("unknown host %.100q in the request: use localhost or an IP address, or add the name to %s",
		hostName(authority), setting)
}

// OnLoopback reports whether a listener with this address accepts connections only from the same machine.
func OnLoopback(addr net.Addr) bool {
	tcp, ok := addr.(*net.TCPAddr)
	return ok && tcp.IP.IsLoopback()
}

// privateDomains cannot be registered in the public DNS, so no web page has a name in them.
var privateDomains = Hosts{"*.svc", "*.local", "*.internal", "*.consul"}

// CheckHosts guards the handler of a listener at addr. Besides the names of this machine, it accepts the allowed names,
// which a user has listed in a setting, and the names that the configuration gives to the listener.
//
// A listener beyond loopback is reached under names that it cannot know, so until a user lists some, it checks only
// the requests that may come from a web page on the operator's machine.
func CheckHosts(addr net.Addr, setting string, allowed []string, next http.Handler, configured ...string) http.Handler {
	guarded := OwnHosts(slices.Concat(allowed, configured)...).Guard(setting, next)
	if len(allowed) > 0 || OnLoopback(addr) {
		return guarded
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if mayBeRebound(r) {
			guarded.ServeHTTP(w, r)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// mayBeRebound reports whether a request has arrived over loopback, as through kubectl port-forward, under a name that
// a web page can have. The proxy of a service mesh may use loopback too, but it passes on the name of a service. With
// TLS, a browser refuses the certificate, which does not have the name of the page.
func mayBeRebound(r *http.Request) bool {
	local, _ := r.Context().Value(http.LocalAddrContextKey).(net.Addr)
	isPublicName := strings.Contains(hostName(r.Host), ".") && !privateDomains.Has(r.Host)
	return OnLoopback(local) && r.TLS == nil && isPublicName
}
