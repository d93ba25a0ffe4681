package gossip

import (
	"io"
	"net"

	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
)

// streamConn is a stream as memberlist expects it: without label and compression when reading, with both when writing.
type streamConn struct {
	net.Conn
	algorithm string
	envelope  wire.Envelope // opens the response on a dialed stream
	body      io.Reader     // the request on an accepted stream; nil before the first Read of a response
	release   func()        // releases the memory of the request; nil on a dialed stream
}

// Read implements net.Conn. It opens the envelope in the first Read, under the deadline that memberlist has set by then.
func (c *streamConn) Read(p []byte) (int, error) {
	if c.body == nil {
		body, err := c.envelope.OpenStream(c.Conn, false)
		if err != nil {
			return 0, err
		}
		c.body = body
	}
	return c.body.Read(p)
}

// Write implements net.Conn. memberlist writes each message of a stream with one call.
func (c *streamConn) Write(p []byte) (int, error) {
	if c.algorithm == "" {
		return c.Conn.Write(p)
	}
	if _, err := c.Conn.Write(wire.Compress(c.algorithm, p)); err != nil {
		return 0, err
	}
	return len(p), nil
}

// Close implements net.Conn.
func (c *streamConn) Close() error {
	if c.release != nil {
		c.release()
	}
	return c.Conn.Close()
}
