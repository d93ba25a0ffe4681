package querier

import "testing"

func TestWhatFollowsARound(t *testing.T) {
	for name, c := range map[string]struct {
		assessment assessment
		want       nextStep
	}{
		"all replicas have answered":              {assessment{}, finish},
		"the caller has gone during a rollout":    {assessment{isFinal: true, ringDiffers: true, gapsMayClose: true}, finish},
		"an ingester has failed":                  {assessment{hasOtherPlan: true}, tryOtherOwners},
		"one copies spans that others have":       {assessment{hasOtherPlan: true, gapsMayClose: true}, tryOtherOwners},
		"an ingester has just joined":             {assessment{ringDiffers: true, hasOtherPlan: true}, waitForRing},
		"all owners of some tokens are still new": {assessment{gapsMayClose: true}, waitForReplicas},
	} {
		if got := c.assessment.next(); got != c.want {
			t.Errorf("%s: got step %d, want %d", name, got, c.want)
		}
	}
}
