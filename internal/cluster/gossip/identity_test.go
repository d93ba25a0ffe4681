package gossip

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/internal/support/clock"
)

// identityCases are steps that start or kill nodes, and the entries that each running node has in the end. A step is
// "kill NAME", "wait", or "NAME ADDRESS STORAGE SEED...". Storage in capitals is shared; "-" has no mark.
var identityCases = map[string]struct {
	steps []string
	want  string
}{
	"an address of a dead seed is reused": {
		[]string{"a 1 x 1 2 3", "b 2 x 1 2 3", "c 3 x 1 2 3", "p 9 y 9", "wait", "kill c", "q 3 y 9"},
		"a:abc b:abc p:pq q:pq"},
	"the same with shared storage": {
		[]string{"a 1 X 1 2 3", "b 2 X 1 2 3", "c 3 X 1 2 3", "p 9 Y 9", "wait", "kill c", "q 3 Y 9"},
		"a:abc b:abc p:pq q:pq"},
	"a node starts with a seed of another cluster before its own": {
		[]string{"a 1 x 1", "p 2 y 2", "q 3 y 2", "r 4 y 2", "b 5 x 2 3 4 1"},
		"a:ab p:pqr q:pqr r:pqr b:ab"},
	"the last node of a cluster keeps contacting a reused seed": {
		[]string{"a 1 x 1 2", "b 2 x 1 2", "wait", "kill b", "wait", "p 2 y 2"},
		"a:ab p:p"},
	"a node with another bucket names the cluster as its seed": {
		[]string{"a 1 X 1", "b 2 X 1", "p 3 Y 1 2"},
		"a:ab b:ab p:p"},
	"each node has a directory of its own": {
		[]string{"a 1 x 1", "b 2 y 1", "c 3 z 2"},
		"a:a b:b c:c"},
	"a node with a directory names a cluster with a bucket as its seed": {
		[]string{"a 1 X 1", "b 2 X 1", "p 3 y 1 2"},
		"a:ab b:ab p:p"},
	"nodes without a mark join in both directions": {
		[]string{"a 1 - 1", "b 2 X 1", "c 3 - 2", "d 4 X 3"},
		"a:abcd b:abcd c:abcd d:abcd"},
	"nodes have found a new bucket at the same moment": {
		[]string{"a 1 X1 1", "b 2 X2 1", "c 3 X3 2"},
		"a:abc b:abc c:abc"},
	"nodes have found a new shared directory at the same moment": {
		[]string{"a 1 x1 1", "b 2 x2 1", "c 3 x3 2"},
		"a:abc b:abc c:abc"},
}

func TestIdentity(t *testing.T) {
	for name, c := range identityCases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				if got := playIdentity(t, c.steps); got != c.want {
					t.Errorf("got the entries %s, want %s", got, c.want)
				}
			})
		})
	}
}

// Each node has found the bucket empty and added an ID. The first one lists the bucket when the second joins, and
// must do so again for the third, although that comes within joinRereadPeriod.
func TestNodesOfANewBucketJoinAtTheFirstAttempt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nw := simLAN(t)
		var added atomic.Int32
		for i, name := range []string{"a", "b", "c"} {
			address := fmt.Sprint("10.0.0.", added.Add(1))
			cfg := identityConfig(name, address, fmt.Sprint("X", i+1), []string{"1"})
			cfg.Identity.Reread = func(ctx context.Context) ([]string, error) {
				return []string{"X1", "X2", "X3"}[:added.Load()], clock.Sleep(ctx, 30*time.Millisecond)
			}
			if got := len(start(t, cfg, host{nw, address}).Members()); got != i+1 {
				t.Errorf("%s has %d members after its first attempt, want %d", name, got, i+1)
			}
		}
	})
}

func playIdentity(t *testing.T, steps []string) string {
	nw, nodes, order := simLAN(t), map[string]*running{}, []string{}
	wait := func() {
		if err := clock.Sleep(t.Context(), 3*time.Minute); err != nil {
			t.Fatal(err)
		}
	}
	for _, step := range steps {
		switch words := strings.Fields(step); words[0] {
		case "wait":
			wait()
		case "kill":
			nodes[words[1]].kill(t)
			delete(nodes, words[1])
		default:
			name, address := words[0], "10.0.0."+words[1]
			nodes[name] = start(t, identityConfig(name, address, words[2], words[3:]), host{nw, address})
			nodes[name].set(t, name, "up")
			order = append(order, name)
		}
	}
	wait()
	var views []string
	for _, name := range order {
		if nodes[name] == nil {
			continue
		}
		view := name + ":"
		for _, entry := range order {
			if _, ok := nodes[name].Get(toyKey).(toy)[entry]; ok {
				view += entry
			}
		}
		views = append(views, view)
	}
	return strings.Join(views, " ")
}

// identityConfig describes a node. Storages with the same letter and another digit are IDs of one bucket.
func identityConfig(name, address, storage string, seeds []string) Config {
	cfg := testConfig(address)
	cfg.NodeName, cfg.Instance = name, name
	for _, seed := range seeds {
		cfg.JoinMembers = append(cfg.JoinMembers, fmt.Sprintf("10.0.0.%s:7946", seed))
	}
	if storage != "-" {
		bucket := storage[:1]
		all := []string{bucket + "1", bucket + "2", bucket + "3"}
		cfg.Identity = &Identity{IDs: []string{storage}, Shared: bucket == strings.ToUpper(bucket),
			Reread: func(context.Context) ([]string, error) { return all, nil }}
	}
	return cfg
}
