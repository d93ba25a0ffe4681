//go:build linux

package main

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync/atomic"
	"time"
)

// farHost is the address at which a link offers the ports of 127.0.0.1.
const farHost = "127.0.0.2"

// link is a TCP proxy that adds a round trip to each exchange, and one to the start of each connection. It does not
// limit the throughput, so it has no slow start either.
type link struct {
	roundTrip atomic.Int64 // a time.Duration
	bytes     atomic.Int64 // in both directions
}

// offer serves the port of addr on farHost until ctx ends, and returns that address.
func (l *link) offer(ctx context.Context, addr string) (string, error) {
	_, port, err := net.SplitHostPort(addr)
	if err != nil {
		return "", err
	}
	listener, err := net.Listen("tcp", net.JoinHostPort(farHost, port))
	if err != nil {
		return "", err
	}
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go l.serve(client.(*net.TCPConn), addr)
		}
	}()
	return listener.Addr().String(), nil
}

func (l *link) serve(client *net.TCPConn, addr string) {
	defer client.Close() //nolint:errcheck // both directions have ended
	connected := time.Now().Add(time.Duration(l.roundTrip.Load()))
	server, err := net.Dial("tcp", addr)
	if err != nil {
		return
	}
	defer server.Close()
	sent := make(chan struct{})
	go func() {
		defer close(sent)
		l.carry(client, server.(*net.TCPConn), connected)
	}()
	l.carry(server.(*net.TCPConn), client, connected)
	<-sent
}

// carry delivers bytes half a round trip after they were sent. Those that were sent earlier count from connected.
func (l *link) carry(from, to *net.TCPConn, connected time.Time) {
	type packet struct {
		data []byte
		due  time.Time
	}
	packets := make(chan packet, 4096)
	go func() {
		defer close(packets)
		buffer := make([]byte, 256<<10)
		for err := error(nil); err == nil; {
			var n int
			n, err = from.Read(buffer)
			l.bytes.Add(int64(n))
			delay := max(0, time.Until(connected)) + time.Duration(l.roundTrip.Load())/2
			packets <- packet{slices.Clone(buffer[:n]), time.Now().Add(delay)}
		}
	}()
	for p := range packets {
		time.Sleep(time.Until(p.due))
		if _, err := to.Write(p.data); err != nil {
			_ = errors.Join(from.Close(), to.Close()) // this resets the connection, as the receiver has done
		}
	}
	_ = to.CloseWrite() // the receiver may have left
}
