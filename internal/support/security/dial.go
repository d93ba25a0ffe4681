package security

import (
	"crypto/tls"
	"fmt"
)

// DialConfig reads the files once and returns the configuration for connecting to a server that is not a node.
func (c Config) DialConfig() (*tls.Config, error) {
	c.Anonymous = true
	s := &Source{cfg: c}
	if err := s.load(); err != nil {
		return nil, fmt.Errorf("tls: %w", err)
	}
	s.nodes.NextProtos = nil
	return s.nodes, nil
}
