package source

import (
	"errors"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
)

// TestUnreachableNodesArePrintable checks the name of a node that gives no view, which reaches the terminal of an
// operator.
func TestUnreachableNodesArePrintable(t *testing.T) {
	asked := &surveyRun{names: map[string]string{}}
	asked.addAlive(&gossip.View{Nodes: []wire.Node{{Name: "evil\x1b[2J\r", Addr: "10.0.0.1:7946",
		State: wire.NodeAlive}}})
	err := transport.Failures{asked.names["10.0.0.1:7946"]: errors.New("timeout")}
	if strings.ContainsAny(err.Error(), "\x1b\r") {
		t.Errorf("%q controls the terminal", err)
	}
}
