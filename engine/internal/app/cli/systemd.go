package cli

import (
	"log/slog"
	"net"
	"os"
)

// notifySystemd tells systemd that the process has started, if it runs as a service of type notify.
func notifySystemd(log *slog.Logger) {
	path := os.Getenv("NOTIFY_SOCKET")
	if path == "" {
		return
	}
	conn, err := net.DialUnix("unixgram", nil, &net.UnixAddr{Name: path, Net: "unixgram"}) // an abstract name begins with @ here as there
	if err == nil {
		defer conn.Close() //nolint:errcheck // the message is sent
		_, err = conn.Write([]byte("READY=1"))
	}
	if err != nil {
		log.Warn("cannot tell systemd that tempod has started", "err", err)
	}
}
