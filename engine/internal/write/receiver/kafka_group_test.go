package receiver

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
)

// The topic has three records, and the former group has read one of them.
func TestDefaultGroupContinuesTheFormerOne(t *testing.T) {
	for _, c := range []struct{ initial, committer, want string }{
		{"latest", "", "second"}, {"earliest", "otel-collector-7", "second"}, {"earliest", "", "first"},
	} {
		t.Run(c.initial+" "+c.committer, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			check := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "otlp_spans"))
			check(err)
			defer cluster.Close()
			brokers := cluster.ListenAddrs()
			client, err := kgo.NewClient(kgo.SeedBrokers(brokers...), kgo.DefaultProduceTopic("otlp_spans"))
			check(err)
			defer client.Close()
			for _, value := range []string{"first", "second", "third"} {
				check(client.ProduceSync(ctx, kgo.StringRecord(value)).FirstErr())
			}
			var read kadm.Offsets
			read.Add(kadm.Offset{Topic: "otlp_spans", At: 1, LeaderEpoch: -1, Metadata: c.committer})
			check(kadm.NewClient(client).CommitAllOffsets(ctx, formerGroup, read))

			stored := make(chan string, 3)
			sink := func(_ context.Context, _ string, otlp []byte) (Outcome, error) {
				stored <- string(otlp)
				return Outcome{Accepted: 1}, nil
			}
			cfg := KafkaConfig{Brokers: brokers, InitialOffset: c.initial}
			cfg.SetDefaults()
			r := newReceiver(Config{}, sink, slog.New(slog.DiscardHandler), prometheus.NewRegistry())
			reader, err := r.openKafka(cfg)
			check(err)
			done := make(chan error)
			go func() { done <- reader.run(ctx) }()
			select {
			case got := <-stored:
				if got != c.want {
					t.Errorf("got the record %q first, want %q", got, c.want)
				}
			case <-ctx.Done():
				t.Errorf("got no record, want %q", c.want)
			}
			cancel()
			check(<-done)
			former, err := kadm.NewClient(client).FetchOffsets(t.Context(), formerGroup)
			check(err)
			if o, _ := former.Lookup("otlp_spans", 0); o.At != 1 {
				t.Errorf("got the offset %d for the former group, want it unchanged at 1", o.At)
			}
		})
	}
}
