package probe

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"net"
	"strconv"
	"strings"
	"sync"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
)

// Label returns the cluster label from the configuration of one of the first seeds; "" if none serves it.
func (pr *Prober) Label(ctx context.Context, seeds []string) (string, error) {
	for _, seed := range seeds[:min(len(seeds), 3)] {
		host, _, err := net.SplitHostPort(seed)
		if err != nil {
			return "", err
		}
		port := cmp.Or(pr.podPort(host), pr.HTTPPort, DefaultHTTPPort)
		cfg, err := pr.serverConfig(ctx, pr.baseURLs(net.JoinHostPort(host, strconv.Itoa(port)))...)
		if err == nil {
			return cfg.ClusterLabel(), nil
		}
	}
	return "", nil
}

// serverConfig downloads the configuration of a server from the first of its base URLs that responds. It tries the
// pages of all products.
func (pr *Prober) serverConfig(ctx context.Context, bases ...string) (model.ServerConfig, error) {
	var errs []error
	paths := product.Collect(product.All(), func(p *product.Product) []string { return []string{p.ConfigPage} })
	for _, base := range bases {
		for _, path := range paths {
			body, err := pr.Net.Get(ctx, strings.TrimSuffix(base, "/")+path)
			var cfg model.ServerConfig
			if err == nil {
				cfg, err = parseServerConfig(body)
			}
			if err == nil {
				return cfg, nil
			}
			if errs = append(errs, err); transport.Refused(err) {
				break
			}
		}
	}
	return nil, errors.Join(errs...)
}

// productOf returns the product of a configuration; "" if it is unknown.
func productOf(cfg model.ServerConfig) string {
	return product.Recognize(func(mark string) bool {
		_, isSection := cfg[mark]
		return isSection || cfg.Value(mark) != nil
	})
}

// The settings that ringctl reads besides those that the descriptions of the products name: of the process, and of
// each ring.
const (
	processSettings = `target server.grpc_listen_port server.http_listen_port tls.nodes_authenticated
memberlist.cluster_label memberlist.advertise_addr memberlist.advertise_port memberlist.bind_port
memberlist.left_ingesters_timeout ingest.kafka.address ingest.kafka.topic ingest.kafka.sasl_username
block_builder.instance_id block_builder.assigned_partitions block_builder.partitions_per_instance
block_builder.consume_cycle_duration multitenancy_enabled`
	ringSettings = `heartbeat_timeout replication_factor single_copy_alone zone_awareness_enabled excluded_zones
instance_id instance_addr instance_port instance_availability_zone
min_partition_owners_count min_partition_owners_duration delete_inactive_partition_after
kvstore.prefix kvstore.store kvstore.multi.primary kvstore.consul.host kvstore.etcd.endpoints`
)

// settingTree holds the wanted keys of a section. Nil wants all of them.
type settingTree map[string]settingTree

func (t settingTree) add(path string) {
	key, rest, nested := strings.Cut(path, ".")
	if !nested {
		t[key] = nil
		return
	}
	if t[key] == nil {
		t[key] = settingTree{}
	}
	t[key].add(rest)
}

var wantedSettings = sync.OnceValue(func() settingTree {
	t := settingTree{}
	for _, p := range product.All() {
		section, _, _ := strings.Cut(p.Mark, ".")
		t[section] = settingTree{}
	}
	for _, path := range append(strings.Fields(processSettings), product.Settings()...) {
		t.add(path)
	}
	for _, ring := range model.ConfigPaths() {
		for path := range strings.FieldsSeq(ringSettings) {
			t.add(ring + "." + path)
		}
		if parent, ok := strings.CutSuffix(ring, "lifecycler.ring"); ok {
			for _, key := range []string{"id", "address", "port", "availability_zone"} {
				t.add(parent + "lifecycler." + key)
			}
		}
	}
	return t
})

// parseServerConfig decodes the wanted settings of a configuration page. It drops other lines by their indentation
// first: decoding the thousands of settings of each process would take most of the time of a command. That also drops
// the title of Tempo's page.
func parseServerConfig(page []byte) (model.ServerConfig, error) {
	return parseSettings(page, wantedSettings())
}

// anyKey stands for all keys of a section in a [settingTree].
const anyKey = "*"

func parseSettings(page []byte, tree settingTree) (model.ServerConfig, error) {
	type section struct {
		indent  int
		keys    settingTree
		dropped bool
	}
	open := []section{{indent: -1, keys: tree}}
	var kept []byte
	for line := range bytes.Lines(page) {
		text := bytes.TrimSpace(line)
		if len(text) == 0 {
			continue
		}
		indent := len(line) - len(bytes.TrimLeft(line, " "))
		if bytes.HasPrefix(text, []byte("- ")) {
			indent++ // the items of a list may start below its key
		}
		for indent <= open[len(open)-1].indent {
			open = open[:len(open)-1]
		}
		if parent := open[len(open)-1]; !parent.dropped && parent.keys != nil {
			key, _, _ := bytes.Cut(text, []byte(":"))
			keys, wanted := parent.keys[string(key)]
			if !wanted {
				keys, wanted = parent.keys[anyKey]
			}
			open = append(open, section{indent, keys, !wanted})
		}
		if !open[len(open)-1].dropped {
			kept = append(kept, line...)
		}
	}
	var cfg map[string]any
	if err := yaml.Unmarshal(kept, &cfg); err != nil {
		return nil, err
	}
	if len(cfg) == 0 {
		return nil, errors.New("the page is not the configuration of a server")
	}
	return cfg, nil
}
