package assembly

import (
	"fmt"
	"net"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/write/receiver"
	"github.com/ringctl/ringctl/internal/support/security"
)

// receiverEndpoints returns the endpoints with their certificates.
func (e *Engine) receiverEndpoints() (out []receiver.Endpoint, err error) {
	for _, p := range config.Listeners(&e.cfg) {
		certs, err := e.listenerTLS(p.Certificates)
		if err != nil {
			return nil, fmt.Errorf("%s receiver: %w", p.Protocol, err)
		}
		if conf := certs.Clients(); conf != nil && certs.AcceptsPlain() {
			p.Wrap = func(l net.Listener) net.Listener { return security.OptionalTLS(l, conf) }
		} else {
			p.TLS = conf
		}
		out = append(out, p.Endpoint)
	}
	return out, nil
}
