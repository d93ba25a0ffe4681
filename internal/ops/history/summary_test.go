package history

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// snapshotOf returns a cluster whose processes are in three rings. A process is an ID with an optional state.
func snapshotOf(at time.Time, processes string) *model.Snapshot {
	d := ring.NewDesc()
	for _, process := range strings.Fields(processes) {
		id, state, _ := strings.Cut(process, ":")
		entry := ring.Instance{ID: id, Addr: id + ":9095", Timestamp: at.Unix(), Tokens: []uint32{uint32(id[0]) << 24}}
		switch state {
		case "again":
			entry.RegisteredTimestamp = 1
		case "leaving":
			entry.State = ring.Leaving
		case "dead":
			entry.Timestamp -= 3600
		}
		d.Instances[id] = entry
	}
	view := &gossip.View{At: at}
	for _, key := range []string{"collectors/compactor", "collectors/distributor", "collectors/ring"} {
		view.Pairs = append(view.Pairs, wire.Pair{Key: key, Codec: ring.Codec, Value: ring.EncodeValue(d)})
	}
	return model.Build(view, model.Options{})
}

func TestSummaryTellsEachProcessOnce(t *testing.T) {
	var text bytes.Buffer
	w := NewWriter(&text)
	start := time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)
	for n, processes := range []string{
		"a b c",
		"a:leaving b c", "b c", "a:again b c", // a restart
		"a b:dead c", "a b:dead c d", "a c d", // a crash, a replacement and a forget
		"a c:leaving d", "a d", // a scale-down
	} {
		if err := w.Add(snapshotOf(start.Add(time.Duration(n)*10*time.Second), processes)); err != nil {
			t.Fatal(err)
		}
	}
	events, err := Summary(&text, model.Options{})
	var got []string
	for _, e := range events {
		got = append(got, e.String())
	}
	want := []string{
		"restarted ingester a: back after 20s",
		"instance-health ingester b: healthy -> unhealthy",
		"instance-joined ingester d: ACTIVE",
		"instance-gone ingester b",
		"instance-gone ingester c",
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
}

func TestReplayShowsTheHeadlineOfItsTime(t *testing.T) {
	live := snapshotOf(time.Now(), "a b:dead c:dead")
	live = live.WithHeadline(model.Headline{Verdict: model.Warning, Text: "what only the processes knew"})
	recording, err := new(Journal).Add(live)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for s, err := range Read(bytes.NewReader(recording.Text), model.Options{}) {
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, model.HeadlineOf(s).String())
	}
	if want := []string{model.HeadlineOf(live).String()}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
