package gossip

import "testing"

func TestCallsOfOtherClustersAreRefused(t *testing.T) {
	node := func(label, storage string, members ...string) *Cluster {
		c := &Cluster{cfg: Config{ClusterLabel: label}}
		if storage != "" {
			c.kin = newKin(&Identity{IDs: []string{storage}})
		}
		for _, m := range members {
			c.kin.addMember(localMark + m)
		}
		return c
	}
	relabelled, lenient := node("new", "x"), node("new", "")
	relabelled.cfg.ClusterLabelsAccepted, lenient.cfg.ClusterLabelVerificationDisabled = []string{"a b"}, true
	for name, tc := range map[string]struct {
		caller, receiver *Cluster
		admitted         bool
	}{
		"the same cluster":                   {node("a b", "x"), node("a b", "x"), true},
		"another label":                      {node("a b", "x"), node("a", "x"), false},
		"another label, and no bucket":       {node("a", ""), node("b", ""), false},
		"another bucket":                     {node("a", "x", "y"), node("a", "z", "w"), false},
		"a caller without a bucket":          {node("a", ""), node("a", "x"), true},
		"a receiver without a bucket":        {node("a", "x"), node("a", ""), true},
		"a new node with a new ID":           {node("a", "new", "p", "q", "r", "s"), node("a", "x", "q"), true},
		"a label that is still accepted":     {node("a b", "x"), relabelled, true},
		"a receiver that verifies no labels": {node("a", "x"), lenient, true},
	} {
		if err := tc.receiver.AdmitCall(t.Context(), tc.caller.NameInCalls()); (err == nil) != tc.admitted {
			t.Errorf("%s: got %v, want admitted %t", name, err, tc.admitted)
		}
	}
}
