package memory

import (
	"errors"
	"testing"
	"testing/fstest"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

func TestTheLowestLimitOfAControlGroupCounts(t *testing.T) {
	for _, c := range []struct {
		name, group, parent, own string
		hard, want               uint64 // 0: none
	}{
		{"no limit", "0::/a/b\n", "max\n", "max\n", 0, 0},
		{"only memory.max", "0::/a/b\n", "max\n", "max\n", 900, 900},
		{"only memory.high", "0::/a/b\n", "max\n", "500\n", 0, 500},
		{"memory.high is lower", "0::/a/b\n", "max\n", "500\n", 900, 500},
		{"memory.max is lower", "0::/a/b\n", "max\n", "500\n", 400, 400},
		{"that of a parent is lower", "1:cpu:/x\n0::/a/b\n", "300\n", "500\n", 900, 300},
		{"version 1", "4:memory:/a/b\n", "300\n", "500\n", 900, 900},
	} {
		root := fstest.MapFS{
			"proc/self/cgroup":              {Data: []byte(c.group)},
			"sys/fs/cgroup/a/memory.high":   {Data: []byte(c.parent)},
			"sys/fs/cgroup/a/b/memory.high": {Data: []byte(c.own)},
		}
		got, err := lowerToHigh(root, func() (uint64, error) {
			if c.hard == 0 {
				return 0, memlimit.ErrNoLimit
			}
			return c.hard, nil
		})
		if got != c.want || errors.Is(err, memlimit.ErrNoLimit) != (c.want == 0) {
			t.Errorf("%s: got %d, %v; want %d", c.name, got, err, c.want)
		}
	}
}
