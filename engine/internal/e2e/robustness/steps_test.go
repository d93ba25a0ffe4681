package robustness

import (
	"net/netip"
	"slices"
	"testing/synctest"
	"time"
)

// stepKinds has the verbs of a history. NAME is the name of an export, and NODE the name of a node.
var stepKinds = map[string]func(*world, step){
	"send": (*world).send, // NAME [OPTION…]: see there
	"wait": (*world).wait, // TIME

	"check":  (*world).check,  // [NODE…]: queries the entrances at once
	"demand": (*world).demand, // TIME: all requests must succeed after this time

	"stop":       (*world).stop,      // NODE…: SIGTERM
	"crash":      (*world).crash,     // NODE…: SIGKILL
	"power-off":  (*world).powerOff,  // NODE…: SIGKILL, and the machine does not respond until it starts again
	"hang":       (*world).hang,      // NODE…
	"start":      (*world).start,     // NODE…: starts a node that is down or new, or lets a hanging node go on
	"wipe":       (*world).wipe,      // NODE…: destroys the disk of a node that is down
	"abandon":    (*world).abandon,   // NODE: a node that is down never returns, and the operator forgets it
	"split":      (*world).split,     // NODE…: cuts the nodes off from the others; without nodes, it ends all splits and cuts
	"bucket":     (*world).setBucket, // CONDITION: up, down, hangs, slow, crawls, flaky or picky
	"lose-block": (*world).loseBlock, // NAME: removes the newest block that has spans of the export

	"delay-gossip": (*world).delayGossip, // TIME NODE…: gossip for the nodes waits, but all other calls arrive

	"cut":           (*world).cut,          // NODE [NODE…] [OPTION]: calls between the first node and the others fail
	"snapshot":      (*world).takeSnapshot, // NODE…: copies the disks
	"revert":        (*world).revert,       // NODE…: a node that is down gets the disk of its snapshot
	"other-cluster": (*world).otherCluster, // [OPTION…]: starts a second cluster; see there
	"move":          (*world).moveTenants,  // PATH: the overrides give all tenants another write path

	"end-other-cluster": (*world).endOtherCluster, // stop|crash
	"empty-bucket":      (*world).emptyBucket,
	"limit-writes":      (*world).limitWrites,
	"expect-ring":       (*world).expectInRing, // N: the ring of the ingesters has that many entries

	"kafka":         (*world).setKafka,     // down|up
	"topic":         (*world).harmTopic,    // delete|replace|truncate|compact [OPTION]: see there
	"reset-offsets": (*world).resetOffsets, // earliest|latest|delete

	"restart":    (*world).restart,      // NODE…: restarts each node in turn, when can-stop allows that
	"replace":    (*world).replace,      // NODE…: the same onto empty disks, if each span has three copies
	"roll":       (*world).roll,         // NODE… [OPTION]: replaces nodes by successors with other names; see there
	"rename":     (*world).rename,       // NODE: a node that is down returns with its disk under another name
	"drain":      (*world).drain,        // NODE: drains an ingester, and removes it with its disk
	"forget":     (*world).forget,       // NODE: removes a node that is not running from all rings
	"give-up":    (*world).giveUp,       // accepts the losses that tempod names, if all members run
	"factor":     (*world).setFactor,    // N: changes the replication factor as the manual says
	"deactivate": (*world).deactivate,   // PARTITION
	"activate":   (*world).activate,     // PARTITION
	"retire":     (*world).retire,       // PARTITION: follows the next steps that ringctl shows for an INACTIVE partition
	"delete":     (*world).deleteTraces, // NAME: deletes two traces of the export
	"pin":        (*world).pin,          // NAME: pins the last trace of the export
	"unpin":      (*world).unpin,        // NAME

	"backup":  (*world).backUp,
	"prune":   (*world).prune,   // N: keeps the last backups
	"merge":   (*world).merge,   // oldest|previous|latest: tempod restore --merge
	"rebuild": (*world).rebuild, // the same: destroys the bucket and all disks, and restores that backup

	"recover": (*world).recover, // ends all faults, and checks every entrance; each history ends with it
}

func (w *world) wait(s step) {
	d, err := time.ParseDuration(s[1])
	w.must(err)
	for end := time.Now().Add(d); w.violation == nil && time.Now().Before(end); {
		w.sleep(min(time.Until(end), time.Minute))
	}
}

func (w *world) stop(s step) { w.shutDown(w.named(s, running)) }

func (w *world) crash(s step) {
	for _, n := range w.named(s, running, hanging) {
		w.kill(n)
	}
}

func (w *world) powerOff(s step) {
	for _, n := range w.named(s, running, hanging) {
		w.network.change(func() { w.network.dark[n.ip] = true })
		w.kill(n)
	}
}

func (w *world) hang(s step) {
	for _, n := range w.named(s, running) {
		w.network.change(func() { n.process.host.frozen = true })
		w.setCondition(n, hanging)
	}
}

func (w *world) start(s step) {
	for _, n := range w.named(s, unused, down, hanging) {
		w.bringBack(n)
	}
}

func (w *world) bringBack(n *node) {
	if n.condition != hanging {
		w.launch(n)
		return
	}
	w.network.change(func() { n.process.host.frozen = false })
	n.backAt = time.Now()
	if n.front {
		w.promises.excuse(resumeTime, writes, queries)
	}
	w.setCondition(n, running)
}

func (w *world) wipe(s step) {
	for _, n := range w.named(s, down) {
		w.destroyDisk(n)
		w.loseDisk(n)
	}
	w.reassess()
}

// takeSnapshot copies disks while their processes run, as a cloud does.
func (w *world) takeSnapshot(s step) {
	for _, n := range w.named(s, running, hanging, down) {
		if n.disk != nil {
			synctest.Wait() // no goroutine is in the middle of a write to the disk
			n.snapshot = &disk{node: n, dir: n.disk.dir, takenAt: time.Now()}
			w.moveDisk(n.snapshot)
		}
	}
}

// revert loses the spans that a disk has got since its snapshot, so the promises treat the disk as lost.
//
// If no replica is left over, it skips a snapshot of the last minute. Nothing could know of the later spans, and the
// generator cannot foresee which replicas an earlier step has removed.
func (w *world) revert(s step) {
	others := w.nodesWhere(func(n *node) bool { return n.replica && n.isMember() && !slices.Contains(s, n.name) })
	for _, n := range w.named(s, down) {
		if n.snapshot != nil && (len(others) > 0 || time.Since(n.snapshot.takenAt) >= time.Minute) {
			n.disk, n.snapshot, n.hasLeft = n.snapshot, nil, false
			w.loseDisk(n)
		}
	}
	w.reassess()
}

// isFixedSeed reports whether other nodes may need the address of a node to join the cluster.
func (w *world) isFixedSeed(n *node) bool {
	return (w.layout.oneSeed || w.layout.twoSeeds) && slices.Contains(w.seedsOf(n), n)
}

// canSpare reports whether the other members can do the work of a replica for good.
func (w *world) canSpare(n *node) bool {
	others := w.nodesWhere(func(other *node) bool {
		return other != n && other.replica && other.isMember() && other.partition == n.partition
	})
	if w.layout.shape == shapePartitions {
		return n.replica && len(others) > 0
	}
	keepsZone := slices.ContainsFunc(others, func(other *node) bool { return other.zone == n.zone })
	isOnlySeed := w.isFixedSeed(n)
	return n.replica && keepsZone && !isOnlySeed && len(others) >= max(w.highestFactor(), w.factor)
}

func (w *world) abandon(s step) {
	for _, n := range w.named(s, down) {
		if w.canSpare(n) && w.forgetNode(n) {
			w.destroyDisk(n)
			w.loseDisk(n)
			w.setCondition(n, retired)
			w.promises.excuse(recoveryTime, queries)
		}
	}
}

func (w *world) split(s step) {
	w.network.change(func() {
		clear(w.network.sides)
		if len(s) == 1 {
			clear(w.network.cuts)
		}
		for _, n := range w.nodes {
			switch {
			case slices.Contains(s, n.name):
				w.network.sides[n.ip] = 1
			case len(s) > 1:
				w.network.sides[n.ip] = 2
			}
		}
	})
	w.reassess()
}

// cut takes the step "cut NODE [NODE…] [port=gossip]". Without further nodes, it cuts the first node from all others.
// Either the calls between them fail while the ring shows no fault, or only their gossip fails.
func (w *world) cut(s step) {
	var port uint16 = grpcPort
	if s.option("port") == "gossip" {
		port = gossipPort
	}
	others := w.nodesWhere(func(n *node) bool { return slices.Contains(s[2:], n.name) })
	if len(others) == 0 {
		others = w.nodes
	}
	w.network.change(func() {
		for _, a := range w.nodesWhere(func(n *node) bool { return n.name == s[1] }) {
			for _, b := range slices.DeleteFunc(slices.Clone(others), func(n *node) bool { return n == a }) {
				w.network.cuts[route{a.ip, netip.AddrPortFrom(b.ip, port)}] = true
				w.network.cuts[route{b.ip, netip.AddrPortFrom(a.ip, port)}] = true
			}
		}
	})
	w.reassess()
}

func (w *world) delayGossip(s step) {
	d, err := time.ParseDuration(s[1])
	w.must(err)
	for _, n := range w.named(s, running) {
		w.network.change(func() { w.network.gossipAt[n.ip] = time.Now().Add(d) })
	}
}

func (w *world) setBucket(s step) {
	w.network.change(func() { w.stores["traces"].condition = s[1] })
	w.reassess()
}

// recover ends all faults, waits for at most the stated time, and checks every entrance.
func (w *world) recover(step) {
	w.split(step{"split"})
	w.setBucket(step{"bucket", bucketUp})
	w.setKafka(step{"kafka", "up"})
	members := w.nodesWhere((*node).isMember)
	for _, n := range members {
		if n.condition != running {
			w.bringBack(n)
		}
	}
	w.awaitService()
	w.giveUp(nil)
	w.requireReady(members)
	for _, s := range w.model.spans {
		w.sleep(max(time.Until(s.storedSince), 0)) // for a restore
	}
	for _, n := range w.entrances() {
		w.useCluster(n, true)
	}
	if n := w.users.nextEntrance(w.entrances()); n != nil {
		for i, t := range w.model.traces {
			if i%tracesPerExport == 0 || t.deleted || !t.pinnedAt.IsZero() {
				w.ask(n, n.process, lookUp(t))
			}
		}
	}
}
