package receiver

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kfake"
)

// logLines passes on each line of a log while the channel has room.
type logLines chan string

func (l logLines) Write(line []byte) (int, error) {
	select {
	case l <- string(line):
	default:
	}
	return len(line), nil
}

func TestKafkaLogsFailedConnections(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.EnableSASL(), kfake.Superuser("PLAIN", "tempod", "right"))
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	cfg := KafkaConfig{Brokers: cluster.ListenAddrs()}
	cfg.Auth.SASL.Mechanism, cfg.Auth.SASL.Username, cfg.Auth.SASL.Password = "PLAIN", "tempod", "wrong"
	cfg.SetDefaults()
	lines := make(logLines, 1)
	r := newReceiver(Config{}, nil, slog.New(slog.NewTextHandler(lines, nil)), prometheus.NewRegistry())
	reader, err := r.openKafka(cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer reader.close() //nolint:errcheck // always nil
	select {
	case line := <-lines:
		if !strings.Contains(line, "cannot connect to Kafka") || !strings.Contains(line, cfg.Brokers[0]) {
			t.Errorf("got %q, want a warning about %s", line, cfg.Brokers[0])
		}
	case <-time.After(time.Minute):
		t.Error("got an empty log, want a warning about the broker")
	}
}
