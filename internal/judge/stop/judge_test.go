package stop

import (
	"fmt"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// entry describes one pod as the ring and the leases show it.
type entry struct {
	Phase                      phase
	ReadOnly, Removed, Counted bool
}

// situation is the input of one judgement. Equal ones recur in millions of states, so judgements remembers them.
type situation struct {
	entries [maxPods]entry
	pods    int
	subject int
}

var judgements = map[situation]string{}

// judge returns the first reason of [model.CanStop] against the stop of a pass's pod; "" if there is none. It sees only
// the ring, the leases, and the handovers that the pass has observed.
func (w *world) judge(c *pass) string {
	s := situation{pods: len(w.pods), subject: int(c.Pod)}
	for k, p := range w.pods {
		s.entries[k] = entry{Phase: p.Phase, ReadOnly: p.ReadOnly, Removed: p.Phase == absent && p.Unwanted && !p.Entry,
			Counted: p.Lease > 0 || c.Absent&(1<<k) != 0}
	}
	if _, known := judgements[s]; !known {
		judgements[s] = s.judge()
	}
	return judgements[s]
}

// judge builds a ring of ingesters with replication factor 3 and three zones. Each zone has one more instance, which
// always serves, so that a scale-down leaves enough of them.
func (s situation) judge() string {
	desc, req := ring.NewDesc(), model.StopRequest{IDs: []string{strconv.Itoa(s.subject)}, Uploads: true, NoBatch: true}
	for k := range s.pods + 3 {
		id, e := strconv.Itoa(k), entry{}
		if k < s.pods {
			e = s.entries[k]
		}
		i := ring.Instance{ID: id, Addr: "10.0.0." + id + ":9095", Zone: fmt.Sprint("zone-", zone(k)), State: ring.Active,
			Timestamp: epoch.Unix(), RegisteredTimestamp: epoch.Add(-time.Hour).Unix(), ReadOnly: e.ReadOnly,
			Tokens: []uint32{uint32(k+1) << 27, uint32(31-k)<<27 + 1}}
		switch {
		case e.Removed, e.Phase == uploaded:
			i.State, i.Tokens = ring.Left, nil
		case e.Phase == uploading, e.Phase == terminating:
			i.State = ring.Leaving
		case e.Phase != running:
			i.Timestamp = epoch.Add(-time.Hour).Unix()
		}
		desc.Instances[id] = i
		if e.Counted {
			req.Leases = append(req.Leases, model.Lease{ID: id, Holder: "guard", Instances: []string{id}})
		}
	}
	pair := wire.Pair{Key: "collectors/ring", Codec: ring.Codec, Value: ring.EncodeValue(desc)}
	view := model.Build(&gossip.View{From: "node", At: epoch, Pairs: []wire.Pair{pair}},
		model.Options{Product: "tempod", ReplicationFactor: 3, ZoneAware: new(true), HeartbeatTimeout: time.Minute})
	switch result, err := model.CanStop([]*model.Snapshot{view}, req); {
	case err != nil:
		return err.Error()
	case !result.OK:
		return result.Reasons[0].String()
	}
	return ""
}
