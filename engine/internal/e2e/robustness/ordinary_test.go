package robustness

import "time"

// ordinaryLife adds a story that must need no operator. It comes before all faults of its history, because it demands
// more than the manual promises after these faults.
func (g *generator) ordinaryLife() {
	stories := []func(){g.emptiedBucket, g.limitedWrites}
	if !g.layout.kafka { // the other cluster would need a topic of its own
		stories = append(stories, g.staging, g.blueGreen)
	}
	if g.canReplaceMachines() {
		stories = append(stories, g.machinesDie, g.machinesDie)
	}
	choose(g, stories...)()
}

// canReplaceMachines reports whether a dead replica loses no span, and whether its successor may have another name.
func (g *generator) canReplaceMachines() bool {
	l := &g.layout
	if l.shape == shapePartitions {
		return !l.kafka && l.replicas == 3*partitions
	}
	return l.factor == 3 && l.unregister && !l.oneSeed
}

// machinesDie lets two machines die one after another. Each returns under a new name.
func (g *generator) machinesDie() {
	keepsDisks := g.layout.shape != shapePartitions && g.chance(3)
	for _, name := range g.replicasInAnyOrder()[:2] {
		g.export("traces=60")
		g.add("%s %s", choose(g, "crash", "power-off"), name)
		g.pause()
		if keepsDisks {
			g.add("rename %s", name)
		} else {
			g.add("roll %s", name)
		}
		g.add("demand %s", formatDuration(recoveryTime))
	}
}

func (g *generator) staging() {
	g.export("traces=60")
	g.pause()
	g.add("other-cluster bucket=copy %s", choose(g, "", "disks=copy", "seeds=copy"))
	g.besideOtherCluster()
	g.add("end-other-cluster %s", choose(g, "stop", "crash"))
}

func (g *generator) blueGreen() {
	g.export("traces=60")
	g.add("other-cluster")
	g.besideOtherCluster()
	g.add("end-other-cluster stop")
}

// besideOtherCluster lets the first cluster run or restart while there is a second one.
func (g *generator) besideOtherCluster() {
	g.export("traces=60")
	choose(g, g.pause, g.rest, func() {
		g.addNodes("stop", g.allNodes())
		g.pause()
		g.addNodes("start", g.allNodes())
		g.wait(time.Minute)
	})()
	g.add("check")
}

func (g *generator) emptiedBucket() {
	if !g.layout.kafka { // the bucket has the progress in the topic, whose loss is no ordinary event
		g.add("empty-bucket")
	}
	g.addNodes("restart", g.someNodes())
}

func (g *generator) limitedWrites() {
	g.add("limit-writes")
	g.addNodes("restart", g.allNodes())
}
