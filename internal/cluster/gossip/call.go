package gossip

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"

	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
)

// Limits of a call, in bytes.
const (
	maxCallRequest  = 256 << 10
	maxCallResponse = 32 << 20
)

// A CallHandler returns the response to a JSON request. It must return within two seconds.
type CallHandler func(request []byte) (response any, err error)

// callResponse is the result of a call on the wire.
type callResponse struct {
	Result any    `json:"result,omitempty"`
	Error  string `json:"error,omitempty"`
}

// HandleCalls sets the handler of [Dialer.Call]. Callers pass the same checks as nodes: the label and TLS.
func (c *Cluster) HandleCalls(h CallHandler) { c.transport.calls.Store(&h) }

// Call is [Dialer.Call] with the label and the certificates of this node.
func (c *Cluster) Call(ctx context.Context, addr string, request, result any) error {
	return c.dialer().Call(ctx, addr, request, result)
}

// serveCall reads a request from in and writes the response to conn.
func (t *transport) serveCall(conn net.Conn, in io.Reader, envelope wire.Envelope) error {
	body, err := envelope.OpenStream(in, true)
	if err != nil {
		return err
	}
	var request json.RawMessage
	if err := json.NewDecoder(io.LimitReader(body, maxCallRequest)).Decode(&request); err != nil {
		return err
	}
	var response callResponse
	if h := t.calls.Load(); h == nil {
		response.Error = "the node is starting"
	} else if response.Result, err = (*h)(request); err != nil {
		response = callResponse{Error: err.Error()}
	}
	return json.NewEncoder(conn).Encode(response)
}

// Call sends a request to the node at addr and decodes its response into result. Call only nodes whose [wire.Meta] has
// an instance: others log an error.
func (d Dialer) Call(ctx context.Context, addr string, request, result any) error {
	ctx, cancel := context.WithTimeout(ctx, d.timeout())
	defer cancel()
	body, err := json.Marshal(request)
	if err != nil {
		return err
	}
	conn, err := d.openAs(ctx, wire.ConnCall, addr, body)
	if err != nil {
		return fmt.Errorf("call %s: %w", addr, err)
	}
	defer conn.Close()
	defer closeOnCancel(ctx, conn)()
	response := callResponse{Result: result}
	line, err := bufio.NewReader(io.LimitReader(conn, maxCallResponse)).ReadBytes('\n')
	if err == nil {
		err = json.Unmarshal(line, &response)
	}
	if err != nil {
		return fmt.Errorf("call %s: %w", addr, d.explain(ctx, err))
	}
	if response.Error != "" {
		return fmt.Errorf("call %s: %s", addr, response.Error)
	}
	return nil
}
