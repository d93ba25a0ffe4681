package model

import (
	"maps"

	"github.com/ringctl/ringctl/engine/ring"
)

// cortexReadOnly is Cortex's state READONLY. Such an instance is read and replaced in writes, as dskit does with an
// ACTIVE one that has the read-only flag, so the model shows and judges it as that.
const cortexReadOnly ring.State = 5

// PageState returns the state that a ring page names. UNHEALTHY replaces the state there and reads as ACTIVE, because
// the heartbeat shows it as well. An unknown name becomes a state that serves nothing.
func PageState(name string) ring.State {
	if state, ok := ring.ParseState(name); ok {
		return state
	}
	switch name {
	case "READONLY":
		return cortexReadOnly
	case "UNHEALTHY", "Unhealthy":
		return ring.Active
	}
	return -1
}

func withReadOnlyFlag(i ring.Instance) ring.Instance {
	if i.State == cortexReadOnly {
		i.State, i.ReadOnly = ring.Active, true
	}
	return i
}

// newRing builds the ring that the product uses for d. It leaves d as it is stored.
func newRing(d *ring.Desc, cfg ring.Config) *ring.Ring {
	flagged := d
	for id, i := range d.Instances {
		if i.State != cortexReadOnly {
			continue
		}
		if flagged == d {
			flagged = ring.NewDesc()
			maps.Copy(flagged.Instances, d.Instances)
		}
		flagged.Instances[id] = withReadOnlyFlag(i)
	}
	return ring.New(flagged, cfg)
}
