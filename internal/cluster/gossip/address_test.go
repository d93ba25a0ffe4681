package gossip

import (
	"net"
	"strings"
	"testing"
)

func TestBestAddress(t *testing.T) {
	for list, want := range map[string]string{
		"127.0.0.1 ::1 fe80::1":                     "<nil>",
		"127.0.0.1 169.254.1.1 2001:db8::1 fd00::1": "fd00::1",
		"fd00::1 192.0.2.1":                         "192.0.2.1",
		"192.0.2.1 10.0.0.1 10.0.0.2":               "10.0.0.1",
	} {
		var addrs []net.Addr
		for ip := range strings.FieldsSeq(list) {
			addrs = append(addrs, &net.IPNet{IP: net.ParseIP(ip)})
		}
		if got := bestAddress(addrs, true).String(); got != want {
			t.Errorf("%s: got %s, want %s", list, got, want)
		}
	}
}
