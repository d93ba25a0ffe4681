package replica

import (
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

func TestASurveyCoversBlocksOnlyUnderAnEarlierAgreement(t *testing.T) {
	const surveyed = 1000
	for made, want := range map[peerTime]int{surveyed - 1: 1, surveyed + 1: 0} {
		c := newTripleRing(t).directPeers["a"].core
		l := &link{id: "b", agreement: agreement{until: surveyed + 1, made: made, epoch: c.epoch}}
		f := &findings{
			SurveyResponse: &peerpb.SurveyResponse{Since: 1, Earliest: surveyed,
				Blocks: map[string]*peerpb.BlockList{"b": {Ids: []string{"of-b"}}}},
			members: map[string]*peerpb.Member{"b": c.introduce().GetMember()},
		}
		err := c.vouch(l, f, &confirmation{tenant: "t", wanted: []ring.TokenRange{{Last: 1}}, epoch: c.epoch}, time.Now())
		if err != nil || len(c.covered) != want {
			t.Errorf("an agreement made at %d, and a survey at %d: got %v and %d covered blocks, want %d",
				made, surveyed, err, len(c.covered), want)
		}
	}
}
