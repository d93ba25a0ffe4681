package assembly

import (
	"bytes"
	"log/slog"
	"net"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/ports"
)

func TestAnAPIThatIsOpenByDefaultIsReported(t *testing.T) {
	for _, c := range []struct {
		configured, bound string
		want              bool
	}{{"", "::", true}, {"", "127.0.0.1", false}, {"0.0.0.0", "0.0.0.0", false}} {
		var log bytes.Buffer
		cfg := config.Default(config.TargetAll, "data")
		cfg.Server.HTTPAddress = c.configured
		ports.WarnOpenAPI(&cfg, &net.TCPAddr{IP: net.ParseIP(c.bound), Port: 3200}, slog.New(slog.NewTextHandler(&log, nil)))
		if (log.Len() > 0) != c.want {
			t.Errorf("%+v: got the log %q", c, log.String())
		}
	}
}
