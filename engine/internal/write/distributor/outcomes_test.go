package distributor

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/support/outcomes"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

func TestFailuresAreReportedWhileTheyLast(t *testing.T) {
	r := ring.New(instances(3, 1), ring.Config{ReplicationFactor: 3})
	k, now := &replicaStub{spans: map[string]map[trace.ID]int{}, down: map[string]error{}}, epoch
	d := newDistributor(t, r, k, func(_ *Config, deps *Deps) { deps.Now = func() time.Time { return now } })
	random := rand.New(rand.NewPCG(1, 2))
	check := func(step string, exports int, want string) {
		t.Helper()
		for range exports {
			otlp, _ := exportOf(random, 1, 1)
			_, _ = d.Push(t.Context(), "secret-tenant", otlp) // the report has the outcome
			d.Close()                                         // waits for the slower pushes
		}
		var got []string
		if traffic := d.Failures(); traffic != nil {
			onPath := traffic.Writes
			onPath.Ring = "ingester"
			if onPath.Total > 0 && !slices.Equal(traffic.Paths, []ringapi.Outcomes{onPath}) {
				t.Errorf("%s: got the paths %+v, want only %+v", step, traffic.Paths, onPath)
			}
			for _, o := range append(traffic.Calls, traffic.Writes) {
				if o.Total > 0 {
					got = append(got, fmt.Sprintf("%s %d/%d", o.Instance, o.Failed, o.Total))
				}
				if strings.Contains(o.Error, "secret-tenant") || (o.Total > 0 && !strings.Contains(o.Error, "bad certificate")) {
					t.Errorf("%s: got the error %q, want the cause without the tenant", step, o.Error)
				}
			}
		}
		if strings.Join(got, ",") != want {
			t.Errorf("%s: got %q, want %q", step, got, want)
		}
	}
	check("all succeed", 3, "")
	k.down["ingester-0"] = status.Error(codes.ResourceExhausted, "secret-tenant is over its limit")
	check("a limit", 3, "")
	k.down["ingester-0"] = status.Error(codes.Unavailable, "bad certificate")
	check("one replica fails", 3, "ingester-0 3/3")
	k.down["ingester-1"] = k.down["ingester-0"]
	check("the quorum is lost", 10, "ingester-0 8/8,ingester-1 8/8, 8/8")
	delete(k.down, "ingester-1")
	check("one returns", 5, "ingester-0 8/8,ingester-1 3/8, 3/8")
	check("it stays", 3, "ingester-0 8/8")
	now = now.Add(outcomes.FailureLife + time.Second)
	check("no traffic", 0, "")
}
