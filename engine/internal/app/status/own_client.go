package status

import (
	"context"
	"net"
	"net/http"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/engine/internal/admin/localapi"
	"github.com/ringctl/ringctl/engine/internal/app/virtual"
)

// OwnClient returns a client that starts at this process, as ringctl would. It reads the pages of this process from
// routes. host is nil for a client that changes nothing.
func (p *Node) OwnClient(routes http.Handler, env virtual.Environment, host client.Host) (*client.Client, error) {
	cfg := client.Config{Label: p.Config.Memberlist.ClusterLabel, TLS: p.Ports.TLS.Dialing(),
		HTTPPort: p.Ports.HTTP.Addr().(*net.TCPAddr).Port, Dial: virtual.Dialer(env), Host: host}
	others := &http.Transport{TLSClientConfig: cfg.TLS, DisableKeepAlives: true}
	if cfg.Dial != nil {
		others.DialContext = func(ctx context.Context, _, addr string) (net.Conn, error) { return cfg.Dial(ctx, addr) }
	}
	cfg.HTTPClient = &http.Client{Transport: ownPages{routes, others}}
	if p.Rings.Cluster != nil {
		cfg.Seeds = []string{p.Rings.Cluster.Addr()}
	} else {
		own, _, _ := net.SplitHostPort(p.Rings.Addr) // it was joined from host and port
		cfg.HTTP = []string{"http://" + net.JoinHostPort(own, ownPort)}
	}
	return client.New(cfg)
}

// ownPort marks the requests to this process. No server has it.
const ownPort = "0"

// ownPages serves the requests to this process without a connection, which would need the credentials of a client.
type ownPages struct {
	pages  http.Handler
	others http.RoundTripper
}

func (o ownPages) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Port() != ownPort {
		return o.others.RoundTrip(r)
	}
	return localapi.Transport{Handler: o.pages}.RoundTrip(r)
}
