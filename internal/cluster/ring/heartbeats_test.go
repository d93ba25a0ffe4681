package ring

import (
	"testing"
	"time"
)

func TestOnlyHeartbeats(t *testing.T) {
	entry := func(at int64, s State) Instance {
		return Instance{ID: "a", Addr: "a:1", Timestamp: at, State: s, Tokens: []uint32{1, 2}}
	}
	now := time.Unix(100, 0)
	for name, c := range map[string]struct {
		in       *Desc
		localCAS bool
		want     bool
	}{
		"heartbeat":       {&Desc{Instances: map[string]Instance{"a": entry(2, Active)}}, false, true},
		"state":           {&Desc{Instances: map[string]Instance{"a": entry(2, Leaving)}}, false, false},
		"new instance":    {&Desc{Instances: map[string]Instance{"c": entry(2, Active)}}, false, false},
		"other removed":   {&Desc{Instances: map[string]Instance{"a": entry(2, Active)}}, true, false},
		"local heartbeat": {&Desc{Instances: map[string]Instance{"a": entry(2, Active), "b": entry(1, Active)}}, true, true},
	} {
		cur := &Desc{Instances: map[string]Instance{"a": entry(1, Active), "b": entry(1, Active), "gone": entry(1, Left)}}
		if got := OnlyHeartbeats(cur, c.in, c.localCAS); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
		if Merge(cur, c.in, c.localCAS, now) == nil {
			t.Errorf("%s: no change", name)
		}
	}
}
