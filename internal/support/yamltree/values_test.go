package yamltree

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"
)

func TestDecodeNamesMistakes(t *testing.T) {
	type server struct {
		Timeout time.Duration `yaml:"timeout"`
		Port    uint16        `yaml:"port"`
		Open    *bool         `yaml:"open"`
		Addr    netip.Addr    `yaml:"addr"`
	}
	type config struct {
		Servers []server          `yaml:"servers"`
		ByName  map[string]server `yaml:"by_name"`
	}
	for text, want := range map[string]string{
		"servers: [{timeout: 1y}, {timeout: 0}]": "<nil>",
		"servers: [{timeuot: 1s}]":               "line 1: unknown key servers.timeuot; did you mean timeout?",
		"by_name: {a: {unknown: 1}}":             "unknown key by_name.a.unknown; known here: addr, open, port, timeout",
		"servers:\n- {}\n- timeout: 30":          `line 3: servers[1].timeout is "30"; use a duration with`,
		"by_name: {a: {port: 70000}}":            `by_name.a.port is "70000"; use a whole number from 0 to 65535`,
		"servers: [{addr: x, open: [1]}]":        "\nline 1: servers[0].open is a list; use true or false",
		"servers: [{addr: x}]":                   `line 1: servers[0].addr: ParseAddr("x")`,
		"by_name: 0123456789abcdef":              `by_name is "0123456789ab…"; use a block of keys`,
		"by_name: {a: {port: 1, port: 2}}":       `by_name.a: line 1: mapping key "port" already defined`,
		"[a]":                                    "the top level is a list; use a block of keys",
	} {
		var doc yaml.Node
		if err := yaml.Unmarshal([]byte(text), &doc); err != nil {
			t.Fatal(err)
		}
		got := fmt.Sprint(Decode(doc.Content[0], new(config)))
		if !strings.Contains(got, want) {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
