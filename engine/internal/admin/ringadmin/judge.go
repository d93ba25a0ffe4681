package ringadmin

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/ops/tracks"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// judgement holds the facts on the page of a ring. They come from the code of ringctl, so the two cannot disagree.
type judgement struct {
	snapshot *model.Snapshot
	picture  *tracks.Picture
	// HeartbeatsOnly is true if the other processes were not asked, so that one that has just failed looks healthy.
	HeartbeatsOnly bool
	Verdict        model.Verdict
	Facts          []tracks.Fact
	Problems       []string
	CanLose        string
	Drawing        *drawing
	Lookup         lookup
	// Absent are the replicas that have left the ring with spans, and ForgetPath is the page that forgets them.
	Absent     []ringapi.Absence
	ForgetPath string
}

// lookup is the form that marks a trace in the drawing, and its result.
type lookup struct{ Trace, Tenant, Result string }

// snapshotOf returns a snapshot with an instance ring and, unless it is nil, the partition ring that its instances own.
//
// The reading behind the headline knows the most, because it has asked the processes. But it can be some seconds old,
// and a page must show a change that was just made. So that reading counts only while it has the same entries as the
// store. Otherwise the entries of the store are judged by their heartbeats.
func (c *Console) snapshotOf(state *Headline, r *Ring, instances *ring.Desc, pr *PartitionRing,
	partitions *partition.Desc) (s *model.Snapshot, heartbeatsOnly bool) {
	if state != nil && state.View != nil {
		read, current := state.View.Ring(r.Key)
		current = current && read.Hash == instances.TopologyHash().String()
		if current && pr != nil {
			read, ok := state.View.PartitionRing(pr.Key)
			current = ok && read.Hash == partitions.TopologyHash().String()
		}
		if current {
			return state.View, false
		}
	}
	cfg := ring.New(instances, r.Lookup).Config()
	view := &gossip.View{At: c.now(), Pairs: []wire.Pair{{Key: r.Key, Codec: ring.Codec}}}
	options := model.Options{Product: "tempod", Values: map[string]model.Value{r.Key: {Ring: instances}},
		Profiles: map[string]model.Profile{r.Key: {HeartbeatTimeout: cfg.HeartbeatTimeout,
			ReplicationFactor: cfg.ReplicationFactor, ZoneAware: &cfg.ZoneAwareness}}}
	if pr != nil {
		view.Pairs = append(view.Pairs, wire.Pair{Key: pr.Key, Codec: partition.Codec})
		options.Values[pr.Key] = model.Value{Partitions: partitions}
	}
	return model.Build(view, options), true
}

// listAbsent adds the absent replicas of a ring. Only processes know of them, so any reading is better than none.
func (j *judgement) listAbsent(state *Headline, r *Ring) {
	j.ForgetPath = r.Path
	if state == nil || state.View == nil {
		return
	}
	j.Absent = slices.DeleteFunc(state.View.Absent(""), func(a ringapi.Absence) bool {
		return a.Ring != r.Name && (a.Ring != ringapi.HeldByKafka || r.Name != ringapi.HeldByLiveStores)
	})
}

// describe fills the facts and the drawing of the ring with a key, and looks up the trace that a request names.
func (j *judgement) describe(req *http.Request, key string, unused bool, writePath func(tenant string) string) {
	write, read := j.snapshot.Margins(key)
	margin, known := tracks.Margin(write, read)
	unproven := j.HeartbeatsOnly && known && margin > 0 // can-stop would ask the processes
	switch {
	case unused, write == nil && read == nil:
	case !known, unproven:
		j.CanLose = "unknown"
	case margin < 0:
		j.CanLose = "failing"
	default:
		j.CanLose = strconv.Itoa(margin)
	}
	if j.picture == nil {
		return
	}
	j.Facts = append(j.picture.Missing(), j.picture.CopiesFact())
	if copies := &j.Facts[len(j.Facts)-1]; j.HeartbeatsOnly && copies.Verdict == model.OK {
		*copies = tracks.Fact{Verdict: model.Unknown, Text: "How many copies are healthy is not known yet"}
	}
	if !j.HeartbeatsOnly || (known && margin < 0) {
		j.Facts = append(j.Facts, j.picture.MarginFact())
	}
	j.Lookup = lookup{Trace: strings.TrimSpace(req.URL.Query().Get("trace")), Tenant: req.URL.Query().Get("tenant")}
	j.Drawing = draw(j.picture, j.find(key, writePath))
	if j.HeartbeatsOnly {
		j.Drawing.Label = "the copies of the keys, by heartbeats alone"
		j.Drawing.Big = "?"
	}
}

// find returns the place of the trace of the form, and describes it.
func (j *judgement) find(ringKey string, writePath func(tenant string) string) tracks.Spot {
	l := &j.Lookup
	if l.Trace == "" {
		return tracks.Spot{}
	}
	id, err := trace.ParseID(l.Trace)
	if err != nil {
		l.Result = err.Error()
		return tracks.Spot{}
	}
	tenant := cmp.Or(l.Tenant, model.DefaultTenant)
	key := trace.Token(tenant, id)
	size, sizeKnown := j.snapshot.ShardSize(tenant)
	places, err := j.snapshot.Lookup(model.LookupRequest{Key: key, Ring: ringKey, Tenant: tenant, ShardSize: size})
	if err != nil || len(places) == 0 {
		l.Result = "This ring has no place for the trace."
		return tracks.Spot{}
	}
	if path := writePath(tenant); (path == "replicated") != (places[0].Kind == "ring") {
		l.Result = "The tenant " + tenant + " has the write path " + path + ", so its spans do not go to this ring."
		return tracks.Spot{}
	}
	l.Result = describePlace(&places[0])
	if !sizeKnown {
		l.Result += " That differs if the tenant " + tenant + " has a shuffle shard."
	}
	if p := places[0].Partition; p != nil {
		return j.picture.SpotOfPartition(*p)
	}
	return j.picture.SpotOfKey(key)
}

// describePlace names the replicas that get the new spans of a trace.
func describePlace(p *model.Placement) string {
	var taking, others []string
	for _, replica := range p.Replicas {
		if replica.Write && replica.Health == model.Healthy {
			taking = append(taking, replica.ID)
		} else {
			others = append(others, replica.ID)
		}
	}
	text := "The line marks the trace. Its new spans go to " + strings.Join(taking, ", ") + "."
	if !p.WriteOK || len(taking) == 0 {
		text = "The line marks the trace. Its new spans reach too few replicas."
	}
	if len(others) > 0 {
		text += " They do not reach " + strings.Join(others, ", ") + "."
	}
	return text
}

// outlooks returns what is known about the partitions that are on their way out; nil if nothing was read.
func (c *Console) outlooks(ctx context.Context, j *judgement) *client.Outlooks {
	if c.cfg.Outlooks == nil || j.HeartbeatsOnly {
		return nil
	}
	return c.cfg.Outlooks(ctx, j.snapshot)
}

// health returns the health to show. A process that hangs has a fresh heartbeat for up to a minute, so a heartbeat
// alone never makes an instance healthy on a page.
func (j *judgement) health(h model.Health) model.Health {
	if j.HeartbeatsOnly && h == model.Healthy {
		return unchecked
	}
	return h
}

// unchecked is the health of an instance with a fresh heartbeat whose process was not asked.
const unchecked model.Health = "not checked"

// healthClass returns the class of the pill for a health.
func healthClass(h model.Health) string {
	switch h {
	case unchecked:
		return ""
	case model.Healthy:
		return "ok"
	case model.Future, model.HealthUnknown, model.CatchingUp:
		return "warn"
	default:
		return "bad"
	}
}
