package model

import (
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
