package model

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/product"
)

// Value returns the setting under a path such as "server.grpc_listen_port"; nil if there is none.
func (c ServerConfig) Value(path string) any {
	dot := strings.LastIndexByte(path, '.')
	if dot < 0 {
		return c[path]
	}
	block, _ := c.block(path[:dot])
	return block[path[dot+1:]]
}

// Text returns a string or an integer as text; "" if it is missing or zero.
func (c ServerConfig) Text(path string) string {
	v := c.Value(path)
	if n, ok := v.(int); ok && n != 0 {
		return strconv.Itoa(n)
	}
	text, _ := v.(string)
	return text
}

// Duration returns a duration; zero if it is missing or invalid.
func (c ServerConfig) Duration(path string) time.Duration { return product.Duration(c.Value(path)) }

// Ring returns the settings of the ring under a key; nil if there are none.
func (c ServerConfig) Ring(key string) ServerConfig {
	block, _ := c.block(c.ringPath(key))
	return block
}

func (c ServerConfig) ringPath(key string) string {
	for _, path := range product.ConfigSections(key) {
		if _, ok := c.block(path); ok {
			return path
		}
	}
	return ""
}

// ConfigPaths lists the paths under which servers have the settings of rings.
func ConfigPaths() []string {
	var out []string
	for _, p := range product.All() {
		for i := range p.Rings {
			out = append(out, p.Rings[i].Config...)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// identity is the entry that a process registers in a ring. Unknown parts are "".
type identity struct{ id, host, port, zone string }

func (p *Process) identity(key string) identity {
	c := p.Config
	spec := specOf(p.Product, key)
	path := c.ringPath(key)
	serverPort := c.Text("server.grpc_listen_port")
	if spec.RegistersHTTPPort {
		serverPort = c.Text("server.http_listen_port")
	}
	if parent, ok := strings.CutSuffix(path, "lifecycler.ring"); ok {
		at := parent + "lifecycler."
		return identity{c.Text(at + "id"), c.Text(at + "address"),
			cmp.Or(c.Text(at+"port"), serverPort), c.Text(at + "availability_zone")}
	}
	at := path + ".instance_"
	own := identity{c.Text(at + "id"), c.Text(at + "addr"), c.Text(at + "port"), c.Text(at + "availability_zone")}
	if own.id == "" || spec.TakesWrites { // instances that receive no calls may register any port
		own.port = cmp.Or(own.port, serverPort)
	}
	return own
}
