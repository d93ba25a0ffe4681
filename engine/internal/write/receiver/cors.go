package receiver

import (
	"fmt"
	"net/http"

	"github.com/rs/cors"
)

// CORS names the web pages that may send spans, as in the OpenTelemetry Collector.
type CORS struct {
	AllowedOrigins []string `yaml:"allowed_origins,omitempty"` // such as https://*.example.com; empty: none
	AllowedHeaders []string `yaml:"allowed_headers,omitempty"` // in addition to those that every page may send
	ExposedHeaders []string `yaml:"exposed_headers,omitempty"`
	MaxAge         int      `yaml:"max_age,omitempty"` // seconds for which browsers remember the permission
}

// withCORS responds to the preflight requests of browsers, which hide the reason of a refusal from the page.
func withCORS(e Endpoint, next http.Handler) http.Handler {
	c := e.CORS
	headers := append([]string{"Accept", "Content-Type", "X-Requested-With"}, c.AllowedHeaders...)
	policy := cors.New(cors.Options{AllowedOrigins: c.AllowedOrigins, AllowedHeaders: headers,
		ExposedHeaders: c.ExposedHeaders, MaxAge: c.MaxAge, AllowCredentials: true, OptionsPassthrough: true})
	h := http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		switch origin := req.Header.Get("Origin"); {
		case req.Method != http.MethodOptions || req.Header.Get("Access-Control-Request-Method") == "":
			next.ServeHTTP(w, req)
		case len(c.AllowedOrigins) == 0 || !policy.OriginAllowed(req):
			refuse(w, req, http.StatusForbidden, mistake{"origin", fmt.Sprintf(
				"CORS: the origin %.100q may not send spans; add it to %s, which is %q",
				origin, settingOf(e.Protocol, "cors.allowed_origins"), c.AllowedOrigins)})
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
