package config

import "testing"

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
