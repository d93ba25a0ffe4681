package robustness

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// generator writes a random history. Most faults need several particular steps, which are rare in a history that mixes
// everything. So each history takes its steps from only one to three themes, as in swarm testing (Groce and others,
// ISSTA 2012).
type generator struct {
	*rand.Rand
	history
	nodes   []*node
	initial int
	exports []string
	backups int
	waited  time.Duration
}

// themes lists what can happen. A move that stands twice is twice as likely.
var themes = [][]func(*generator){
	{(*generator).outage, (*generator).outage, (*generator).powerCut, (*generator).lostDisks},
	{(*generator).splitNetwork, (*generator).bucketFault, (*generator).outage},
	{(*generator).rollingRestart, (*generator).resize, (*generator).changeFactor, (*generator).forgetNode},
	{(*generator).markTraces, (*generator).continueTraces, (*generator).repeatSpans, (*generator).rest},
	storageTheme,
}

var storageTheme = []func(*generator){
	(*generator).backUp, (*generator).repeatSpans, (*generator).settleCopies, (*generator).loseBlock,
	(*generator).restore,
}

func generate(seed uint64) history {
	g := &generator{Rand: rand.New(rand.NewPCG(seed, 0))}
	g.chooseLayout()
	g.layout.kafka = g.layout.shape == shapePartitions && seed%2 == 0
	g.layout.tenants = g.chance(3)
	g.nodes, g.initial = g.layout.nodes()
	var moves []func(*generator)
	for _, i := range g.Perm(len(themes))[:1+g.IntN(3)] {
		moves = append(moves, themes[i]...)
	}
	if g.layout.replicas == 1 { // little else can happen to one node
		moves = slices.Concat(moves[:2], storageTheme, storageTheme)
	}
	if g.layout.replicas > 1 {
		moves = append(moves, choose(g, aimedMoves...), choose(g, aimedMoves...), choose(g, aimedMoves...))
	}
	if g.layout.kafka {
		moves = append(moves, kafkaTheme...)
	}
	if g.layout.replicas > 1 && g.chance(5) {
		g.firstPush()
	} else if g.chance(2) {
		g.ordinaryLife()
	}
	g.sendSpans()
	for range 4 + g.IntN(8) {
		if g.chance(2) {
			g.sendSpans()
		}
		choose(g, moves...)(g)
	}
	g.add("recover")
	g.add("wait %s", formatDuration(recoveryTime/2)) // a cluster that has recovered must go on working
	return g.history
}

func choose[T any](g *generator, from ...T) T { return from[g.IntN(len(from))] }

// chance is true once in n times.
func (g *generator) chance(n int) bool { return g.IntN(n) == 0 }

func (g *generator) add(format string, args ...any) {
	g.steps = append(g.steps, strings.Fields(fmt.Sprintf(format, args...)))
}

func (g *generator) chooseLayout() {
	l := choose(g,
		layout{shape: shapeAll, replicas: 1, factor: 1},
		layout{shape: shapeAll, replicas: 3, factor: 3},
		layout{shape: shapeAll, replicas: 4, factor: 3},
		layout{shape: shapeIngesters, replicas: 3 + g.IntN(3), factor: choose(g, 1, 3, 3)},
		layout{shape: shapeIngesters, replicas: 3 + g.IntN(4), factor: 3, zones: 3},
		layout{shape: shapePartitions, replicas: partitions * (1 + g.IntN(3))},
	)
	l.unregister, l.autoForget, l.oneSeed = g.chance(2), g.chance(6), g.chance(6)
	l.shortWaits = l.replicas > 3 || !g.chance(8) // the default waits take several times as long
	l.traffic = g.chance(2) && l.replicas > 1     // with traffic, all blocks end in the current window
	l.noFlush = g.chance(3)
	l.handover, l.slowGossip = !l.noFlush && g.chance(4), g.chance(4)
	g.layout = l
}

// wait adds a pause. The pauses of a history are limited, because they take most of its real time.
func (g *generator) wait(d time.Duration) {
	limit := 30 * time.Minute
	if !g.layout.shortWaits {
		limit = 90 * time.Minute
	}
	d = min(d, max(limit-g.waited, 20*time.Second))
	g.waited += d
	if d > 0 {
		g.add("wait %s", formatDuration(d))
	}
}

// pause waits for a time that is shorter or longer than the timeouts of gossip and of the rings.
func (g *generator) pause() {
	g.wait(time.Second * choose[time.Duration](g, 0, 1, 3, 10, 25, 70, 70, 200))
}

// rest waits until blocks are uploaded, or merged, or deleted from the disks of the replicas.
func (g *generator) rest() { g.wait(g.layout.waits().cut * choose[time.Duration](g, 2, 6, 10)) }

// awaitSettling waits until blocks are settled, and their inputs are deleted.
func (g *generator) awaitSettling() { g.wait(18 * g.layout.waits().cut) }

// someNodes returns the names of one node, of a zone, or of any subset.
func (g *generator) someNodes() []string {
	nodes, one := g.nodes[:g.initial], choose(g, g.nodes[:g.initial]...)
	kind := g.IntN(4)
	var names []string
	for _, n := range nodes {
		if n == one || (kind == 1 && n.zone != "" && n.zone == one.zone) || (kind >= 2 && g.chance(2)) {
			names = append(names, n.name)
		}
	}
	return names
}

func (g *generator) allNodes() (names []string) {
	for _, n := range g.nodes[:g.initial] {
		names = append(names, n.name)
	}
	return names
}

func (g *generator) aReplica() string {
	return choose(g, g.nodes[g.initial-g.layout.replicas:g.initial]...).name
}

func (g *generator) addNodes(verb string, names []string) {
	g.add("%s %s", verb, strings.Join(names, " "))
}

func (g *generator) export(options string) {
	g.exports = append(g.exports, fmt.Sprint("e", len(g.exports)+1))
	if g.layout.tenants {
		options += " tenant=" + choose(g, g.layout.tenantIDs()...)
	}
	g.add("send %s %s", g.lastExport(), options)
}

// age returns how old new spans are: current, in earlier compaction windows, or almost as old as the retention.
func (g *generator) age() string {
	return choose(g, "", "", "age=3h", "age=5h", "age="+formatDuration(longRetention-8*g.layout.waits().cut))
}

func (g *generator) sendSpans() { g.export(g.age() + choose(g, "", "", "", " await=no")) }

func (g *generator) repeatSpans() {
	g.export(g.age() + " repeat=" + choose(g, g.exports...) + choose(g, "", " part=yes"))
	g.rest()
}

// settleCopies gives settling work: copies of the same spans in two compaction windows that have both ended. Something
// then happens to the settled blocks.
func (g *generator) settleCopies() {
	g.add("wait %s", formatDuration(2*g.layout.waits().cut)) // the next export gets a block of its own
	g.export("age=6h")
	choose(g, g.backUp, g.backUp, g.rest)()
	g.export("age=3h repeat=" + g.lastExport() + choose(g, "", " part=yes"))
	g.awaitSettling()
	choose(g, g.loseBlock, g.restore, g.markTraces)()
}

func (g *generator) lastExport() string { return g.exports[len(g.exports)-1] }

func (g *generator) continueTraces() {
	if g.chance(2) { // these traces will have paused for up to a day
		g.export("age=" + choose(g, "40m", "3h", "24h"))
		g.awaitSettling()
		g.export("continue=" + g.lastExport())
	} else {
		choose(g, g.pause, g.rest, g.awaitSettling)()
		g.export("continue=" + choose(g, g.exports...))
	}
	choose(g, g.pause, g.rest)()
}

func (g *generator) markTraces() {
	g.add("%s %s", choose(g, "delete", "delete", "pin", "pin", "unpin"), choose(g, g.exports...))
	g.pause()
}

// during lets a fault last for a while, and usually ends it. The other faults last until a later move ends them.
func (g *generator) during(repair func()) {
	g.pause()
	if g.chance(2) {
		g.sendSpans()
	}
	if !g.chance(5) {
		repair()
		g.pause()
	}
}

func (g *generator) outage() {
	names := g.someNodes()
	g.addNodes(choose(g, "stop", "crash", "power-off", "hang"), names)
	g.during(func() { g.addNodes("start", names) })
}

func (g *generator) powerCut() {
	g.addNodes(choose(g, "stop", "crash", "power-off"), g.allNodes())
	g.pause()
	g.addNodes("start", slices.Concat(g.someNodes(), g.someNodes()))
	g.during(func() { g.addNodes("start", g.allNodes()) })
}

func (g *generator) lostDisks() {
	names := g.someNodes()
	g.addNodes(choose(g, "stop", "crash"), names)
	g.addNodes("wipe", names)
	g.during(func() {
		g.addNodes("start", names)
		g.pause()
		g.add("give-up")
	})
}

func (g *generator) splitNetwork() {
	g.addNodes("split", g.someNodes())
	g.during(func() { g.add("split") })
}

func (g *generator) bucketFault() {
	g.add("bucket %s", choose(g, bucketDown, bucketHangs, bucketSlow, bucketFlaky, bucketPicky))
	choose(g, g.pause, g.rest, g.outage)()
	g.during(func() { g.add("bucket %s", bucketUp) })
}

func (g *generator) rollingRestart() {
	g.addNodes(choose(g, "restart", "restart", "replace"), choose(g, g.allNodes(), g.someNodes()))
}

func (g *generator) resize() {
	switch partition := g.IntN(partitions); {
	case g.layout.shape == shapePartitions:
		g.add("deactivate %d", partition)
		choose(g, g.pause, g.outage, func() { g.addNodes(choose(g, "stop", "crash"), g.ownersOf(partition)) })()
		g.add("%s %d", choose(g, "activate", "retire", "retire"), partition)
	case g.chance(2):
		g.add("start %s", choose(g, g.nodes[g.initial:]...).name)
	default:
		g.add("drain %s", g.aReplica())
	}
	g.pause()
}

func (g *generator) ownersOf(partition int) (names []string) {
	for _, n := range g.nodes {
		if n.replica && n.partition == partition {
			names = append(names, n.name)
		}
	}
	return names
}

func (g *generator) changeFactor() {
	if g.layout.shape == shapePartitions {
		g.resize()
		return
	}
	g.add("factor %d", choose(g, 1, 2, 3, 3))
	g.pause()
}

func (g *generator) forgetNode() {
	name := g.aReplica()
	g.add("%s %s", choose(g, "crash", "power-off", "hang"), name)
	g.pause()
	g.add("%s %s", choose(g, "forget", "abandon"), name)
	g.during(func() { g.add("start %s", name) })
}

func (g *generator) backUp() {
	g.add("backup")
	g.backups++
	if g.chance(4) {
		g.add("prune %d", 1+g.IntN(2))
	}
}

func (g *generator) loseBlock() {
	if g.backups == 0 {
		g.backUp()
	}
	g.add("lose-block %s", choose(g, choose(g, g.exports...), g.lastExport()))
	choose(g, g.pause, g.backUp)()
	g.add("merge %s", choose(g, "oldest", "previous", "latest"))
}

func (g *generator) restore() {
	if g.backups == 0 || g.chance(2) {
		g.backUp()
	}
	if g.chance(2) {
		g.add("rebuild %s", choose(g, "oldest", "previous", "previous", "latest"))
		g.pause()
	}
	g.add("merge %s", choose(g, "oldest", "latest", "latest"))
	g.pause()
}
