//go:build !unix

package wrongport

import (
	"bytes"
	"io"
	"net"
)

// peek returns the first bytes of a connection, and a connection that still has them.
func peek(conn net.Conn) (net.Conn, []byte) {
	first := make([]byte, greetingBytes)
	n, _ := conn.Read(first) // the server meets the error again
	return peeked{conn, io.MultiReader(bytes.NewReader(first[:n]), conn)}, first[:n]
}

type peeked struct {
	net.Conn
	all io.Reader
}

// Read implements net.Conn.
func (c peeked) Read(p []byte) (int, error) { return c.all.Read(p) }
