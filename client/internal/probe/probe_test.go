package probe

import (
	"fmt"
	"testing"

	"github.com/ringctl/ringctl/client/model"
)

func TestParseServerConfig(t *testing.T) {
	for _, tc := range []struct{ page, product, path, want string }{
		{"GET /status/config\n---\nmetrics_generator:\n    other: 1\ntarget: querier\n", "tempo", "target", "querier"},
		{"activity_tracker:\n  a: b\nblocks_storage:\n  a: b\ningester:\n  ring:\n    replication_factor: 5\n",
			"mimir", "ingester.ring.replication_factor", "5"},
		{"schema_config:\n  configs:\n  - from: x\n    target: y\ntarget: write\n", "loki", "target", "write"},
		{"blocks_storage: {}\nruler:\n ring:\n  kvstore:\n   etcd:\n    endpoints:\n    - a:1\n    - b:2\n    password: x\n",
			"cortex", "ruler.ring.kvstore.etcd", "map[endpoints:[a:1 b:2]]"},
		{"text: |\n  target: wrong\n\n  [\nmetrics_generator: {}\ntls:\n  nodes_authenticated: false", "tempod",
			"target", "<nil>"},
	} {
		cfg, err := parseServerConfig([]byte(tc.page))
		if got := fmt.Sprint(cfg.Value(tc.path)); err != nil || got != tc.want || productOf(cfg) != tc.product {
			t.Errorf("%q: got %s of %q, %v; want %s of %q", tc.page, got, productOf(cfg), err, tc.want, tc.product)
		}
	}
	for _, page := range []string{"", "<html>\n<p>target: all</p>", "target: ["} {
		if cfg, err := parseServerConfig([]byte(page)); err == nil {
			t.Errorf("%q: got %v, want an error", page, cfg)
		}
	}
}

// TestRoute checks that addresses are not probed where they may belong to unrelated hosts.
func TestRoute(t *testing.T) {
	for _, tc := range []struct {
		entry, host string
		want        bool
	}{
		{"127.0.0.1:7946", "127.0.0.2", true},
		{"127.0.0.1:7946", "198.51.100.2", false},
		{"198.51.100.1:7946", "198.51.100.2", true},
		{"198.51.100.1:7946", "127.0.0.1", false},
	} {
		s := &model.Snapshot{Addr: tc.entry, Nodes: []model.Node{{Addr: tc.host + ":7946"}}}
		if got := routeTo([]*model.Snapshot{s}).reaches(tc.host); got != tc.want {
			t.Errorf("%s through %s: got %t, want %t", tc.host, tc.entry, got, tc.want)
		}
	}
}
