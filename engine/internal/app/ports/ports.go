// Package ports binds the ports of a process, and loads the certificates and tokens that protect them.
package ports

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strconv"
	"syscall"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/lifecycle"
	"github.com/ringctl/ringctl/engine/internal/app/virtual"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/support/connlimit"
	"github.com/ringctl/ringctl/engine/internal/write/receiver"
	"github.com/ringctl/ringctl/internal/spans/auth"
	"github.com/ringctl/ringctl/internal/support/security"
)

// Ports has the listeners of a process, other than those of gossip and of the receivers.
type Ports struct {
	HTTP    net.Listener
	HTTPS   bool // the HTTP port uses TLS
	GRPC    net.Listener
	Admin   net.Listener     // nil without admin_listen_address
	TLS     *security.Source // nil without certificates
	NodeTLS *security.Source // of the gRPC port and of calls to other nodes
	Tokens  *auth.Tokens     // nil if clients need none
	Pass    string           // with which ringctl sees all tenants; "" if it needs none. See ringapi.Node.

	cfg          *config.Config
	env          virtual.Environment // nil for the real network
	log          *slog.Logger
	certificates []*security.Source // of listeners with their own
}

// Open binds the HTTP port, the gRPC port and the admin listener. Closing the process closes them.
func Open(cfg *config.Config, env virtual.Environment, process *lifecycle.Process) (*Ports, error) {
	if err := config.CheckNodeAccess(cfg); err != nil {
		return nil, err
	}
	p := &Ports{cfg: cfg, env: env, log: process.Log}
	if err := p.loadNodeTLS(); err != nil {
		return nil, err
	}
	if err := checkNodeUsage(cfg, p.NodeTLS); err != nil {
		p.log.Warn("other nodes will refuse calls from this node", "err", err)
	}
	if err := CheckNodeName(cfg, p.NodeTLS.Dialing()); err != nil {
		return nil, err
	}
	s := cfg.Server
	certs, err := p.listenerTLS(s.HTTPTLS)
	if err != nil {
		return nil, fmt.Errorf("server.http_tls_config: %w", err)
	}
	p.Tokens, err = auth.Open(auth.Config{File: cfg.Tenants.TokenFile, MultiTenant: cfg.MultiTenant}, p.log)
	if err != nil {
		return nil, fmt.Errorf("tenants.token_file: %w", err)
	}
	if p.Tokens != nil && cfg.MultiTenant {
		p.Pass = rand.Text()
	}
	p.HTTP, err = p.listen("HTTP API", "server.http_listen_port", cmp.Or(s.HTTPAddress, cfg.APIHost()), s.HTTPPort)
	if err != nil {
		return nil, err
	}
	if conf := certs.Clients(); conf != nil && certs.AcceptsPlain() {
		p.HTTP = security.OptionalTLS(p.HTTP, conf)
	} else if conf != nil {
		p.HTTP, p.HTTPS = tls.NewListener(p.HTTP, conf), true
	}
	process.OnClose(p.HTTP.Close)
	grpcHost := cmp.Or(s.GRPCAddress, cfg.ListenHost())
	p.GRPC, err = p.listen("gRPC for other nodes", "server.grpc_listen_port", grpcHost, s.GRPCPort)
	if err != nil {
		return nil, err
	}
	process.OnClose(p.GRPC.Close)
	return p, p.openAdmin(process)
}

// Bind opens a TCP port.
func (p *Ports) Bind(addr string) (net.Listener, error) { return virtual.Listen(p.env, addr) }

// listen binds a port. Its error names the setting to change.
func (p *Ports) listen(what, key, host string, port int) (net.Listener, error) {
	l, err := p.Bind(net.JoinHostPort(host, strconv.Itoa(port)))
	if err != nil {
		return nil, fmt.Errorf("%s (%s): %w", what, key, err)
	}
	return connlimit.Wrap(l), nil
}

// openAdmin binds the admin listener, which serves what only operators of the machine need.
func (p *Ports) openAdmin(process *lifecycle.Process) (err error) {
	address := p.cfg.Server.AdminAddress
	if address == "" {
		return nil
	}
	p.Admin, err = net.Listen("tcp", address)
	isUnavailable := errors.Is(err, syscall.EADDRINUSE) || errors.Is(err, syscall.EADDRNOTAVAIL)
	if isUnavailable && address == config.DefaultAdminAddress {
		p.Admin, err = net.Listen("tcp", net.JoinHostPort(config.Loopback(), "0"))
	}
	if err != nil {
		return fmt.Errorf("admin listener (server.admin_listen_address): %w", err)
	}
	process.OnClose(p.Admin.Close)
	p.Admin = connlimit.Wrap(p.Admin)
	return nil
}

// ReceiverEndpoints returns the endpoints with their certificates.
func (p *Ports) ReceiverEndpoints() (out []receiver.Endpoint, err error) {
	for _, endpoint := range config.Listeners(p.cfg) {
		certs, err := p.listenerTLS(endpoint.Certificates)
		if err != nil {
			return nil, fmt.Errorf("%s receiver: %w", endpoint.Protocol, err)
		}
		if conf := certs.Clients(); conf != nil && certs.AcceptsPlain() {
			endpoint.Wrap = func(l net.Listener) net.Listener { return security.OptionalTLS(l, conf) }
		} else {
			endpoint.TLS = conf
		}
		out = append(out, endpoint.Endpoint)
	}
	return out, nil
}

// DialNodes returns a client with which a command calls running processes as one of them.
func DialNodes(ctx context.Context, cfg *config.Config, log *slog.Logger) (*peer.Client, error) {
	p := &Ports{cfg: cfg, log: log}
	if err := p.loadNodeTLS(); err != nil {
		return nil, err
	}
	return peer.NewClient(peer.Config{TLS: p.NodeTLS.Dialing, Dial: virtual.Dialer(virtual.EnvironmentOf(ctx))}), nil
}
