package model

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// DefaultTenant is the tenant of clusters without multi-tenancy.
const DefaultTenant = "single-tenant"

// TraceToken returns the key of a trace on the rings. The id has 1 to 32 hexadecimal digits.
func TraceToken(tenant, id string) (uint32, error) {
	parsed, err := trace.ParseID(id)
	if err != nil {
		return 0, Fail(CodeUsage, "look up trace", "", "%w", err)
	}
	return trace.Token(tenant, parsed), nil
}

// LookupRequest selects a key and rings.
type LookupRequest struct {
	Key uint32
	// Ring limits the lookup to one ring; "" searches every ring that places keys.
	Ring string
	// Tenant and ShardSize apply shuffle sharding; a size of zero or less disables it.
	Tenant    string
	ShardSize int
}

// Placement describes the replicas of a key in one ring.
type Placement struct {
	Ring string `json:"ring"`
	// Kind is "ring" or "partition-ring".
	Kind string `json:"kind"`
	Key  uint32 `json:"key"`
	// Partition receives the key; nil in instance rings, or if no partition does.
	Partition *int32 `json:"partition,omitempty"`
	// Earlier are the partitions that may store it instead, if it was written before their state changed within the last hours.
	Earlier []int32 `json:"earlierPartitions,omitempty"`
	// Replicas store the key.
	Replicas []Replica `json:"replicas"`
	// WriteOK and ReadOK report whether the key can be written and read now; the errors explain why not.
	WriteOK    bool   `json:"writeOK"`
	WriteError string `json:"writeError,omitempty"`
	ReadOK     bool   `json:"readOK"`
	ReadError  string `json:"readError,omitempty"`
	// ReadsOnly is true in a ring that no write uses. One healthy replica is enough there.
	ReadsOnly bool `json:"readsOnly,omitempty"`
}

// Replica is an instance that stores a key.
type Replica struct {
	ID     string `json:"id"`
	Addr   string `json:"addr,omitempty"`
	Zone   string `json:"zone,omitempty"`
	State  string `json:"state,omitempty"`
	Health Health `json:"health"`
	// Write and Read report whether the replica is used for the operation now.
	Write bool `json:"write"`
	Read  bool `json:"read"`
}

// Lookup finds the replicas of a key in every ring that places keys.
func (s *Snapshot) Lookup(req LookupRequest) ([]Placement, error) {
	var out []Placement
	var names []string
	for i := range s.Rings {
		r := &s.Rings[i]
		if r.Stateless || r.Tokens == 0 {
			continue
		}
		names = append(names, r.Name)
		if req.Ring == "" || req.Ring == r.Name || req.Ring == r.Key {
			out = append(out, s.lookupInstances(r, req))
		}
	}
	for i := range s.PartitionRings {
		r := &s.PartitionRings[i]
		names = append(names, r.Name)
		if req.Ring == "" || req.Ring == r.Name || req.Ring == r.Key {
			out = append(out, s.lookupPartition(r, req))
		}
	}
	if len(out) == 0 && req.Ring != "" {
		return nil, s.NotFound("ring", req.Ring, names)
	}
	if len(out) == 0 {
		return nil, Fail(CodeNotFound, "lookup", "", "no ring in this view places keys")
	}
	return out, nil
}

func (s *Snapshot) lookupInstances(r *Ring, req LookupRequest) Placement {
	lookup := s.ServingRing(r)
	if req.ShardSize > 0 {
		lookup = lookup.ShuffleShard(req.Tenant, req.ShardSize)
	}
	lookup = lookup.Writable()
	p := Placement{Ring: r.Name, Kind: "ring", Key: req.Key, Replicas: []Replica{}}
	set, err := lookup.Get(req.Key, ring.Write, s.At, nil)
	for _, i := range set.Instances {
		p.add(r, i.ID)
	}
	for _, op := range []ring.Operation{ring.Read, ring.Reporting} { // also those that should store it, in any state
		for _, id := range replicasOf(allHealthy(lookup), req.Key, op) {
			p.add(r, id)
		}
	}
	slices.SortFunc(p.Replicas, func(a, b Replica) int { return strings.Compare(a.ID, b.ID) })
	p.WriteOK = err == nil || r.Write == nil || r.Unused
	p.ReadOK = true
	p.ReadsOnly = r.Kind == KindReads
	if !p.WriteOK {
		p.WriteError = err.Error()
	}
	// A query of the whole ring fails for every key. Otherwise one replica of the key is enough.
	n := slices.IndexFunc(r.Reasons, func(reason Reason) bool { return reason.Code == ReasonReadQuorum })
	oneIsEnough := r.Kind == KindReads && !r.spec().ReadsWholeRing
	if n >= 0 && (!oneIsEnough || !slices.ContainsFunc(p.Replicas, func(i Replica) bool { return i.Read })) {
		p.ReadOK = false
		p.ReadError = r.Reasons[n].Text
	}
	return p
}

func (p *Placement) add(r *Ring, id string) {
	if slices.ContainsFunc(p.Replicas, func(x Replica) bool { return x.ID == id }) {
		return
	}
	i, ok := r.Instance(id)
	if !ok {
		return
	}
	p.Replicas = append(p.Replicas, Replica{ID: id, Addr: i.Addr, Zone: i.Zone, State: i.State, Health: i.Health, Write: i.CountsForWrite, Read: i.CountsForRead})
}

func (s *Snapshot) lookupPartition(r *PartitionRing, req LookupRequest) Placement {
	p := Placement{Ring: r.Name, Kind: "partition-ring", Key: req.Key, Replicas: []Replica{}}
	lookup := partition.New(s.contents.partitions[r.Key])
	if req.ShardSize > 0 {
		lookup = lookup.ShuffleShard(req.Tenant, req.ShardSize)
	}
	id, err := lookup.ActivePartitionForKey(req.Key)
	if err != nil {
		p.WriteError = err.Error()
		p.ReadError = err.Error()
		return p
	}
	p.Partition = &id
	p.Earlier = s.earlierPartitions(r, req.Key, id)
	part, _ := r.Partition(id)
	for _, o := range part.Owners {
		p.Replicas = append(p.Replicas, Replica{ID: o.ID, Addr: o.Addr, Zone: o.Zone, State: o.State, Health: o.Health, Write: true, Read: o.Readable()})
	}
	writes, reads := s.ownersScenario(r).owners(r, part)
	idle := r.sharded || r.Unused
	p.WriteOK = writes.margin() >= 0 || idle
	p.ReadOK = reads.margin() >= 0 || idle
	if !p.WriteOK {
		p.WriteError = fmt.Sprintf("partition %d: %s", id, part.Problem)
	}
	if !p.ReadOK {
		p.ReadError = fmt.Sprintf("partition %d: %s", id, part.Problem)
	}
	return p
}

// recentChange bounds how long ago a partition may have changed its state to be considered for earlier writes: recent data is in
// blocks by then.
const recentChange = 2 * time.Hour

// earlierPartitions returns the partitions that received a key instead of the current one before recent changes of their state.
func (s *Snapshot) earlierPartitions(r *PartitionRing, key uint32, current int32) []int32 {
	d := s.contents.partitions[r.Key].Clone()
	for id, p := range d.Partitions {
		if p.State == partition.Deleted {
			delete(d.Partitions, id)
			continue
		}
		p.State = partition.Active // whatever it is now, it may have been
		d.Partitions[id] = p
	}
	var out []int32
	for len(d.Partitions) > 0 {
		id, err := partition.New(d).ActivePartitionForKey(key)
		if err != nil {
			break
		}
		p, _ := r.Partition(id)
		recent := !p.Since.IsZero() && time.Duration(p.Age) < recentChange
		if id != current && (recent || p.State == "ACTIVE") {
			out = append(out, id)
		}
		if p.State == "ACTIVE" && !recent {
			break // no key went past it
		}
		delete(d.Partitions, id)
	}
	return out
}
