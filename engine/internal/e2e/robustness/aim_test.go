package robustness

import (
	"slices"
	"strings"
	"time"
)

// aimedMoves bring the cluster into a state in which few processes know something, and then take these processes away.
// Their exports have many traces, so that nearly every set of owners gets some.
var aimedMoves = []func(*generator){
	(*generator).missPushes, (*generator).missPushes, (*generator).missRingChange, (*generator).firstSpans,
	(*generator).olderSnapshots, (*generator).rollOut, (*generator).stopOnBadBucket, (*generator).foundRing,
	(*generator).growBeyondSplit,
}

// replicasInAnyOrder returns the names of the first replicas.
func (g *generator) replicasInAnyOrder() (names []string) {
	replicas := g.nodes[g.initial-g.layout.replicas : g.initial]
	for _, i := range g.Perm(len(replicas)) {
		names = append(names, replicas[i].name)
	}
	return names
}

// moment waits for less than a repair takes, or for a little more.
func (g *generator) moment() {
	g.wait(choose(g, 0, 0, 100*time.Millisecond, time.Second, 5*time.Second))
}

// strike takes nodes away, often with their disks, and queries the cluster before and after they return.
func (g *generator) strike(names []string, repair string) {
	g.addNodes(choose(g, "stop", "crash", "crash", "power-off"), names)
	if g.chance(2) {
		g.addNodes("wipe", names[:1+g.IntN(len(names))])
	}
	g.add("%s", repair)
	choose(g, g.moment, g.pause)()
	g.add("check")
	g.addNodes("start", names)
	g.pause()
	g.add("check")
}

// missPushes fails the pushes to one replica, and takes away replicas that have got them.
func (g *generator) missPushes() {
	replicas := g.replicasInAnyOrder()
	g.add("cut %s %s", replicas[0], choose(g, "", "front-0 front-1"))
	g.export("traces=60")
	g.moment()
	g.strike(replicas[1:min(2+g.IntN(2), len(replicas))], "split")
}

// missRingChange adds ingesters while some processes get no gossip.
func (g *generator) missRingChange() {
	if g.layout.shape == shapePartitions {
		g.missPushes()
		return
	}
	for _, name := range slices.DeleteFunc(g.allNodes()[1:], func(string) bool { return g.chance(4) }) {
		g.add("cut %s port=gossip", name)
	}
	g.add("bucket %s", choose(g, bucketUp, bucketDown))
	for _, n := range g.nodes[g.initial:] {
		g.add("start %s", n.name)
	}
	g.wait(10 * time.Second)
	g.export("traces=60 via=" + g.nodes[0].name)
	g.add("check")
	g.add("split")
	g.add("bucket %s", bucketUp)
	g.pause()
}

// firstSpans ends a pause of the senders while the bucket is down, and takes replicas away at once.
func (g *generator) firstSpans() {
	g.rest()
	g.add("bucket %s", choose(g, bucketDown, bucketHangs))
	g.export("traces=60")
	g.strike(g.replicasInAnyOrder()[:1+g.IntN(2)], "bucket up")
}

func (g *generator) olderSnapshots() {
	names := g.replicasInAnyOrder()[:1+g.IntN(g.layout.replicas)]
	g.addNodes("snapshot", names)
	g.export("traces=60")
	// Nothing outside the reverted disks can know of the spans sooner; see decision 0032.
	g.wait(choose(g, 3*time.Second, 10*time.Second))
	if len(names) == g.layout.replicas || g.layout.shape == shapePartitions {
		g.wait(time.Minute)
	}
	g.addNodes("crash", names)
	g.addNodes("revert", names)
	g.add("bucket %s", choose(g, bucketUp, bucketUp, bucketDown, bucketCrawls))
	g.addNodes("start", names)
	g.wait(choose(g, 80*time.Millisecond, time.Second, 10*time.Second))
	g.add("bucket %s", bucketUp)
	if g.chance(3) { // the copies must not declare all spans of their originals uploaded
		g.addNodes("stop", names)
		g.add("check")
		g.addNodes("start", names)
	}
	g.pause()
	g.add("check")
}

// rollOut gives all ingesters successors, sometimes while one of them is dead.
func (g *generator) rollOut() {
	names := g.replicasInAnyOrder()
	g.export("traces=60")
	if g.chance(3) {
		g.add("crash %s", names[0])
	}
	g.add("roll %s then=forget %s", strings.Join(names, " "), choose(g, "", "order=surge"))
	g.pause()
}

func (g *generator) stopOnBadBucket() {
	g.export("traces=60")
	g.add("bucket %s", choose(g, bucketCrawls, bucketPicky, bucketFlaky, bucketDown))
	g.strike(g.replicasInAnyOrder()[:1+g.IntN(g.layout.replicas)], "bucket up")
}

// firstPush takes replicas away just after the first push of a cluster, which the bucket cannot record in time.
func (g *generator) firstPush() {
	if g.chance(2) {
		g.add("cut %s port=gossip", choose(g, g.allNodes()...))
	}
	g.add("bucket %s", choose(g, bucketCrawls, bucketDown, bucketHangs))
	g.export("traces=60")
	g.strike(choose(g, g.allNodes(), g.replicasInAnyOrder(), g.someNodes()), "bucket up")
	g.add("split")
}

// foundRing starts all replicas on new disks at once, while gossip or the bucket is slow to tell of them.
func (g *generator) foundRing() {
	names := g.replicasInAnyOrder()
	g.addNodes("stop", names)
	g.addNodes("wipe", names)
	g.add("bucket %s", choose(g, bucketUp, bucketCrawls, bucketDown))
	g.addNodes("start", names)
	for range 3 {
		g.moment()
		g.export("traces=60")
		g.add("check")
	}
	g.strike(names[:1+g.IntN(len(names))], "bucket up")
}

// growBeyondSplit adds ingesters to the smaller side of a split, and sends spans to that side.
func (g *generator) growBeyondSplit() {
	side := []string{g.nodes[0].name, g.aReplica()}
	for _, n := range g.nodes[g.initial:] {
		side = append(side, n.name)
	}
	g.addNodes("split", side)
	g.pause()
	g.addNodes("start", side)
	for range 3 {
		g.wait(5 * time.Second)
		g.export("traces=1 via=" + g.nodes[0].name)
		g.add("check")
	}
	g.add("split")
	g.pause()
}
