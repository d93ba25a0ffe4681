package receiver

import (
	"fmt"
	"net/http"
	"net/url"

	"github.com/rs/cors"

	"github.com/ringctl/ringctl/internal/support/httpserve"
)

// CORS names the web pages that may send spans, as in the OpenTelemetry Collector.
type CORS struct {
	AllowedOrigins []string `yaml:"allowed_origins,omitempty"` // such as https://*.example.com; empty: none
	AllowedHeaders []string `yaml:"allowed_headers,omitempty"` // in addition to those that every page may send
	ExposedHeaders []string `yaml:"exposed_headers,omitempty"`
	MaxAge         int      `yaml:"max_age,omitempty"` // seconds for which browsers remember the permission
}

// withKnownHost refuses foreign host names on loopback. Beyond loopback, senders use names that the list for the HTTP
// API need not have, and [withCORS] keeps web pages out.
func withKnownHost(e Endpoint, next http.Handler) http.Handler {
	if !e.onLoopback {
		return next
	}
	known := e.knownHosts()
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		if !known.Serves(req.Host) {
			reason := httpserve.UnknownHost(req.Host, "server.http_allowed_hosts")
			refuse(w, req, http.StatusMisdirectedRequest, mistake{"host", reason})
			return
		}
		next.ServeHTTP(w, req)
	})
}

func (e Endpoint) knownHosts() httpserve.Hosts {
	return append(httpserve.OwnHosts(e.AllowedHosts...), e.Address)
}

// isBehindOwnProxy reports whether a page sends spans to its own origin, where a proxy passes them on. The browser says
// the same after DNS rebinding, so the origin must also be one that rebinding cannot produce: one with a known host, or
// with HTTPS, for which this port has no certificate.
func isBehindOwnProxy(req *http.Request, known httpserve.Hosts) bool {
	origin, err := url.Parse(req.Header.Get("Origin"))
	if err != nil || origin.Host == "" || req.Header.Get("Sec-Fetch-Site") != "same-origin" {
		return false
	}
	return origin.Scheme == "https" || known.Serves(origin.Host)
}

// withCORS refuses the requests of web pages that may not send spans, and responds to the preflight requests of
// browsers, which hide the reason of a refusal from the page. Refusing the preflight is not enough, because a browser
// posts plain text and forms without one. It names the page in the Origin header of every POST.
func withCORS(e Endpoint, next http.Handler) http.Handler {
	c := e.CORS
	headers := append([]string{"Accept", "Content-Type", "X-Requested-With"}, c.AllowedHeaders...)
	policy := cors.New(cors.Options{AllowedOrigins: c.AllowedOrigins, AllowedHeaders: headers,
		ExposedHeaders: c.ExposedHeaders, MaxAge: c.MaxAge, AllowCredentials: true, OptionsPassthrough: true})
	known := e.knownHosts()
	mayWrite := func(req *http.Request) bool {
		return (len(c.AllowedOrigins) > 0 && policy.OriginAllowed(req)) || isBehindOwnProxy(req, known)
	}
	h := http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		isPreflight := req.Method == http.MethodOptions && req.Header.Get("Access-Control-Request-Method") != ""
		switch origin := req.Header.Get("Origin"); {
		case (isPreflight || origin != "") && !mayWrite(req):
			refuse(w, req, http.StatusForbidden, mistake{"origin", fmt.Sprintf(
				"CORS: the origin %.100q may not send spans; add it to %s, which is %q",
				origin, settingOf(e.Protocol, "cors.allowed_origins"), c.AllowedOrigins)})
		case !isPreflight:
			next.ServeHTTP(w, req)
		case w.Header().Get("Access-Control-Allow-Origin") == "":
			refuse(w, req, http.StatusForbidden, mistake{"headers", fmt.Sprintf(
				"CORS: %.100q may not send %.10q with the headers %.200q; use POST, and add them to %s, which is %q",
				origin, req.Header.Get("Access-Control-Request-Method"),
				req.Header.Get("Access-Control-Request-Headers"),
				settingOf(e.Protocol, "cors.allowed_headers"), c.AllowedHeaders)})
		default:
			w.WriteHeader(http.StatusNoContent)
		}
	})
	if len(c.AllowedOrigins) == 0 { // the library would allow all
		return h
	}
	return policy.Handler(h)
}
