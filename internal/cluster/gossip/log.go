package gossip

import (
	"bytes"
	"context"
	"io"
	"log/slog"
)

// logWriter turns memberlist's log lines ("[WARN] memberlist: text") into slog records.
type logWriter struct{ log *slog.Logger }

var _ io.Writer = logWriter{}

// Write implements io.Writer. memberlist writes one line per call.
func (w logWriter) Write(p []byte) (int, error) {
	line := bytes.TrimSpace(p)
	level := slog.LevelDebug
	if tag, rest, ok := bytes.Cut(line, []byte("] ")); ok && len(tag) > 0 && tag[0] == '[' {
		line = rest
		switch string(tag[1:]) {
		case "ERR", "ERROR", "WARN":
			// memberlist reports lost connections and refused packets as errors, although this node works correctly.
			level = slog.LevelWarn
		case "INFO":
			level = slog.LevelInfo
		}
	}
	line = bytes.TrimPrefix(line, []byte("memberlist: "))
	args := []any{"component", "memberlist"}
	if bytes.HasPrefix(line, []byte("Got ping for unexpected node")) {
		level = slog.LevelInfo
		args = append(args, "hint", "expected for up to a minute after a restart under a new name; otherwise two nodes advertise the same address")
	}
	w.log.Log(context.Background(), level, string(line), args...)
	return len(p), nil
}
