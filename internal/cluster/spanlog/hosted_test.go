package spanlog

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// refuseTopics makes the brokers refuse the creation of a topic for which a policy returns a reason.
func (c *cluster) refuseTopics(policy func(settings topicSettings) string) {
	c.fake.ControlKey(int16(kmsg.CreateTopics), func(r kmsg.Request) (kmsg.Response, error, bool) {
		c.fake.KeepControl()
		request := r.(*kmsg.CreateTopicsRequest)
		settings := topicSettings{}
		for _, setting := range request.Topics[0].Configs {
			settings[setting.Name] = *setting.Value
		}
		reason := policy(settings)
		response := request.ResponseKind().(*kmsg.CreateTopicsResponse)
		response.Topics = []kmsg.CreateTopicsResponseTopic{
			{Topic: request.Topics[0].Topic, ErrorCode: kerr.PolicyViolation.Code, ErrorMessage: &reason},
		}
		return response, nil, reason != ""
	})
}

func TestANewTopicTakesWhatTheBrokersAllow(t *testing.T) {
	for _, tt := range []struct {
		limit int
		fixed string
	}{{8 << 20, ""}, {8 << 20, uncleanElection}, {8 << 20, minInSync}, {2 << 20, ""}, {2 << 20, cleanupPolicy}} {
		c := newCluster(t)
		c.refuseTopics(func(settings topicSettings) string {
			if settings.number(maxMessageBytes) > tt.limit || settings[tt.fixed] != "" {
				return "not on this plan"
			}
			return ""
		})
		p := c.start()
		write(t, p, 0, "a", "x")
		if got := p.RecordLimit(); got > tt.limit || (tt.limit == hostedRecordBytes && got < tt.limit/2) {
			t.Errorf("%+v: got records of up to %d bytes", tt, got)
		}
		keepsInSync := tt.fixed == "" || tt.fixed == uncleanElection
		if got := p.describeSettings(t.Context())[minInSync]; keepsInSync && got != strconv.Itoa(replicas-1) {
			t.Errorf("%+v: got %s in-sync replicas, want 2", tt, got)
		}
	}
	c := newCluster(t)
	c.refuseTopics(func(topicSettings) string { return "at most 1 partition" })
	if _, err := c.try(); !errors.Is(err, ErrNoTopic) || strings.Count(err.Error(), "at most 1 partition") != 1 {
		t.Errorf("got %v, want the broker's reason once", err)
	}
}

func TestTheClaimShowsNoLag(t *testing.T) {
	p := open(t, broker(t))
	write(t, p, 0, "a", "one", "two")
	must(t, p.Prepare(t.Context()))
	claims, err := p.commits(t.Context(), p.ownerGroup())
	if err != nil || claims[0].offset != 2 || claims[0].metadata == "" {
		t.Errorf("got %+v and %v, want a claim at the offset 2", claims, err)
	}
}

func TestASingleCopyCanBeAcknowledged(t *testing.T) {
	c := newCluster(t)
	c.cfg.ReplicatedByStorage = true
	_, err := c.tool().admin.CreateTopic(t.Context(), 1, 1, nil, c.cfg.Topic)
	must(t, err)
	if got := c.start().Risks(); len(got) > 0 {
		t.Errorf("got the risks %v, want none", got)
	}
}

// hideIDs makes the brokers name no IDs of topics, until the function that it returns is called.
func (c *cluster) hideIDs() (show func()) {
	metadata, err := (&kmsg.MetadataRequest{}).RequestWith(c.t.Context(), c.tool().kafka)
	must(c.t, err)
	metadata.Topics[0].TopicID = [16]byte{}
	var isShown atomic.Bool
	c.fake.ControlKey(int16(kmsg.Metadata), func(r kmsg.Request) (kmsg.Response, error, bool) {
		c.fake.KeepControl()
		response := *metadata
		response.Version = r.GetVersion()
		return &response, nil, !isShown.Load()
	})
	return func() { isShown.Store(true) }
}

// newClusterWithoutIDs returns a process that has built two of three records on brokers without IDs.
func newClusterWithoutIDs(t *testing.T) (c *cluster, p *Client, upgrade func()) {
	c = newCluster(t)
	tool := c.tool()
	must(t, tool.createTopic(t.Context(), 3))
	must(t, tool.write(t.Context(), "a", slices.Repeat([]Record{{Value: []byte("x")}}, 3)))
	upgrade = c.hideIDs()
	p = c.start()
	build(t, p, 0, 2, time.Now())
	return c, p, upgrade
}

func TestATopicThatGainsAnIDIsTheSame(t *testing.T) {
	for _, isBucketDown := range []bool{false, true} {
		c, running, upgrade := newClusterWithoutIDs(t)
		upgrade()
		c.bucket.Down.Store(isBucketDown)
		restarted := c.start()
		must(t, running.Prepare(t.Context()))
		c.bucket.Down.Store(false)
		for name, p := range map[string]*Client{"running": running, "restarted": restarted} {
			must(t, p.Audit(t.Context()))
			id, err := p.TopicID(t.Context())
			must(t, err)
			got := fmt.Sprint(id, " ", statusOf(t, p, 0).Next(), p.recreated.Load(), c.losses)
			if want := "name-tempo-traces 2 0 []"; got != want {
				t.Errorf("%s, bucket down: %t: got %s, want %s", name, isBucketDown, got, want)
			}
		}
		_, err := running.admin.DeleteTopic(t.Context(), c.cfg.Topic)
		must(t, err)
		if next := statusOf(t, c.start(), 0).Next(); next != 0 || len(c.losses) != 1 {
			t.Errorf("a later topic: got the offset %d and the losses %v, want 0 and one loss", next, c.losses)
		}
	}
}

func TestATopicThatIsReplacedDuringTheUpgradeIsLost(t *testing.T) {
	c, _, upgrade := newClusterWithoutIDs(t)
	upgrade()
	_, err := c.tool().admin.DeleteTopic(t.Context(), c.cfg.Topic)
	must(t, err)
	if next := statusOf(t, c.start(), 0).Next(); next != 0 || len(c.losses) != 1 {
		t.Errorf("got the offset %d and the losses %v, want 0 and one loss", next, c.losses)
	}
}

func TestABrokerThatNamesNoIDYetHasTheSameTopic(t *testing.T) {
	c := newCluster(t)
	p := c.start()
	write(t, p, 0, "a", "x")
	build(t, p, 0, 1, time.Now())
	c.hideIDs()
	must(t, p.Prepare(t.Context()))
	if next := statusOf(t, c.start(), 0).Next(); next != 1 || len(c.losses) > 0 || p.recreated.Load() > 0 {
		t.Errorf("got the offset %d and the losses %v, want 1 and none", next, c.losses)
	}
}

func TestTheFirstRequestSuitsEveryBroker(t *testing.T) {
	c := newCluster(t)
	c.fake.ControlKey(int16(kmsg.ApiVersions), func(r kmsg.Request) (kmsg.Response, error, bool) {
		c.fake.KeepControl()
		if r.GetVersion() > 4 {
			t.Errorf("got version %d of ApiVersions, want at most 4", r.GetVersion())
		}
		return nil, nil, false
	})
	write(t, c.start(), 0, "a", "x")
}
