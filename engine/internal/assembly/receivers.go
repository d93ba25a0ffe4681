package assembly

import (
	"fmt"

	"github.com/ringctl/ringctl/engine/internal/config"
	"github.com/ringctl/ringctl/engine/receiver"
)

// receiverEndpoints returns the endpoints with their certificates.
func (e *Engine) receiverEndpoints() (out []receiver.Endpoint, err error) {
	for _, p := range config.Listeners(&e.cfg) {
		certs, err := e.listenerTLS(p.Certificates)
		if err != nil {
			return nil, fmt.Errorf("%s receiver: %w", p.Protocol, err)
		}
		p.TLS = certs.Clients()
		out = append(out, p.Endpoint)
	}
	return out, nil
}
