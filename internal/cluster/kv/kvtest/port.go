package kvtest

import (
	"math/rand/v2"
	"net"
	"strconv"
	"testing"
)

// Addr returns a free local address.
type Addr struct{ HostPort, Port string }

// Addrs returns n free local addresses for servers that are stopped and restarted. Their ports are below the
// ephemeral range, so no connection uses them in the meantime.
func Addrs(t testing.TB, n int) []Addr {
	t.Helper()
	var out []Addr
	for range 100 {
		port := strconv.Itoa(20_000 + rand.IntN(10_000))
		l, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", port))
		if err != nil {
			continue
		}
		defer l.Close() // at the end, so that the ports differ
		if out = append(out, Addr{l.Addr().String(), port}); len(out) == n {
			return out
		}
	}
	t.Fatal("no free port")
	return nil
}
