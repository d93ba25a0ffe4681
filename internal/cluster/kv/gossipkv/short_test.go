package gossipkv

import (
	"reflect"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

func entryAt(at int64, edit func(*ring.Instance)) Ring {
	i := ring.Instance{ID: "a", Addr: "a:1", Timestamp: at, Tokens: []uint32{1, 2}}
	i.Versions = map[uint64]uint64{ring.MarkFactor: 3}
	if edit != nil {
		edit(&i)
	}
	return Ring{Desc: &ring.Desc{Instances: map[string]ring.Instance{"a": i}}}
}

// An outdated entry with a new time would win over the change that its node has missed.
func TestAShortHeartbeatRenewsOnlyTheSameEntry(t *testing.T) {
	sent := entryAt(20, nil)
	at, hash, _ := sent.Stamp("a")
	if got := entryAt(10, nil).Renewed("a", at, hash); !reflect.DeepEqual(got, sent) {
		t.Errorf("the same entry: got %+v, want %+v", got, sent.Desc)
	}
	for name, edit := range map[string]func(*ring.Instance){
		"a tombstone":     func(i *ring.Instance) { i.State = ring.Left },
		"other tokens":    func(i *ring.Instance) { i.Tokens[1]++ },
		"another address": func(i *ring.Instance) { i.Addr = "b:1" },
		"another mark":    func(i *ring.Instance) { i.Versions[ring.MarkFactor] = 1 },
		"read-only":       func(i *ring.Instance) { i.ReadOnly = true },
		"a newer entry":   func(i *ring.Instance) { i.Timestamp = 30 },
	} {
		if got := entryAt(10, edit).Renewed("a", at, hash); got != nil {
			t.Errorf("%s: got %+v, want nothing", name, got)
		}
	}
}

func TestTheEndOfAChoiceOfTokensCanWaitButIsSentWhole(t *testing.T) {
	isNew := func(i *ring.Instance) { i.Versions[ring.MarkNew] = 7 }
	for name, c := range map[string]struct {
		edit         func(*ring.Instance)
		waits, short bool
	}{
		"a heartbeat":           {isNew, true, true},
		"the end of the choice": {nil, true, false},
		"the end, and LEAVING":  {func(i *ring.Instance) { i.State = ring.Leaving }, false, false},
	} {
		change := entryAt(10, isNew).Merge(entryAt(20, c.edit), false, time.Unix(20, 0)).(Ring)
		_, _, same := change.Stamp("a")
		if waits := change.OnlyHeartbeats(); waits != c.waits || (waits && same) != c.short {
			t.Errorf("%s: got waits %t, short %t; want %t, %t", name, waits, waits && same, c.waits, c.short)
		}
	}
}
