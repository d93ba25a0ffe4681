package ring

import (
	"math"
	"slices"
	"testing"
	"time"
)

func TestRemoveInvalid(t *testing.T) {
	latest := time.Unix(10_000, 0)
	d := NewDesc()
	for id, i := range map[string]Instance{
		"fine":              {Timestamp: 10_000, Addr: "10.0.0.1:9095", Zone: "a", RegisteredTimestamp: 20_000},
		"without-heartbeat": {},
		"ahead":             {Timestamp: 10_001},
		"negative":          {Timestamp: -1},
		"absurd":            {Timestamp: 1, RegisteredTimestamp: math.MaxInt64},
		"zone":              {Timestamp: 1, Zone: "\xff"},
		"address":           {Timestamp: 1, Addr: "\x1b[2J"},
		"other-id":          {Timestamp: 1, ID: "\n"},
		"x\xff":             {Timestamp: 1},
		"":                  {Timestamp: 1},
	} {
		d.Instances[id] = i
	}
	refused := d.RemoveInvalid(latest)
	if got := d.EntryNames(); !slices.Equal(got, []string{"fine", "without-heartbeat"}) || len(refused) != 8 {
		t.Errorf("left %q, refused %v", got, refused)
	}
}
