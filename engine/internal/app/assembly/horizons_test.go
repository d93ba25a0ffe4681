package assembly

import (
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/horizon"
)

func TestHorizonsFollowTheLongestWayToABlock(t *testing.T) {
	const kafka = "multitenancy_enabled: true\ningest: {kafka: {address: 'broker:9092', "
	for text, want := range map[string][2]time.Duration{ // recent blocks and lookback, in minutes
		"target: all":                              {25, 15},
		"ingester: {max_block_duration: 30m}":      {75, 15},
		"live_store: {max_block_duration: 30m}":    {75, 61},
		"live_store: {complete_block_timeout: 1h}": {70, 60},
		kafka + "topic: t}}":                       {25, 15},
		kafka + "section_duration: 20m}}":          {35, 21},
		kafka + "crowded_section_duration: 30m}}":  {45, 31},
	} {
		cfg := config.Default(config.TargetAll, t.TempDir())
		err := config.Parse(&cfg, []byte(text))
		got := [2]time.Duration{horizon.RecentFor(&cfg) / time.Minute, horizon.Lookback(&cfg) / time.Minute}
		if err != nil || got != want {
			t.Errorf("%s: got %d and the error %v, want %d", text, got, err, want)
		}
	}
}
