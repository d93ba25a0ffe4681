package gossip

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
)

func TestCall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nw, nodes := simulate(t, 2, func(i int, cfg *Config) { cfg.Instance, cfg.HTTPPort = fmt.Sprint("tempod-", i), 3200 })
		await(t, "two members", time.Minute, func() bool { return len(nodes[0].Members()) == 2 })
		if got, want := nodes[0].Members()[1].Meta, (wire.Meta{Role: wire.RoleMember, Instance: "tempod-1",
			HTTPPort: 3200}); got != want {
			t.Errorf("published %+v, want %+v", got, want)
		}
		nodes[0].HandleCalls(func(request []byte) (any, error) {
			if string(request) == `["bad"]` {
				return nil, errors.New("invalid request")
			}
			return "received " + string(request), nil
		})
		for _, tc := range []struct {
			node                 int
			label, request, want string
		}{
			{0, "test", "good", `received ["good"]`},
			{0, "test", "bad", "invalid request"},
			{0, "other", "good", "another label"},
			{1, "test", "good", "the node is starting"},
		} {
			var got string
			d := Dialer{Label: tc.label, Dial: host{nw, ip(9)}.Dial}
			if err := d.Call(t.Context(), nodes[tc.node].Addr(), []string{tc.request}, &got); err != nil {
				got = err.Error()
			}
			if !strings.Contains(got, tc.want) {
				t.Errorf("%+v: got %q", tc, got)
			}
		}
	})
}
