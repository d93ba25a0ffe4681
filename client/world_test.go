package client_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

var worldTime = time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)

// world is the truth about a small cluster with one instance ring. Its methods say which requests fail in it by trying
// them, and share no code with the model.
type world struct {
	layout
	factor                  int
	zones, extend, lingers  bool // lingers: a stopped instance stays LEAVING
	members, absent         []member
	partitions              []part
	leased                  []string
	hidesSettings, hidesAge bool
	rejects                 bool // all writes fail for a reason outside of the rings
}

// layout is a ring of a product.
type layout struct{ product, key, section, role, partitionKey, path string }

var layouts = []layout{
	{"tempod", "collectors/ring", "ingester.lifecycler.ring", "ingester", "", "replicated"},
	{"tempo", "collectors/ring", "ingester.lifecycler.ring", "ingester", "", ""},
	{"tempo", "collectors/ring", "ingester.lifecycler.ring", "ingester", "", ""},
	{"loki", "collectors/ring", "ingester.lifecycler.ring", "ingester", "", ""},
	{"cortex", "collectors/ring", "ingester.lifecycler.ring", "ingester", "", ""},
	{"mimir", "collectors/ring", "ingester.ring", "ingester", "", ""},
	{"mimir", "alertmanagers/alertmanager", "alertmanager.sharding_ring", "alertmanager", "", ""},
	{"loki", "collectors/scheduler", "query_scheduler.scheduler_ring", "query-scheduler", "", ""},
	{"loki", "collectors/distributor", "distributor.ring", "distributor", "", ""},
	{"tempod", "collectors/live-store", "live_store.ring", "live-store", "collectors/livestore-partitions", "partitions"},
	{"tempod", "collectors/live-store", "live_store.ring", "live-store", "collectors/livestore-partitions", "kafka"},
	{"tempo", "collectors/live-store", "live_store.ring", "live-store", "collectors/livestore-partitions", ""},
	{"mimir", "collectors/ring", "ingester.ring", "ingester", "collectors/ingester-partitions", ""},
}

type member struct {
	id, zone string
	tokens   []uint32
	state    ring.State
	// dead serves nothing. full stores nothing. late has a heartbeat of 30 s, and silent does not describe itself.
	dead, full, late, silent, readOnly bool
}

type part struct {
	state  partition.State
	old    bool // queries no longer reach back to its last write
	locked bool
	owners []string
}

func randomWorld(rng *rand.Rand) *world {
	one := func(in int) bool { return rng.IntN(in) == 0 }
	w := &world{layout: layouts[rng.IntN(len(layouts))], factor: []int{1, 2, 3, 3, 3}[rng.IntN(5)], zones: one(2),
		extend: !one(3), lingers: one(2), hidesSettings: one(8), hidesAge: one(10)}
	w.rejects = w.role != "alertmanager" && w.role != "query-scheduler" && w.role != "distributor" && one(40)
	for n := range 1 + rng.IntN(7) {
		m := member{id: fmt.Sprint("m-", n), zone: string(rune('a' + n%3)), state: ring.Active, dead: one(12),
			full: w.product == "tempod" && one(15), late: w.hidesAge && one(3), silent: one(25)}
		m.tokens = slices.Sorted(slices.Values([]uint32{rng.Uint32(), rng.Uint32(), rng.Uint32()}))
		if w.role == "ingester" || w.role == "live-store" {
			m.state = append(slices.Repeat([]ring.State{ring.Active}, 16), ring.Leaving, ring.Joining)[rng.IntN(18)]
		}
		m.dead = m.dead || m.late || (m.state == ring.Joining && one(2))
		m.full = m.full && !m.silent
		w.members = append(w.members, m)
		if one(25) {
			w.leased = append(w.leased, m.id)
		}
	}
	if w.replicated() && w.product != "tempod" && one(6) {
		w.absent = []member{{id: "gone", zone: "a"}}
	}
	for n := 0; w.partitionKey != "" && n < 2; n++ {
		states := []partition.State{partition.Active, partition.Active, partition.Inactive, partition.Pending}
		w.partitions = append(w.partitions, part{state: states[rng.IntN(1+3*n)], old: one(2)})
	}
	for n := 0; w.partitionKey != "" && n < len(w.members); n++ {
		p := &w.partitions[rng.IntN(2)]
		p.owners = append(p.owners, w.members[n].id)
	}
	return w
}

func (w *world) replicated() bool { return w.role == "ingester" && w.partitionKey == "" }

// hides reports whether the snapshot lacks a fact.
func (w *world) hides() bool {
	return w.hidesSettings || w.hidesAge || slices.ContainsFunc(w.members, func(m member) bool { return m.silent })
}

// snapshot returns what ringctl sees of the world.
func (w *world) snapshot() *model.Snapshot {
	d, probes := ring.NewDesc(), &model.Probes{}
	for n, m := range w.members {
		age := time.Second
		switch {
		case m.late:
			age = 30 * time.Second
		case m.dead && !m.silent:
			age = 24 * time.Hour
		}
		d.Instances[m.id] = ring.Instance{ID: m.id, Addr: fmt.Sprintf("10.0.0.%d:9095", n), Zone: m.zone, State: m.state,
			Tokens: m.tokens, Timestamp: worldTime.Add(-age).Unix(), ReadOnly: m.readOnly}
		if !m.silent && (!m.dead || m.late) {
			p := w.process(m.id, w.role)
			if m.full {
				p.Report.CannotStore = map[string]string{w.role: "full"}
			}
			probes.Processes = append(probes.Processes, p)
		}
	}
	for _, m := range w.absent {
		d.Instances[m.id] = ring.Instance{ID: m.id, Zone: m.zone, State: ring.Left, Timestamp: worldTime.Unix() - 60}
	}
	front := w.process("front", "distributor", "querier")
	if w.rejects {
		front.Traffic = &ringapi.Traffic{Writes: ringapi.Outcomes{Total: 8, Failed: 8}}
	}
	probes.Processes = append(probes.Processes, front)
	if len(w.leased) > 0 {
		probes.Leases = []model.Lease{{ID: "l", Holder: "other", Instances: w.leased}}
	}
	v := &gossip.View{At: worldTime, Pairs: []wire.Pair{{Key: w.key, Codec: ring.Codec, Value: ring.EncodeValue(d)}}}
	if w.partitionKey != "" {
		v.Pairs = append(v.Pairs, wire.Pair{Key: w.partitionKey, Codec: partition.Codec, Value: w.encodePartitions()})
	}
	return model.Build(v, model.Options{Probes: probes})
}

func (w *world) encodePartitions() []byte {
	d := partition.NewDesc()
	for n, p := range w.partitions {
		since := worldTime.Add(-time.Minute)
		if p.old && p.state == partition.Inactive {
			since = worldTime.Add(-48 * time.Hour)
		}
		d.Partitions[int32(n)] = partition.Partition{ID: int32(n), State: p.state, StateTimestamp: since.Unix(),
			Tokens: []uint32{uint32(n+1) << 30}, StateChangeLocked: p.locked}
		for _, id := range p.owners {
			partition.AddOwner(d, id, int32(n), partition.OwnerActive, since)
		}
	}
	return partition.EncodeValue(d)
}

func (w *world) process(id string, roles ...string) *model.Process {
	p := &model.Process{Name: id, Product: w.product, Roles: roles, Instances: []string{id}, Config: model.ServerConfig{}}
	settings := map[string]any{"distributor.extend_writes": w.extend, "ingest_storage.enabled": w.partitionKey != "",
		"ingester.lifecycler.unregister_on_shutdown": !w.lingers, "query_frontend.search.query_backend_after": "15m"}
	if !w.hidesSettings {
		settings[w.section+".replication_factor"], settings[w.section+".zone_awareness_enabled"] = w.factor, w.zones
	}
	if !w.hidesAge {
		settings[w.section+".heartbeat_timeout"] = "1m"
	}
	for path, value := range settings {
		at, names := map[string]any(p.Config), strings.Split(path, ".")
		for _, name := range names[:len(names)-1] {
			if at[name] == nil {
				at[name] = map[string]any{}
			}
			at = at[name].(map[string]any)
		}
		at[names[len(names)-1]] = value
	}
	if w.product == "tempod" {
		p.Report = &ringapi.Node{WritePaths: []string{w.path}, Lookback: 900}
	}
	return p
}

// codes is a set of failures.
type codes map[model.ReasonCode]bool

func (c codes) String() string { return fmt.Sprint(slices.Sorted(maps.Keys(c))) }

// replicas walks the ring from a key. An instance that is replaced does not count for the factor or for its zone.
func (w *world) replicas(key uint32, factor int, replaced func(member) bool) (set []member) {
	rest := slices.DeleteFunc(slices.Clone(w.members), func(m member) bool { return m.readOnly })
	distance := func(m member) uint32 {
		return slices.MinFunc(m.tokens, func(a, b uint32) int { return int(a-key-1) - int(b-key-1) }) - key - 1
	}
	slices.SortFunc(rest, func(a, b member) int { return int(distance(a)) - int(distance(b)) })
	var zones []string
	for _, m := range rest {
		if len(zones) == factor || (w.zones && slices.Contains(zones, m.zone)) {
			continue
		}
		if set = append(set, m); !replaced(m) {
			zones = append(zones, m.zone)
		}
	}
	return set
}

func count(members []member, matches func(member) bool) int {
	return len(slices.DeleteFunc(slices.Clone(members), func(m member) bool { return !matches(m) }))
}

func alive(m member) bool    { return !m.dead }
func writable(m member) bool { return !m.dead && !m.full && m.state == ring.Active }
func inactive(m member) bool { return m.state != ring.Active }
func never(member) bool      { return false }

func (w *world) answers(m member) bool {
	return !m.dead && m.state != ring.Joining && (m.state != ring.Leaving || w.product != "mimir")
}

// everyKey reports whether a request succeeds for a key of each range.
func (w *world) everyKey(succeeds func(key uint32) bool) bool {
	return !slices.ContainsFunc(w.members, func(m member) bool {
		return slices.ContainsFunc(m.tokens, func(token uint32) bool { return !succeeds(token - 1) })
	})
}

func (w *world) writeSucceeds(key uint32) bool {
	replaced := never
	if w.product == "tempod" || (w.extend && (w.product == "tempo" || w.product == "cortex")) {
		replaced = inactive
	}
	if w.product == "tempo" && w.factor == 2 {
		return count(w.replicas(key, w.factor, inactive), writable) >= 1
	}
	set := w.replicas(key, w.factor, replaced)
	if w.product == "cortex" || (w.product == "tempod" && w.zones) {
		return count(set, writable) > w.factor/2
	}
	return count(set, writable) > max(w.factor, len(set))/2
}

// domains counts the instances, or with zone awareness their zones.
func (w *world) domains(members []member, matches func(member) bool) int {
	seen := map[string]bool{}
	for _, m := range members {
		if matches(m) && w.zones {
			seen[m.zone] = true
		} else if matches(m) {
			seen[m.id] = true
		}
	}
	return len(seen)
}

func (w *world) querySucceeds() bool {
	if w.zones {
		all := w.domains(w.members, func(member) bool { return true })
		return w.domains(w.members, func(m member) bool { return !w.answers(m) }) <= min(all, w.factor)/2
	}
	return count(w.members, w.answers) >= max(len(w.members), w.factor)-w.factor/2
}

// failures returns the requests that fail, in the ring and in the partitions with one of the owners; nil means all.
func (w *world) failures(owners []string) codes {
	out := codes{}
	add := func(code model.ReasonCode, fails bool) {
		if fails {
			out[code] = true
		}
	}
	add(model.ReasonWritesFail, w.rejects)
	add(model.ReasonNoInstance, count(w.members, alive) == 0)
	switch {
	case len(w.members) == 0:
	case w.replicated():
		add(model.ReasonWriteQuorum, !w.everyKey(w.writeSucceeds))
		add(model.ReasonReadQuorum, !w.querySucceeds())
	case w.role == "alertmanager":
		add(model.ReasonReadQuorum, !w.everyKey(func(key uint32) bool {
			return count(w.replicas(key, w.factor, never), alive) > 0
		}))
	case w.role == "query-scheduler":
		add(model.ReasonElected, count(w.replicas(0, 2, never), alive) == 0)
	}
	for _, p := range w.partitions {
		concerned := owners == nil ||
			slices.ContainsFunc(p.owners, func(id string) bool { return slices.Contains(owners, id) })
		if code := w.partitionFailure(p); concerned {
			add(code, code != "")
		}
	}
	return out
}

func (w *world) partitionFailure(p part) model.ReasonCode {
	owners := slices.DeleteFunc(slices.Clone(w.members), func(m member) bool { return !slices.Contains(p.owners, m.id) })
	// Queriers call an owner as long as its heartbeat is fresh. Other products than tempod need all that they call in one
	// zone.
	spoils := func(m member) bool { return m.dead && m.state == ring.Active && (m.silent || m.late) }
	wholeZone := func(m member) bool {
		return w.answers(m) && count(owners, func(o member) bool { return o.zone == m.zone && spoils(o) }) == 0
	}
	switch {
	case p.state == partition.Pending, p.state == partition.Inactive && p.old && w.product != "tempo":
	case count(owners, w.answers) == 0:
		return model.ReasonUnowned
	case w.path == "partitions" && p.state == partition.Active && count(owners, writable) <= len(p.owners)/2:
		return model.ReasonPartitionWrites
	case w.product == "tempod" && 2*count(owners, w.answers) < len(p.owners):
		return model.ReasonPartitionReads
	case w.product != "tempod" && count(owners, wholeZone) == 0:
		return model.ReasonPartitionReads
	}
	return ""
}

// changed returns a copy of the world in which change has seen each member.
func (w *world) changed(change func(*member)) *world {
	c := *w
	c.members, c.partitions = slices.Clone(w.members), slices.Clone(w.partitions)
	for n := range c.members {
		change(&c.members[n])
	}
	return &c
}

// duringStop returns all that can fail while instances are stopped: each is killed or stays LEAVING, the holder of a
// lease stops its own, shutdowns end, instances become ACTIVE whether they serve or not, and so do PENDING partitions.
func (w *world) duringStop(ids []string) codes {
	out := w.whileStopped(ids, ids)
	if len(w.leased) > 0 {
		maps.Copy(out, w.whileStopped(ids, slices.Concat(ids, w.leased)))
	}
	return out
}

func (w *world) whileStopped(ids, stopped []string) codes {
	out := codes{}
	for choice := range 1 << len(w.members) {
		if choice > 0 && !w.replicated() {
			break // states move only the writes of replicas
		}
		n := 0
		after := w.changed(func(m *member) {
			chosen, stops := choice>>n&1 == 1, slices.Contains(stopped, m.id)
			m.silent = m.silent || (stops && !m.dead) // its heartbeat is still fresh
			m.dead = m.dead || stops || m.state == ring.Leaving
			switch n++; {
			case !chosen:
			case m.state == ring.Joining && m.dead:
				m.state = ring.Active
			case stops && (w.lingers || w.product == "tempod"):
				m.state = ring.Leaving
			}
		})
		for n := range after.partitions {
			if p := &after.partitions[n]; p.state == partition.Pending {
				p.state = partition.Active
			}
		}
		maps.Copy(out, after.failures(ids))
		missing := func(m member) bool { return m.dead || m.id == "gone" }
		if len(w.absent) > 0 && w.domains(slices.Concat(after.members, w.absent), missing) > w.factor/2 {
			out[model.ReasonMissingCopies] = true
		}
	}
	return out
}
