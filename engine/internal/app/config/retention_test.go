package config

import (
	"testing"
	"time"
)

func TestRetentionChosen(t *testing.T) {
	for text, want := range map[string]bool{
		"target: all": false,
		"backend_worker: {compaction: {block_retention: }}":                                  false,
		"backend_worker: {compaction: {block_retention: 336h}}":                              true,
		"compactor: {compaction: {block_retention: 336h}}":                                   true,
		"backend_scheduler: {provider: {compaction: {compaction: {block_retention: 336h}}}}": true,
	} {
		cfg := Default(TargetAll, t.TempDir())
		if err := Parse(&cfg, []byte(text)); err != nil || RetentionChosen(&cfg) != want {
			t.Errorf("%s: chosen is %v, want %v; error %v", text, RetentionChosen(&cfg), want, err)
		}
	}
}

func TestSettleSmall(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"target: all":                         15 * time.Minute,
		"ingester: {max_block_duration: 10m}": 30 * time.Minute,
		"backend_worker: {compaction: {compaction_settle: 1m}}": time.Minute,
	} {
		cfg := Default(TargetAll, t.TempDir())
		if err := Parse(&cfg, []byte(text)); err != nil || SettleSmall(&cfg) != want {
			t.Errorf("%s: got %v and the error %v, want %v", text, SettleSmall(&cfg), err, want)
		}
	}
}
