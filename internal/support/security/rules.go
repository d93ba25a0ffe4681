package security

import "crypto/tls"

// Rules returns a configuration for a client of another protocol: the versions, cipher suites and verification of c,
// without its certificates.
func (c Config) Rules() (*tls.Config, error) {
	conf, err := c.base()
	if err != nil {
		return nil, err
	}
	conf.NextProtos = nil
	return conf, nil
}
