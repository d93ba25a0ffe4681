package assembly

import (
	"fmt"
	"log/slog"
	"net"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/rings"
)

// The machine has a NAT interface, whose address all machines share, and one that reaches the other machines.
func TestOneSettingChoosesBothAddresses(t *testing.T) {
	nat, lan := &net.IPNet{IP: net.ParseIP("10.0.2.15")}, &net.IPNet{IP: net.ParseIP("10.9.0.1")}
	addrs := map[string][]net.Addr{"": {nat, lan}, "eth0": {nat}, "eth1": {lan}}
	resolve := func(host string) []net.IP { return []net.IP{net.ParseIP(strings.Replace(host, "lan", "10.9.0.1", 1))} }
	for text, want := range map[string]string{
		"{}":                              `rings "" 0, gossip ""`,
		"instance: {addr: 10.9.0.1}":      `rings "10.9.0.1" 0, gossip "10.9.0.1"`,
		"instance: {addr: 'lan:9096'}":    `rings "lan" 9096, gossip "10.9.0.1"`,
		"instance: {addr: '[::1]:9096'}":  `rings "::1" 9096, gossip ""`,
		"instance: {addr: 'fd00::1'}":     `rings "fd00::1" 0, gossip ""`,
		"instance: {addr: 192.0.2.1}":     `rings "192.0.2.1" 0, gossip ""`,
		"instance: {addr: 'lan:grpc'}":    "refused",
		"instance: {addr: 'http://lan'}":  "refused",
		"instance: {addr: 'lan:1:2'}":     "refused",
		"instance: {addr: '10.9.0.1/24'}": "refused",

		"instance: {interface_names: [en0, eth1]}":                                `rings "10.9.0.1" 0, gossip "10.9.0.1"`,
		"instance: {interface_names: [en0]}":                                      `rings "" 0, gossip ""`,
		"{instance: {addr: 10.9.0.1}, memberlist: {advertise_addr: 192.0.2.1}}":   `rings "10.9.0.1" 0, gossip "192.0.2.1"`,
		"{instance: {addr: 10.9.0.1}, memberlist: {bind_addr: [10.0.2.15]}}":      `rings "10.9.0.1" 0, gossip ""`,
		"{instance: {interface_names: [eth1]}, memberlist: {bind_addr: ['::1']}}": `rings "" 0, gossip ""`,
		"ingester: {lifecycler: {interface_names: [eth1], port: 9096}}":           `rings "10.9.0.1" 9096, gossip "10.9.0.1"`,
		"live_store: {ring: {instance_port: 9096}}":                               `rings "" 0, gossip ""`,
	} {
		cfg := config.Default(config.TargetIngester, t.TempDir())
		must(t, config.Parse(&cfg, []byte(text)))
		inRings, inGossip := rings.ChooseHosts(&cfg, func(name string) []net.Addr { return addrs[name] }, resolve,
			slog.New(slog.DiscardHandler))
		_, port := config.Announced(&cfg)
		got := fmt.Sprintf("rings %q %d, gossip %q", inRings, port, inGossip)
		if strings.Contains(fmt.Sprint(cfg.Validate()), "instance.addr") {
			got = "refused"
		}
		if got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}
