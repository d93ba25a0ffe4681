package topic

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/ringctl/ringctl/internal/cluster/spanlog"
)

func TestKafkaConfigTakesTheKeysOfTempo(t *testing.T) {
	const keys = "{address: 'k:9092', topic: t, producer_compression: zstd, max_consumer_lag_at_startup: 15s}"
	for text, isValid := range map[string]bool{
		keys: true, "kafka: " + keys: true, "ingest: {enabled: true, kafka: " + keys + "}": true,
		"{address: 'k:9092', topics: t}": false,
	} {
		file, cfg := filepath.Join(t.TempDir(), "kafka.yaml"), spanlog.DefaultConfig()
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := readKafkaConfig(file, &cfg); (err == nil) != isValid || (isValid && cfg.Topic != "t") {
			t.Errorf("%s: got the topic %q and the error %v", text, cfg.Topic, err)
		}
	}
}
