package cli

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/app/config"
)

func TestHostsOfListeners(t *testing.T) {
	const written = "server: {http_listen_address: 127.0.0.2}\n" +
		"distributor: {receivers: {otlp: {protocols: {grpc: {endpoint: '127.0.0.3:4317'}}}}}"
	for _, c := range []struct {
		name, file string
		inImage    bool
		want       string // the hosts of the API, of OTLP/gRPC and of the gRPC port
	}{
		{"any file", "backend_worker: {compaction: {block_retention: 48h}}", false,
			"127.0.0.1|127.0.0.1:4317|127.0.0.1"},
		{"open API", "server: {http_listen_address: 0.0.0.0}", false, "0.0.0.0|127.0.0.1:4317|127.0.0.1"},
		{"cluster", "memberlist: {join_members: [seed]}", false, "|:4317|"},
		{"image", "", true, "0.0.0.0|0.0.0.0:4317|127.0.0.1"},
		{"image with addresses", written, true, "127.0.0.2|127.0.0.3:4317|127.0.0.1"},
		{"image with a local cluster", "memberlist: {bind_addr: [127.0.0.2]}", true,
			"127.0.0.2|127.0.0.2:4317|127.0.0.2"},
	} {
		file := t.TempDir() + "/tempod.yaml"
		write(t, file, c.file)
		env := func(name string) (string, bool) {
			if c.inImage && name == "TEMPOD_LISTEN_ADDRESS" {
				return "0.0.0.0", true
			}
			return "", false
		}
		o, err := parseArgs([]string{"--config.file", file}, env, io.Discard)
		if err != nil {
			t.Fatal(err)
		}
		got := fmt.Sprintf("%s|%s|%s", cmp.Or(o.config.Server.HTTPAddress, o.config.APIHost()),
			config.Listeners(&o.config)[0].Address, o.config.ListenHost())
		if got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestListenAddressWithoutEffectIsRefused(t *testing.T) {
	args := []string{"--listen.address=0.0.0.0", "--memberlist.bind-addr=127.0.0.1"}
	_, err := parseArgs(args, noVariables, io.Discard)
	if err == nil || !strings.Contains(err.Error(), "server.http_listen_address") {
		t.Errorf("got the error %v, want one that names the setting to use", err)
	}
}
