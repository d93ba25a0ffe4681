package command

import (
	"encoding/json"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unicode"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// hostile is a name that forges a line, controls the terminal and runs a command in a shell.
const hostile = "x\nFORGED\x1b]52;c;aGFjaw==\x07\x9b2J\u202e;$(touch pwned)"

// hostileMember serves a view with hostile names and invalid times, as any node of the cluster can send it.
func hostileMember(t *testing.T) string {
	t.Helper()
	const far = 1 << 40 // seconds, beyond the year 9999
	now := time.Now().Unix()
	d := ring.NewDesc()
	for i, id := range []string{hostile, "b" + hostile, "future", "c"} {
		d.Instances[id] = ring.Instance{ID: id, Addr: hostile, Zone: hostile, Timestamp: now - int64(i)*400, RegisteredTimestamp: now, Tokens: []uint32{uint32(i) << 30}}
	}
	future := d.Instances["future"]
	future.Timestamp, future.RegisteredTimestamp, future.ReadOnlyUpdatedTimestamp = far, far, far
	d.Instances["future"] = future
	p := partition.NewDesc()
	p.Partitions[0] = partition.Partition{ID: 0, State: partition.Active, StateTimestamp: far, Tokens: []uint32{7}}
	p.Owners[hostile] = partition.Owner{OwnedPartition: 0, State: partition.OwnerActive, UpdatedTimestamp: far}
	p.Owners["orphan"+hostile] = partition.Owner{OwnedPartition: 9, State: partition.OwnerActive, UpdatedTimestamp: now}
	state := wire.AppendState(nil,
		wire.Pair{Key: "collectors/ring", Codec: ring.Codec, Value: ring.EncodeValue(d)},
		wire.Pair{Key: "collectors/livestore-partitions", Codec: partition.Codec, Value: partition.EncodeValue(p)},
		wire.Pair{Key: hostile, Codec: ring.Codec, Value: ring.EncodeValue(d)},
		wire.Pair{Key: "z" + hostile, Codec: hostile, Value: []byte("?")})
	response := append([]byte{wire.MsgPushPull}, "\x83\xa5Nodes\x00\xacUserStateLen"...)
	response = append(append(response, 0xcd, byte(len(state)>>8), byte(len(state))), "\xa4Join\xc2"...)
	response = append(response, state...)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			request := make([]byte, 4096)
			n, _ := c.Read(request)
			if n > 1 && request[1] == wire.MsgPushPull {
				_, _ = c.Write(response) // the command fails without it
			} else {
				_, _ = c.Write([]byte("\x02\x81\xa5SeqNo\x01"))
			}
			c.Close()
		}
	}()
	return l.Addr().String()
}

// TestHostileRing runs every command that reads a cluster on hostile names.
func TestHostileRing(t *testing.T) {
	seed := hostileMember(t)
	for _, line := range []string{
		"status", "status --all-views", "status --keys", "status --format nagios", "status --format prometheus",
		"members", "members ingester", "members ingester --tokens", "members ingester --ring-map", "members --gossip",
		"partitions", "partitions --owners", "views", "doctor", "doctor --repair", "doctor --fail-on warning",
		"explain quorum ingester", "explain member ingester c", "explain partition 0", "lookup 0123456789abcdef0123456789abcdef",
		"can-stop c", "can-stop HOSTILE", "simulate ingester --lose c", "simulate ingester --lose HOSTILE", "wait --for=healthy --max 1ms",
		"forget ingester HOSTILE --dry-run", "forget ingester --state unhealthy --dry-run", "partition owner remove HOSTILE --dry-run",
		"partition drain 0 --dry-run", "plan create forget ingester HOSTILE --file PLAN",
	} {
		for _, format := range []string{"wide", "json"} {
			args := strings.Fields(line)
			for i := range args {
				args[i] = strings.NewReplacer("HOSTILE", model.Printable(hostile), "PLAN", filepath.Join(t.TempDir(), "plan")).Replace(args[i])
			}
			if !strings.Contains(line, "--format") {
				args = append(args, "-o", format)
			}
			env, out, errs := testEnv(append(args, "--seeds", seed)...)
			code := Run(t.Context(), env)
			if code == 2 && line != "status --format nagios" { // where it means CRITICAL
				t.Errorf("%s: usage error: %s", line, errs)
			}
			for name, text := range map[string]string{"stdout": out.String(), "stderr": errs.String()} {
				if i := strings.IndexFunc(text, func(r rune) bool { return r != '\n' && !unicode.IsPrint(r) }); i >= 0 {
					t.Errorf("%s -o %s: %s has a control character: %q", line, format, name, text[max(i-60, 0):min(i+20, len(text))])
				}
				if strings.Contains(text, "\nFORGED") || strings.HasPrefix(text, "FORGED") {
					t.Errorf("%s -o %s: a name forges a line of %s", line, format, name)
				}
			}
			if format == "json" && out.Len() > 0 && !strings.Contains(line, "--format") && !json.Valid(out.Bytes()) {
				t.Errorf("%s: invalid JSON: %.300s", line, out)
			}
		}
	}
}
