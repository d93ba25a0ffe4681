package kube

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
)

// behindProxy reports whether kubectl reaches the API server of a context through an HTTP or SOCKS proxy.
// `kubectl proxy` uses such a proxy for its requests, but not for the connections that it upgrades.
func (k *Kubectl) behindProxy(kubeContext string) bool {
	// If this fails, so does the next call of kubectl, which reports why.
	out, _ := k.command(kubeContext, "config", "view", "--minify", "--output=jsonpath={..server} {..proxy-url}").Output()
	server, configured, _ := strings.Cut(string(out), " ")
	u, err := url.Parse(server)
	if err != nil || configured != "" {
		return configured != ""
	}
	fromEnvironment, _ := http.ProxyFromEnvironment(&http.Request{URL: u}) // an invalid one is kubectl's to report
	return fromEnvironment != nil
}

// portForward connects to a port of a pod through a `kubectl port-forward` of its own, which ends with the connection.
// That is slower than [forward], but works with every kubeconfig.
func (k *Kubectl) portForward(ctx context.Context, t Target, pod, port string) (net.Conn, error) {
	cmd := k.command(t.Context, "port-forward", "--namespace="+t.Namespace, "--address=127.0.0.1", "pod/"+pod, ":"+port)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	stdout, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return nil, failure("port-forward", err, "")
	}
	end := sync.OnceValue(func() string {
		_ = cmd.Process.Kill() // it may have ended
		_ = cmd.Wait()         // its messages tell more than its exit code
		return stderr.String()
	})
	defer context.AfterFunc(ctx, func() { end() })()
	line, err := bufio.NewReader(stdout).ReadString('\n') // "Forwarding from 127.0.0.1:41017 -> 7946"
	addr, _, _ := strings.Cut(strings.TrimPrefix(line, "Forwarding from "), " ")
	var local net.Conn
	if err == nil {
		local, err = new(net.Dialer).DialContext(ctx, "tcp", addr)
	}
	if err != nil {
		return nil, errors.Join(ctx.Err(), failure("port-forward", err, end()))
	}
	return &processConn{Conn: local, end: end}, nil
}

// processConn is a connection through a process of kubectl. end stops that process and returns its messages.
type processConn struct {
	net.Conn
	end func() string
}

// Read returns the reason if the pod could not be reached.
func (c *processConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	var network net.Error
	if errors.Is(err, io.EOF) || (errors.As(err, &network) && !network.Timeout()) {
		if messages := c.end(); strings.Contains(messages, "connection refused") {
			return n, forwardError(messages)
		}
	}
	return n, err
}

// CloseWrite tells the pod that nothing more follows.
func (c *processConn) CloseWrite() error { return c.Conn.(*net.TCPConn).CloseWrite() }

// Close ends the connection and its process.
func (c *processConn) Close() error {
	defer c.end()
	return c.Conn.Close()
}
