package peer

import (
	"maps"
	"slices"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/cluster/traffic"
)

// countedBytes returns the series of the metric that are not 0, by their labels.
func countedBytes(t *testing.T, reg *prometheus.Registry) map[string]int {
	t.Helper()
	families, err := reg.Gather()
	if err != nil {
		t.Fatal(err)
	}
	counted := map[string]int{}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			if n := int(m.GetCounter().GetValue()); f.GetName() == "tempod_network_bytes_total" && n > 0 {
				counted[m.GetLabel()[1].GetValue()+" "+m.GetLabel()[0].GetValue()] = n
			}
		}
	}
	return counted
}

func TestBytesAreCountedByPurposeAndZone(t *testing.T) {
	for zone, relation := range map[string]string{"a": "same", "b": "other", "": "unknown"} {
		reg, plain := prometheus.NewRegistry(), Compression{PlainIngesters: true, PlainGenerators: true}
		c := newTestClient(t, Config{Meter: traffic.NewMeter("a", reg), Compression: plain})
		s := &site{node: NewClient(Config{Meter: traffic.NewMeter(zone, prometheus.NewRegistry())})}
		s.start(t, c)
		calls := largeCalls(t.Context(), c, s.addr)
		onTheWire := map[string]int{
			"push " + relation:      s.bytesOf(t, calls["ingester push"]),
			"generator " + relation: s.bytesOf(t, calls["generator push"]),
			"query " + relation:     s.bytesOf(t, calls["ingester query"]),
			"repair " + relation:    s.bytesOf(t, calls["ingester repair"]),
		}
		counted := countedBytes(t, reg)
		delete(counted, "other unknown") // the probe of start
		if !slices.Equal(slices.Sorted(maps.Keys(counted)), slices.Sorted(maps.Keys(onTheWire))) {
			t.Errorf("zone %q: got %v, want the series of %v", zone, counted, onTheWire)
		}
		for series, want := range onTheWire {
			if got := counted[series]; got < want*9/10 || got > want*11/10 {
				t.Errorf("%s: got %d bytes, want %d within a tenth", series, got, want)
			}
		}
	}
}

func TestASmallCallDoesNotTakeTheBytesOfALargeOne(t *testing.T) {
	var l ledger
	l.calls.Add(2)
	l.unassigned.Add(100_000)
	small, _ := l.end(10, "b", true)
	large, zone := l.end(90_000, "", false)
	if small > 1000 || small+large != 100_000 || zone != "b" {
		t.Errorf("got %d and %d bytes in zone %q, want at most 1000 and the rest in b", small, large, zone)
	}
}
