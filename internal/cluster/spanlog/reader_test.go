package spanlog

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// readThree returns a reader that has read all three records of partition 0.
func readThree(t *testing.T) (*kfake.Cluster, *Client, *Reader) {
	t.Helper()
	brokers, err := kfake.NewCluster(kfake.NumBrokers(2))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(brokers.Close)
	c := open(t, strings.Join(brokers.ListenAddrs(), ","))
	write(t, c, 0, "a", "zero", "one", "two")
	r, err := c.Read(0, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Close)
	for offset := range int64(3) {
		wantNext(t, r, offset, 0)
	}
	return brokers, c, r
}

func wantNext(t *testing.T, r *Reader, offset, missing int64) {
	t.Helper()
	e, err := r.Next(t.Context())
	if err != nil || e.Offset != offset || e.Missing != missing {
		t.Fatalf("got offset %d, %d missing and error %v; want %d and %d", e.Offset, e.Missing, err, offset, missing)
	}
}

// electLeader moves partition 0 to the other broker, which says that the records of the former leader end at an offset.
// The offset -1 means that the broker does not know.
func electLeader(t *testing.T, brokers *kfake.Cluster, c *Client, end int64) {
	t.Helper()
	brokers.ControlKey(kmsg.OffsetForLeaderEpoch.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		brokers.KeepControl()
		response := request.ResponseKind().(*kmsg.OffsetForLeaderEpochResponse)
		response.Topics = []kmsg.OffsetForLeaderEpochResponseTopic{{Topic: c.cfg.Topic,
			Partitions: []kmsg.OffsetForLeaderEpochResponseTopicPartition{{EndOffset: end}}}}
		return response, nil, true
	})
	if err := brokers.MoveTopicPartition(c.cfg.Topic, 0, 1-brokers.LeaderFor(c.cfg.Topic, 0)); err != nil {
		t.Fatal(err)
	}
}

func TestOnlyABrokerCanSayThatTheEndIsLost(t *testing.T) {
	for _, tt := range []struct {
		name                 string
		end, offset, missing int64
	}{
		{"the new leader has all records", 3, 3, 0},
		{"the new leader does not know the former one", -1, 3, 0},
		{"the new leader lacks two records", 1, 1, -2},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			brokers, c, r := readThree(t)
			electLeader(t, brokers, c, tt.end)
			write(t, c, 0, "a", "three")
			wantNext(t, r, tt.offset, tt.missing)
		})
	}
}

func TestAPositionBehindTheLogIsALostEnd(t *testing.T) {
	brokers, c, r := readThree(t)
	id := brokers.TopicInfo(c.cfg.Topic).TopicID
	brokers.ControlKey(kmsg.Fetch.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		brokers.KeepControl()
		partition := kmsg.NewFetchResponseTopicPartition()
		partition.ErrorCode = kerr.OffsetOutOfRange.Code
		response := request.ResponseKind().(*kmsg.FetchResponse)
		response.Topics = []kmsg.FetchResponseTopic{{Topic: c.cfg.Topic, TopicID: id,
			Partitions: []kmsg.FetchResponseTopicPartition{partition}}}
		return response, nil, true
	})
	wantNext(t, r, 2, -1)
}

func TestAReaderContinuesAtTheFirstRecordThatTheRetentionHasLeft(t *testing.T) {
	c := open(t, broker(t))
	write(t, c, 0, "a", "zero", "one", "two")
	var before kadm.Offsets
	before.Add(kadm.Offset{Topic: c.cfg.Topic, At: 2, LeaderEpoch: -1})
	if _, err := c.admin.DeleteRecords(t.Context(), before); err != nil {
		t.Fatal(err)
	}
	r, err := c.Read(0, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	wantNext(t, r, 2, 2)
}
