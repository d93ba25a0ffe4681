package model

import (
	"reflect"
	"testing"
	"time"
)

func TestViewsShareACheckOnlyIfTheyDifferInHeartbeats(t *testing.T) {
	with := func(change func(*Instance)) situation {
		r := &Ring{HeartbeatTimeout: Duration(time.Minute)}
		r.Instances = []Instance{{ID: "a", State: "ACTIVE", Heartbeat: time.Unix(1, 0), serves: true}}
		change(&r.Instances[0])
		return situationOf(&judge{view: &Snapshot{contents: new(contents)}, ring: r})
	}
	for name, c := range map[string]struct {
		change func(*Instance)
		shared bool
	}{
		"a later heartbeat":   {func(i *Instance) { i.Heartbeat, i.HeartbeatAge = time.Unix(2, 0), 5 }, true},
		"a timed-out one":     {func(i *Instance) { i.HeartbeatAge = Duration(time.Hour) }, false},
		"failing calls":       {func(i *Instance) { i.refuses = true }, false},
		"an uncertain health": {func(i *Instance) { i.uncertain = true }, false},
		"another readiness":   {func(i *Instance) { i.Readiness = NotReady }, false},
	} {
		if got := reflect.DeepEqual(with(c.change), with(func(*Instance) {})); got != c.shared {
			t.Errorf("%s: got a shared check: %t, want %t", name, got, c.shared)
		}
	}
}
