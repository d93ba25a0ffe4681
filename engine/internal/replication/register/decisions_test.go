package register

import (
	"testing"
	"time"
)

func TestContentsOfADisk(t *testing.T) {
	some := extent{time.Unix(600, 0), time.Unix(1200, 0)}
	for name, c := range map[string]struct {
		disk diskState
		want contents
	}{
		"an ingester with spans":                {diskState{pushed: some, expectsPushes: true}, pushes},
		"spans of a former write path":          {diskState{pushed: some, fromKafka: some}, pushes},
		"an idle ingester":                      {diskState{expectsPushes: true}, futurePushes},
		"a live-store with both write paths":    {diskState{fromKafka: some, expectsPushes: true}, futurePushes},
		"a live-store that only reads Kafka":    {diskState{fromKafka: some}, kafkaCopies},
		"a drained ingester":                    {diskState{pushed: some, isDone: true}, nothing},
		"a new disk beside an unreachable ring": {diskState{expectsPushes: true, isApart: true}, nothing},
		"a replica that no tenant uses":         {diskState{}, nothing},
	} {
		if got := c.disk.contents(); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

func TestWhoMustHearOfARecord(t *testing.T) {
	for name, c := range map[string]struct {
		heard audience
		want  bool
	}{
		"a whole ring while the bucket is down":  {audience{mostWitnesses: true, mostHealthy: true}, true},
		"the first node after a power cut":       {audience{bucket: true, mostHealthy: true}, true},
		"that node while the bucket is down":     {audience{mostHealthy: true}, false},
		"a node that cannot call a healthy ring": {audience{bucket: true}, false},
	} {
		if got := c.heard.fences(); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}
