package spanlog

import (
	"context"
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/sasl"

	"github.com/ringctl/ringctl/internal/support/loopback"
)

// needsLoopback reports whether a login would show a credential to the network, although the user has not asked for
// that. SCRAM proves that the client has the password without sending it. All other mechanisms send a password, a token
// or a signature that can be used again.
func (c *Config) needsLoopback(login sasl.Mechanism) bool {
	isExposed := login != nil && !c.TLSEnabled && !strings.HasPrefix(login.Name(), "SCRAM-")
	return isExposed && !c.AllowPlainText
}

// CheckPlainText returns an error if a login at one of the configured brokers would travel in plain text by accident.
func (c *Config) CheckPlainText() error {
	login, _ := c.auth() // Validate and ClientOptions report the error
	if !c.needsLoopback(login) || c.Address == "" {
		return nil
	}
	return refuseRemote(c.brokers()...)
}

func refuseRemote(brokers ...string) error {
	if remote := loopback.FirstRemote(brokers...); remote != "" {
		return fmt.Errorf("the SASL credential would travel to %s in plain text", remote)
	}
	return nil
}

// loopbackLogin logs in only on this machine. A configured broker on loopback, such as a tunnel, may name other brokers
// that are not.
type loopbackLogin struct{ sasl.Mechanism }

// Authenticate implements sasl.Mechanism.
func (l loopbackLogin) Authenticate(ctx context.Context, broker string) (sasl.Session, []byte, error) {
	if err := refuseRemote(broker); err != nil {
		return nil, nil, fmt.Errorf("%w; turn TLS on, or turn it off explicitly", err)
	}
	return l.Mechanism.Authenticate(ctx, broker)
}
