package rings

import (
	"testing"

	"github.com/ringctl/ringctl/engine/internal/app/config"
)

func TestEveryHostNameGivesAPartition(t *testing.T) {
	for name, want := range map[string]int32{
		"laptop": 0, "tempod-17": 17, "tempod-8191": 8191, "tempod-8192": 0, "web-202701091200": 0,
	} {
		cfg := config.Default(config.TargetAll, "data")
		cfg.Instance.ID = name
		if got, err := partitionOfInstance(&cfg); got != want || err != nil {
			t.Errorf("%s: got partition %d and %v, want %d", name, got, err, want)
		}
	}
}
