//go:build unix

package wrongport

import (
	"errors"
	"net"
	"syscall"
)

// peek returns the first bytes of a connection, and leaves them in the kernel. The connection stays unwrapped, because
// gRPC holds no buffers for an idle [net.TCPConn].
func peek(conn net.Conn) (net.Conn, []byte) {
	socket, ok := conn.(syscall.Conn)
	if !ok {
		return conn, nil
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return conn, nil
	}
	first, n := make([]byte, greetingBytes), 0
	_ = raw.Read(func(fd uintptr) bool { // after an error, the greeting is unknown
		n, _, err = syscall.Recvfrom(int(fd), first, syscall.MSG_PEEK)
		return !errors.Is(err, syscall.EAGAIN)
	})
	return conn, first[:max(n, 0)]
}
