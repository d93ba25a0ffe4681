package doctor_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/client/doctor"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

func TestConsumerOfOneZoneIsNotCritical(t *testing.T) {
	views := []*model.Snapshot{healthy(t).snapshot("10.0.0.1:7946")}
	reads := ringapi.LogConsumer{Group: "zone-a", Instance: "live-store-a"}
	stuck := ringapi.LogConsumer{Group: "zone-a", Instance: "live-store-a", Lag: 9, Behind: 600}
	builds := ringapi.LogConsumer{Group: ringapi.BuilderGroup, Instance: "block-builder-0"}
	for _, c := range []struct {
		name, missing string
		other         ringapi.LogConsumer
		want          model.Verdict
	}{
		{"another zone reads", "zone-b", reads, model.Warning},
		{"the other zone is behind", "zone-b", stuck, model.Critical},
		{"only a block-builder reads", "zone-b", builds, model.Critical},
		{"no block-builder reads", ringapi.BuilderGroup, reads, model.Critical},
	} {
		log := &ringapi.SpanLog{Partitions: []ringapi.LogPartition{
			{Consumers: []ringapi.LogConsumer{c.other, {Group: c.missing, Lag: 1}}},
		}}
		found := doctor.Diagnose(views, doctor.Options{SpanLog: log})
		i := slices.IndexFunc(found, func(f doctor.Finding) bool { return f.Rule == "kafka-unread" })
		if i < 0 || found[i].Severity != c.want {
			t.Errorf("%s: got %v, want kafka-unread as %s", c.name, found, c.want)
		}
	}
}

func TestTopicLacksAPartition(t *testing.T) {
	c := healthy(t)
	c.report("tempo", func(*model.Process) {})
	views := []*model.Snapshot{c.snapshot("10.0.0.1:7946")}
	for want, log := range map[string]*ringapi.SpanLog{
		"[1]": {Partitions: []ringapi.LogPartition{{ID: 0}}},
		"[]":  {FromMetrics: true}, // the brokers were not read
	} {
		var missing []string
		for _, f := range doctor.Diagnose(views, doctor.Options{SpanLog: log}) {
			if f.Rule == "kafka-partition-missing" {
				missing = append(missing, f.Subject)
			}
		}
		if got := fmt.Sprint(missing); got != want {
			t.Errorf("got the missing partitions %s, want %s", got, want)
		}
	}
}
