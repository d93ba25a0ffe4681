package assembly

import (
	"fmt"
	"net"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/admin/ringadmin"
	"github.com/ringctl/ringctl/engine/internal/app/buckets"
)

// ReadyLine lists the addresses of this process, for people and for programs that start tempod: fields of the form
// name=value after "tempod ready".
func (e *Engine) ReadyLine() string {
	var b strings.Builder
	b.WriteString("tempod ready")
	for _, f := range e.facts() {
		fmt.Fprintf(&b, " %s=%s", f.Name, f.Value)
	}
	return b.String()
}

// Addr returns the address of a listener by its name in [Engine.ReadyLine], or "" if there is no such listener.
func (e *Engine) Addr(listener string) string {
	for _, f := range e.facts() {
		if f.Name == listener && f.Name != "target" && f.Name != "data" {
			return f.Value
		}
	}
	return ""
}

// facts returns the target, the addresses and the place of the blocks.
func (e *Engine) facts() []ringadmin.Fact {
	facts := []ringadmin.Fact{{Name: "target", Value: e.cfg.Target}, {Name: "http", Value: e.ports.HTTP.Addr().String()},
		{Name: "grpc", Value: e.ports.GRPC.Addr().String()}}
	listens := func(name string, a net.Addr) {
		if a != nil {
			facts = append(facts, ringadmin.Fact{Name: name, Value: a.String()})
		}
	}
	if e.ports.Admin != nil {
		listens("admin", e.ports.Admin.Addr())
	}
	if e.rings.Cluster != nil {
		facts = append(facts, ringadmin.Fact{Name: "gossip", Value: e.rings.Cluster.Addr()})
	}
	if e.receiver != nil {
		e.receiver.EachAddr(listens)
	}
	return append(facts, ringadmin.Fact{Name: "data", Value: buckets.Address(&e.cfg.Storage.Trace.BucketConfig)})
}
