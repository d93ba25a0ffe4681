package ringtest

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// NewOperation returns an operation for which the given states are healthy, and which the others extend.
func NewOperation(healthy, extend []ring.State) ring.Operation {
	var op ring.Operation
	for _, s := range healthy {
		op |= 1 << s
	}
	for _, s := range extend {
		op |= 1 << s << 16
	}
	return op
}

// ParseOwnerState parses the result of [partition.OwnerState.String].
func ParseOwnerState(name string) (partition.OwnerState, bool) {
	for state := range partition.OwnerDeleted + 1 {
		if state.String() == name {
			return state, true
		}
	}
	n, err := strconv.ParseInt(name, 10, 32)
	return partition.OwnerState(n), err == nil
}

// SpreadMinimizingByName is [ring.SpreadMinimizing] for an instance name that ends
// in "-" and a number, in one of at most eight zones in any order.
func SpreadMinimizingByName(name, zone string, zones []string, n int, taken []uint32) ([]uint32, error) {
	instance, ok := ordinal(name)
	if !ok {
		return nil, fmt.Errorf("%w: name %q does not end in - and a number", ring.ErrNoSpreadTokens, name)
	}
	sorted := slices.Clone(zones)
	slices.Sort(sorted)
	number, ok := slices.BinarySearch(sorted, zone)
	if !ok {
		return nil, fmt.Errorf("%w: zone %q is not one of %q", ring.ErrNoSpreadTokens, zone, sorted)
	}
	if len(zones) > ring.SpreadZones {
		return nil, fmt.Errorf("%w: %d zones, at most %d are possible", ring.ErrNoSpreadTokens, len(zones), ring.SpreadZones)
	}
	return ring.SpreadMinimizing(instance, number, n, taken)
}

// ordinal returns the number at the end of a name such as ingester-zone-a-12.
func ordinal(name string) (int, bool) {
	dash := strings.LastIndexByte(name, '-')
	if dash < 0 || strings.IndexFunc(name[dash+1:], func(c rune) bool { return c < '0' || c > '9' }) >= 0 {
		return 0, false
	}
	n, err := strconv.Atoi(name[dash+1:])
	return n, err == nil
}
