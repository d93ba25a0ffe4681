package model_test

import (
	"encoding/json"
	"math"
	"os/exec"
	"strings"
	"testing"
	"unicode"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

var hostileNames = []string{"\x1b]52;c;aGk=\a", "a\nOK forged line", "\xff\xfe", "x\u202egpj", "a b; rm -rf /", "$(id)", "`id`", "it's", "--force", "", `a\x1b`, `ingester\x2d0`}

func FuzzPrintable(f *testing.F) {
	for _, n := range hostileNames {
		f.Add(n)
	}
	f.Fuzz(func(t *testing.T, name string) {
		p := model.Printable(name)
		if strings.ContainsFunc(p, func(r rune) bool { return !unicode.IsPrint(r) }) || model.Printable(p) != p {
			t.Errorf("%q becomes %q", name, p)
		}
		if raw := model.Raw(p); raw != name && !strings.Contains(name, `\x`) {
			t.Errorf("%q is restored as %q", name, raw)
		}
	})
}

// TestCommandInShell lets a shell parse suggested commands.
func TestCommandInShell(t *testing.T) {
	for _, name := range hostileNames {
		if strings.Contains(name, "\xff") {
			continue
		}
		cmd := model.Command("forget", []string{"ingester", name}, "--dry-run")
		out, err := exec.Command("sh", "-c", `ringctl() { printf '%s|' "$@"; }; `+cmd).Output()
		want := "forget|ingester|" + name + "|--dry-run|"
		if strings.HasPrefix(name, "-") {
			want = "forget|--dry-run|--|ingester|" + name + "|"
		}
		if err != nil || string(out) != want {
			t.Errorf("%s gives %q, %v", cmd, out, err)
		}
	}
}

// TestHostileRing builds a snapshot of names and times that an attacker can gossip, and looks for anything unprintable in it.
func TestHostileRing(t *testing.T) {
	d := ring.NewDesc()
	p := &partition.Desc{Partitions: map[int32]partition.Partition{}, Owners: map[string]partition.Owner{}}
	for i, n := range hostileNames {
		at := []int64{noon.Unix(), math.MaxInt64, math.MinInt64, 1 << 40}[i%4]
		d.Instances[n] = ring.Instance{ID: n, Addr: n, Zone: n, Timestamp: at, RegisteredTimestamp: at, ReadOnlyUpdatedTimestamp: at, Tokens: []uint32{uint32(i)}}
		p.Owners[n] = partition.Owner{OwnedPartition: int32(i), State: partition.OwnerActive, UpdatedTimestamp: at}
		p.Partitions[int32(i)] = partition.Partition{ID: int32(i), State: partition.Active, StateTimestamp: at, StateChangeLockedTimestamp: at}
	}
	v := &gossip.View{From: "10.0.0.1:7946", At: noon}
	for _, n := range hostileNames {
		v.Nodes = append(v.Nodes, wire.Node{Name: n, Addr: n, Meta: wire.Meta{Zone: n}})
		v.Pairs = append(v.Pairs, wire.Pair{Key: "r/" + n, Codec: ring.Codec, Value: ring.EncodeValue(d)},
			wire.Pair{Key: "p/" + n, Codec: partition.Codec, Value: partition.EncodeValue(p)}, wire.Pair{Key: n, Codec: n,
				Value: []byte(n)})
	}
	s := model.Build(v, model.Options{})
	text, err := json.Marshal(s)
	if err != nil {
		t.Fatal(err)
	}
	if strings.ContainsFunc(string(text), func(r rune) bool { return !unicode.IsPrint(r) }) || strings.Contains(string(text), `\u00`) || strings.Contains(string(text), `\n`) {
		t.Errorf("unprintable text in %.300s", text)
	}
	if again := s.WithFailed(nil); len(again.Rings) != len(s.Rings) || again.Rings[0].Instances[3].ID != s.Rings[0].Instances[3].ID {
		t.Error("names change when a snapshot is judged again")
	}
	for _, n := range hostileNames[:4] {
		if _, ok := model.RawRing(s.Desc(s.Rings[0].Key)).Instances[n]; !ok {
			t.Errorf("%q is not restored", n)
		}
	}
}
