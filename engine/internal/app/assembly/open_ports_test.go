package assembly

import (
	"bytes"
	"log/slog"
	"net"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/read/frontend"
)

type boundTo struct {
	net.Listener
	ip net.IP
}

func (l boundTo) Addr() net.Addr { return &net.TCPAddr{IP: l.ip, Port: 3200} }

func TestAnAPIThatIsOpenByDefaultIsReported(t *testing.T) {
	for _, c := range []struct {
		configured, bound string
		want              bool
	}{{"", "::", true}, {"", "127.0.0.1", false}, {"0.0.0.0", "0.0.0.0", false}} {
		var log bytes.Buffer
		e := &Engine{log: slog.New(slog.NewTextHandler(&log, nil)), frontend: new(frontend.Frontend)}
		e.cfg.Server.HTTPAddress, e.http = c.configured, boundTo{ip: net.ParseIP(c.bound)}
		if e.warnOpenAPI(); (log.Len() > 0) != c.want {
			t.Errorf("%+v: got the log %q", c, log.String())
		}
	}
}
