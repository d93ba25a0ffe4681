package model

import (
	"maps"

	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// PageState returns the state that a ring page names. UNHEALTHY replaces the state there and reads as ACTIVE, because
// the heartbeat shows it as well. An unknown name becomes a state that serves nothing.
func PageState(name string) ring.State {
	if state, ok := ring.ParseState(name); ok {
		return state
	}
	switch name {
	case product.ReadOnlyStateName:
		return product.ReadOnlyState
	case "UNHEALTHY", "Unhealthy":
		return ring.Active
	}
	return -1
}

// StateName returns the name of the state of an entry.
func StateName(state ring.State) string {
	if state == product.ReadOnlyState {
		return product.ReadOnlyStateName
	}
	return state.String()
}

// withReadOnlyFlag returns an entry in the state READONLY as an ACTIVE one with the read-only flag, which means the
// same.
func withReadOnlyFlag(i ring.Instance) ring.Instance {
	if i.State == product.ReadOnlyState {
		i.State, i.ReadOnly = ring.Active, true
	}
	return i
}

// newRing builds the ring that the product uses for d. It leaves d as it is stored.
func newRing(d *ring.Desc, cfg ring.Config) *ring.Ring {
	flagged := d
	for id, i := range d.Instances {
		if i.State != product.ReadOnlyState {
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
