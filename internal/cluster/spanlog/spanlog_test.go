package spanlog

import (
	"context"
	"encoding/hex"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/logbucket"
)

// broker returns the address of a real Kafka cluster if RINGCTL_TEST_KAFKA names one, else that of a fake one.
func broker(t *testing.T) string {
	t.Helper()
	if a := os.Getenv("RINGCTL_TEST_KAFKA"); a != "" {
		return a
	}
	c, err := kfake.NewCluster(kfake.NumBrokers(3))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return strings.Join(c.ListenAddrs(), ",")
}

// alone returns a new installation that uses Kafka.
func alone() Installation {
	return Installation{
		Bucket: logbucket.New(), InUse: func() bool { return true }, IsWriter: true,
		NoteLoss: func(context.Context, Loss) error { return nil },
	}
}

// open returns a client for a new topic with four partitions.
func open(t *testing.T, address string) *Client {
	t.Helper()
	cfg := DefaultConfig()
	cfg.Address, cfg.Topic, cfg.Partitions = address, fmt.Sprintf("%s-%08x", t.Name(), rand.Uint32()), 4
	if err := cfg.Validate(); err != nil {
		t.Fatal(err)
	}
	c, err := alone().Open(cfg, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	if err := c.Prepare(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := c.Prepare(t.Context()); err != nil {
		t.Fatalf("preparing an existing topic: %v", err)
	}
	return c
}

func write(t *testing.T, c *Client, partition int32, tenant string, values ...string) {
	t.Helper()
	for _, v := range values {
		if err := c.Write(t.Context(), tenant, []Record{{Partition: partition, Value: []byte(v)}}); err != nil {
			t.Fatal(err)
		}
	}
}

func TestWriteAndRead(t *testing.T) {
	c := open(t, broker(t))
	write(t, c, 2, "a", "one", "two")
	write(t, c, 1, "b", "elsewhere")
	end, err := c.End(t.Context(), 2)
	if err != nil || end != 2 {
		t.Fatalf("end %d, %v; want 2", end, err)
	}
	r, err := c.Read(2, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	for i, want := range []string{"one", "two"} {
		e, err := r.Next(t.Context())
		if err != nil || string(e.Value) != want || e.Tenant != "a" || e.Offset != int64(i) || e.Section.Start != 0 {
			t.Fatalf("record %d: %+v, %v; want %q", i, e, err, want)
		}
	}
	if r.Position() != end {
		t.Errorf("position %d, want %d", r.Position(), end)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := r.Next(ctx); err == nil {
		t.Error("no error after the context ended")
	}
	if _, err := c.End(t.Context(), 99); err == nil || !strings.Contains(err.Error(), "99") {
		t.Errorf("end of a partition that does not exist: %v", err)
	}
}

func TestProgress(t *testing.T) {
	c := open(t, broker(t))
	status := func() map[int32]PartitionStatus {
		s, err := c.Status(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	if s := status(); len(s) != 4 || !s[3].Built.Committed().IsZero() || s[3].Next() != 0 {
		t.Fatalf("before the first commit: %+v", s)
	}
	p := status()[3].Built
	began := time.Unix(1_800_000_000, 0)
	for i := range int64(100) {
		var err error
		if p, err = c.Commit(t.Context(), 3, p, 10*i, began.Add(time.Duration(i)*time.Minute)); err != nil {
			t.Fatal(err)
		}
	}
	got := status()[3].Built
	if next := got.Next(); next != 990 {
		t.Errorf("next %d; want 990", next)
	}
	if at := got.Before(began.Add(95*time.Minute + time.Second)); at != 950 {
		t.Errorf("boundary at minute 95: %d; want 950", at)
	}
	if at, all := got.Before(began), got.Boundaries; at != all[0].Offset || len(all) != maxBoundaries {
		t.Errorf("oldest boundary %d of %d, want %d of %d", at, len(all), all[0].Offset, maxBoundaries)
	}
	if other := status()[1].Next(); other != 0 {
		t.Errorf("partition 1: %v; want nothing", other)
	}
}

func TestDescribe(t *testing.T) {
	c := open(t, broker(t))
	write(t, c, 1, "a", "one", "two", "three")
	now := time.Now()
	if err := c.CommitRead(t.Context(), "live-store-a", 1, 2, now); err != nil {
		t.Fatal(err)
	}
	describe := func(now time.Time) ringapi.LogPartition {
		l, err := c.Describe(t.Context(), func(int32) []ringapi.LogConsumer {
			return []ringapi.LogConsumer{{Group: BuilderGroup}, {Group: "live-store-a", Instance: "live-store-a-0"}}
		}, "generators", now)
		if err != nil {
			t.Fatal(err)
		}
		if len(l.Partitions) != 4 || l.Partitions[1].ID != 1 || l.Unbuilt(1) != 3 || l.Unbuilt(0) != 0 {
			t.Fatalf("%+v", l)
		}
		return l.Partitions[1]
	}
	p := describe(now)
	if p.End != 3 || p.Rate != 3.0/60 {
		t.Errorf("%+v; want 3 records in the last minute", p)
	}
	if b := p.Consumers[0]; b.Offset != 0 || b.Lag != 3 || b.Behind != 0 || !b.Committed.IsZero() {
		t.Errorf("block-builder: %+v", b)
	}
	if l := p.Consumers[1]; l.Offset != 2 || l.Lag != 1 || l.Committed.Unix() != now.Unix() {
		t.Errorf("live-store: %+v", l)
	}
	if p = describe(now.Add(7 * time.Minute)); p.Rate != 0 || p.Consumers[0].Behind != 300 || p.Consumers[1].Behind != 300 {
		t.Errorf("after seven minutes: %+v; want consumers more than five minutes behind", p)
	}
}

// TestGrow adds a partition for a live-store with a number that the topic does not have.
func TestGrow(t *testing.T) {
	c := open(t, broker(t))
	for range 2 {
		if err := c.Grow(t.Context(), 6); err != nil {
			t.Fatal(err)
		}
	}
	for deadline := time.Now().Add(time.Minute); ; { // brokers learn of partitions one after the other
		s, err := c.Status(t.Context())
		if len(s) == 7 {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("%d partitions, %v; want 7", len(s), err)
		}
	}
}

func TestCloseSection(t *testing.T) {
	c := open(t, broker(t))
	write(t, c, 0, "a", "one", "two")
	if err := c.CloseSection(t.Context(), 0, "a"); err != nil {
		t.Fatal(err)
	}
	write(t, c, 0, "a", "three")
	r, err := c.Read(0, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	for i, want := range []int64{0, 0, 0, 3} {
		e, err := r.Next(t.Context())
		if err != nil || e.Section.Start != want || e.Closes != (i == 2) {
			t.Errorf("record %d: %+v, %v; want section %d", i, e, err, want)
		}
	}
}

// TestSectionsDependOnRecordsOnly reads generated records from each boundary and compares the boundaries that follow.
func TestSectionsDependOnRecordsOnly(t *testing.T) {
	type record struct {
		at     time.Time
		size   int
		tenant string
	}
	cfg, extended := DefaultConfig(), false
	sections := func(records []record, from int) (starts []int, ids []string) {
		var s Section
		for i := from; i < len(records); i++ {
			if s.bytes == 0 || s.endsBefore(records[i].at, records[i].size) {
				s = newSection(&cfg, 7, int64(i), records[i].at)
				starts, ids = append(starts, i), append(ids, "")
			}
			s.add(records[i].tenant, records[i].size)
			extended = extended || s.elapsed(records[i].at) >= cfg.SectionDuration
			ids[len(ids)-1] = s.BlockID("t")
		}
		return starts, ids
	}
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 0))
		now := time.Unix(1_800_000_000, 0)
		records := make([]record, 300)
		for i := range records {
			often := 1 + int(seed%2)*9 // ten times the records make crowded sections of more than 30 s
			now = now.Add(time.Duration(r.IntN(4000/often)) * time.Millisecond)
			at := now.Add(time.Duration(r.IntN(200)-100) * time.Millisecond)
			if r.IntN(100) == 0 {
				at = now.AddDate(r.IntN(20)-10, 0, 0) // a wrong clock
			}
			records[i] = record{at, 1 + r.IntN(SectionBytes/10/often), fmt.Sprint(r.IntN(1000))}
		}
		starts, ids := sections(records, 0)
		for i := range starts {
			again, againIDs := sections(records, starts[i])
			if fmt.Sprint(again) != fmt.Sprint(starts[i:]) || fmt.Sprint(againIDs) != fmt.Sprint(ids[i:]) {
				t.Fatalf("seed %d: sections from %d are %v, want %v", seed, starts[i], again, starts[i:])
			}
		}
	}
	if !extended {
		t.Error("got no section that is longer than section_duration, want some")
	}
}

func TestCrowdedSectionsLastLongerAndHaveOtherBlocks(t *testing.T) {
	began := time.Unix(1_800_000_000, 0)
	released := Section{Partition: 7, Start: 5, Began: began}
	for _, tt := range []struct {
		tenants       int
		setting, want time.Duration
	}{
		{maxTenants, 4 * time.Minute, 30 * time.Second},
		{maxTenants + 1, 4 * time.Minute, 4 * time.Minute},
		{maxTenants + 1, time.Second, 30 * time.Second},
		{maxTenants + 1, 0, 30 * time.Second},
	} {
		s := newSection(&Config{SectionDuration: 30 * time.Second, CrowdedDuration: tt.setting}, 7, 5, began)
		first := s // as a block-builder holds it
		for i := range 3 * tt.tenants {
			s.add(fmt.Sprint(i%tt.tenants), 1)
		}
		end := began.Add(tt.want)
		if due := first.DueAt(began); !due.Equal(end) || s.endsBefore(end.Add(-1), 1) || !s.endsBefore(end, 1) {
			t.Errorf("%+v: got a section that is due after %s, want one that ends then", tt, due.Sub(began))
		}
		if same := first.BlockID("t") == released.BlockID("t"); same != (tt.want == 30*time.Second) {
			t.Errorf("%+v: got the ID of an ordinary section: %v, want it only for one of the same length", tt, same)
		}
	}
}

// TestRecordFormat reads a record as the description of Tempo's format defines it, and writes the same bytes.
func TestRecordFormat(t *testing.T) {
	const golden = "12040a020801" + "1a10000102030405060708090a0b0c0d0e0f" + "12020a00" + "1a10100102030405060708090a0b0c0d0e0f"
	value, _ := hex.DecodeString(golden)
	otlp, err := Decode(nil, value)
	if err != nil || hex.EncodeToString(otlp) != "0a0208010a00" {
		t.Errorf("decoded %x, %v", otlp, err)
	}
	var e Encoder
	id := trace.ID{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15}
	e.Add(id, []byte{0x0a, 0x02, 0x08, 0x01})
	id[0] = 16
	e.Add(id, []byte{0x0a, 0x00})
	if got := hex.EncodeToString(e.Take()); got != golden {
		t.Errorf("encoded %s, want %s", got, golden)
	}
	if _, err := Decode(nil, []byte("damaged")); err == nil {
		t.Error("no error for a damaged record")
	}
}

func FuzzDecode(f *testing.F) {
	f.Add([]byte{0x12, 0x02, 0x0a, 0x00})
	f.Fuzz(func(t *testing.T, value []byte) {
		if otlp, err := Decode(nil, value); err == nil && len(otlp) > len(value) {
			t.Errorf("%d bytes became %d", len(value), len(otlp))
		}
	})
}
