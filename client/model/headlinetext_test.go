package model

import "testing"

// An INACTIVE partition may lose its owners while an ACTIVE partition may not. The headline must say so even if other
// components have no margin.
func TestTheMarginNamesEachComponentWithALimit(t *testing.T) {
	liveStores := &Leeway{MayStop: []string{"a-1", "b-1"}, Refused: []string{"a-0", "b-0"}}
	ingesters := &Leeway{MayStop: []string{"i-0"}, Refused: []string{"i-1"}}
	for want, h := range map[string]Headline{
		", but cannot lose a-0 or b-0": {
			NoMargin: []string{"live-store"},
			limited:  map[string]*Leeway{"live-store": liveStores},
		},
		", but cannot lose any distributor or querier, nor some live-stores": {
			NoMargin: []string{"distributor", "live-store", "querier"},
			limited:  map[string]*Leeway{"live-store": liveStores},
		},
		", but cannot lose i-1, and cannot lose some live-stores": {
			NoMargin: []string{"ingester", "live-store"},
			limited:  map[string]*Leeway{"ingester": ingesters, "live-store": liveStores},
		},
	} {
		h.parts = 4
		if got := h.margin(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
