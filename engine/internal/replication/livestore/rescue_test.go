package livestore

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/cluster/spanlog"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// lastLog shows one status, or none, and notes up to which offset a follower has rescued records.
type lastLog struct {
	Log
	status  *spanlog.PartitionStatus
	rescued int64
}

func (l *lastLog) Status(context.Context) (map[int32]spanlog.PartitionStatus, error) {
	if l.status == nil {
		return nil, errors.New("no broker responds")
	}
	return map[int32]spanlog.PartitionStatus{0: *l.status}, nil
}

func (l *lastLog) CommitRescued(_ context.Context, _ int32, _ spanlog.Progress, offset int64, _ time.Time) error {
	l.rescued = offset
	return nil
}

func logAt(topic string, begin, end, floor, built int64) *spanlog.PartitionStatus {
	return &spanlog.PartitionStatus{Begin: begin, End: end,
		Built: spanlog.Progress{TopicID: topic, Floor: floor, Boundaries: []spanlog.Boundary{{Offset: built}}}}
}

// A follower has read the section from 10 to 12, and the records 13 and 14 of the next one, each with one span. It then
// looks at the log for the last time.
func TestAFollowerUploadsWhatKafkaHasLost(t *testing.T) {
	for name, tt := range map[string]struct {
		log     *spanlog.PartitionStatus
		spans   int   // in the bucket
		hasID   bool  // the first section has the ID that a builder would give it
		rescued int64 // the progress that the follower reports
		waits   bool  // for a builder to write the first section
	}{
		"nothing is lost":                     {log: logAt("a", 0, 15, 0, 10), waits: true},
		"a builder has shorter sections":      {log: logAt("a", 0, 15, 0, 12), waits: true},
		"only built records are deleted":      {log: logAt("a", 13, 15, 0, 13)},
		"the retention has cut a section":     {log: logAt("a", 11, 15, 0, 10), spans: 3, hasID: true, rescued: 13},
		"the retention has emptied the log":   {log: logAt("a", 15, 15, 0, 10), spans: 5, hasID: true, rescued: 15},
		"earlier records are lost too":        {log: logAt("a", 15, 15, 0, 5), spans: 5, hasID: true},
		"a builder has skipped a section":     {log: logAt("a", 0, 15, 13, 15), spans: 3, hasID: true},
		"the topic is new, and further along": {log: logAt("b", 0, 99, 0, 99), spans: 5, hasID: true},
		"the end of the log is lost":          {log: logAt("a", 0, 12, 0, 10), spans: 5},
		"Kafka is down":                       {spans: 5},
	} {
		t.Run(name, func(t *testing.T) {
			dir, spans := t.TempDir(), &lastLog{status: tt.log}
			bucket, err := local.Open(dir)
			if err != nil {
				t.Fatal(err)
			}
			f, err := NewFollower(FollowerConfig{
				Store: recent.Config{Dir: t.TempDir()}, UploadTimeout: time.Minute,
				Upload: func(ctx context.Context, _, dir string, m *block.Meta) error {
					return block.Upload(ctx, bucket, dir, m)
				},
			}, spans, slog.New(slog.DiscardHandler), nil)
			if err != nil {
				t.Fatal(err)
			}
			defer f.store.Close()
			f.built, f.readFrom, f.stopReading = logAt("a", 0, 0, 0, 10).Built, 10, func(error) {}
			first, second := spanlog.Section{Start: 10, Began: time.Now()}, spanlog.Section{Start: 13, Began: time.Now()}
			for i, section := range []spanlog.Section{first, first, first, second, second} {
				var record spanlog.Encoder
				record.Add(trace.ID{byte(1 + i)}, export(trace.ID{byte(1 + i)}))
				entry := spanlog.Entry{Section: section, Offset: int64(10 + i), Tenant: "t", Value: record.Take()}
				if err := f.add(t.Context(), entry); err != nil {
					t.Fatal(err)
				}
			}
			if err := f.finish(t.Context()); err != nil {
				t.Fatal(err)
			}

			folders, _ := filepath.Glob(filepath.Join(dir, "t", "*"))
			stored, ids := 0, map[block.ID]bool{}
			for _, folder := range folders {
				b, err := block.Open(t.Context(), bucket, "t", filepath.Base(folder), block.OpenOptions{})
				if err != nil {
					t.Fatal(err)
				}
				stored, ids[b.Meta().ID] = stored+int(b.Meta().Spans), true
			}
			if stored != tt.spans || ids[first.BlockID("t")] != tt.hasID || ids[second.BlockID("t")] {
				t.Errorf("got %d spans in the blocks %v, want %d, and no part under the ID of a section", stored, ids, tt.spans)
			}
			if spans.rescued != tt.rescued {
				t.Errorf("got the progress %d, want %d", spans.rescued, tt.rescued)
			}
			ended, cancel := context.WithCancel(t.Context())
			cancel()
			if err := f.awaitBuilder(ended, "t", "", &block.Meta{ID: first.BlockID("t")}); (err != nil) != tt.waits {
				t.Errorf("got the error %v, want to wait for a builder: %t", err, tt.waits)
			}
		})
	}
}

func TestAFollowerReportsRecordsThatItLacksUntilQueriesKnowTheirFate(t *testing.T) {
	now := time.Now().Unix()
	for want, boundaries := range map[string][]spanlog.Boundary{
		"a hole":          {{Offset: 10}},
		"a new progress":  {{Offset: 10}, {Offset: 15, Unix: now}},
		"an old progress": {{Offset: 10}, {Offset: 15, Unix: now - 7200}},
	} {
		f := &Follower{cfg: FollowerConfig{Visible: time.Hour}, readFrom: 15, stopReading: func(error) {}}
		f.built.Boundaries = boundaries
		if err := f.checkComplete(); (err == nil) != (want == "an old progress") {
			t.Errorf("%s: got %v", want, err)
		}
	}
}

func TestAFollowerTellsSinceWhenBlocksHaveTheRecordsThatItHasSkipped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ago := func(seconds int64) int64 { return time.Now().Unix() - seconds }
		built := []spanlog.Boundary{
			{}, {Offset: 10, Unix: ago(101)}, {Offset: 10, Unix: ago(71)}, {Offset: 20, Unix: ago(31)},
			{Offset: 30, Unix: ago(-3600)},
		}
		for from, want := range map[int64]time.Duration{0: 0, 10: 100 * time.Second, 15: 30 * time.Second, 30: 1} {
			f, err := NewFollower(FollowerConfig{Store: recent.Config{Dir: t.TempDir()}}, nil,
				slog.New(slog.DiscardHandler), nil)
			if err != nil {
				t.Fatal(err)
			}
			f.readFrom = from
			for _, known := range [][]spanlog.Boundary{built, built[4:]} { // a progress keeps only its last boundaries
				f.sort(spanlog.PartitionStatus{Built: spanlog.Progress{Boundaries: known}}, nil)
				if got := f.MaxListAge(); got != want {
					t.Errorf("from the offset %d: got %v, want %v", from, got, want)
				}
			}
			if err := f.store.Close(); err != nil {
				t.Error(err)
			}
		}
	})
}
