package assembly

import (
	"net"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/app/rings"
)

func TestReachableHost(t *testing.T) {
	for _, tc := range []struct{ listen, own, want string }{
		{"127.0.0.2", "127.0.0.1 10.0.0.5", "127.0.0.2"},
		{"", "127.0.0.1 198.51.100.1 10.0.0.5", "10.0.0.5"},
		{"::", "::1 fe80::1 2001:db8::1", "2001:db8::1"},
		{"0.0.0.0", "127.0.0.1", ""},
	} {
		var own []net.Addr
		for ip := range strings.FieldsSeq(tc.own) {
			own = append(own, &net.IPNet{IP: net.ParseIP(ip)})
		}
		if got := rings.ReachableHost(tc.listen, own); got != tc.want {
			t.Errorf("%q on %s: got %q, want %q", tc.listen, tc.own, got, tc.want)
		}
	}
}
