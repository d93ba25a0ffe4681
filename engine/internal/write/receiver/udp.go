package receiver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/translator"
)

const (
	udpWorkers = 32      // packets in progress
	udpBuffer  = 4 << 20 // asked of the kernel, which may limit it
	udpTimeout = 10 * time.Second
)

// listenUDP opens a port of Jaeger's agent. Its clients get no response, so the log names what was wrong with their packets.
func (r *Receiver) listenUDP(e Endpoint) (server, error) {
	c, err := net.ListenPacket("udp", e.Address)
	if err != nil {
		return server{}, err
	}
	if err := c.(*net.UDPConn).SetReadBuffer(cmp.Or(max(e.Options.SocketBuffer, 0), udpBuffer)); err != nil {
		return server{}, errors.Join(err, c.Close())
	}
	p := &packets{r: r, conn: c, from: source{"jaeger", "udp_thrift_compact"}, format: translator.JaegerCompact,
		workers: cmp.Or(max(e.Options.Workers, 0), udpWorkers)}
	if e.Protocol == JaegerBinary {
		p.from.transport, p.format = "udp_thrift_binary", translator.JaegerBinary
	}
	return server{protocol: e.Protocol, addr: c.LocalAddr(), run: p.serve, close: c.Close}, nil
}

// packets receives one export per UDP packet.
type packets struct {
	r       *Receiver
	conn    net.PacketConn
	from    source
	format  translator.Format
	workers int
}

func (p *packets) serve(ctx context.Context) error {
	defer context.AfterFunc(ctx, func() { p.conn.Close() })() //nolint:errcheck // ends the workers
	errs := make(chan error, p.workers)
	for range p.workers {
		go func() { errs <- p.work() }()
	}
	var failed error
	for range p.workers {
		if err := <-errs; !errors.Is(err, net.ErrClosed) {
			failed = err
			p.conn.Close() //nolint:errcheck // ends the other workers
		}
	}
	return failed
}

// work handles packets until the socket is closed. A packet in progress is stored before it returns.
func (p *packets) work() error {
	buf := make([]byte, translator.MaxPacket)
	for {
		n, from, err := p.conn.ReadFrom(buf)
		if err != nil {
			return err
		}
		if err := p.push(buf[:n]); err != nil {
			p.r.refusals.turnedAway(status.Code(err).String(), err)
			p.r.refusals.add(p.from, status.Code(err).String(), tenant.Default, fmt.Sprintf("packet of %s: %s", from, status.Convert(err).Message()))
		}
	}
}

func (p *packets) push(packet []byte) error {
	ctx, cancel := context.WithTimeout(context.Background(), udpTimeout)
	defer cancel()
	_, err := p.r.translate(ctx, tenant.Default, p.format, packet, p.from)
	return err
}
