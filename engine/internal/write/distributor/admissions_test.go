package distributor

import (
	"fmt"
	"testing"
	"time"
)

func TestAdmissionsFollowTheLatestExports(t *testing.T) {
	var a admissions
	now := time.Unix(1e9, 0)
	for _, step := range []struct {
		tenant  string
		exports int // one each second
		refused float64
		want    string
	}{
		{"a", 1, 1, "<nil>"},
		{"a", 1, 1, "&{1 1 [a] []}"},
		{"b", 5, 0, "&{2 1 [a] []}"},
		{"b", 2, 1, "&{2 1 [a b] []}"},
		{"b", 6, 1, "&{2 2 [a b] []}"},
		{"b", 10, 0, "&{2 1 [a] []}"},
		{"b", 10, 0, "&{1 0 [] []}"},
	} {
		for range step.exports {
			now = now.Add(time.Second)
			a.record(step.tenant, step.refused, now)
		}
		if got := fmt.Sprint(a.summary(now)); got != step.want {
			t.Fatalf("after %+v: got %s, want %s", step, got, step.want)
		}
	}
}
