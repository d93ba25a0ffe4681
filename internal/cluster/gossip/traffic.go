package gossip

import (
	"context"
	"net"

	"github.com/ringctl/ringctl/internal/cluster/traffic"
)

// meteredNetwork counts the bytes of the connections that a node opens.
type meteredNetwork struct {
	Network
	meter  *traffic.Meter
	roster *roster
}

type halfCloser interface{ CloseWrite() error }

// Dial implements Network.
func (m meteredNetwork) Dial(ctx context.Context, addr string) (net.Conn, error) {
	conn, err := m.Network.Dial(ctx, addr)
	if err != nil {
		return nil, err
	}
	zone := m.roster.zoneAt(addr)
	watched := traffic.Watch(conn, func(bytes int64) { m.meter.Count(traffic.Gossip, zone, bytes) })
	if half, ok := conn.(halfCloser); ok {
		return struct {
			net.Conn
			halfCloser
		}{watched, half}, nil
	}
	return watched, nil
}
