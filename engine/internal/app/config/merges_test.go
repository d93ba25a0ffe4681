package config

import "testing"

func TestMergesFollowTheCores(t *testing.T) {
	for _, c := range []struct {
		target           string
		set, cores, want int
	}{
		{TargetAll, 0, 2, 1}, {TargetAll, 0, 8, 2}, {TargetAll, 3, 2, 3},
		{TargetWorker, 0, 1, 1}, {TargetWorker, 0, 3, 2}, {TargetWorker, 0, 64, 4}, {TargetWorker, 1, 64, 1},
	} {
		cfg := &Config{Target: c.target}
		cfg.Worker.Merges = c.set
		if got := Merges(cfg, c.cores); got != c.want {
			t.Errorf("%+v: got %d merges", c, got)
		}
	}
}
