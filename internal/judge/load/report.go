// Package load measures what instances and tenants take, explains it by the ring, and predicts it after a change.
//
// A [Meter] reads the metrics of all processes, and two readings make a [Report]. Which metrics mean load, limit and
// refusal is data in package product. A value whose metric is missing is nil, never zero.
package load

import (
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
)

// Report is the load of a cluster between two readings. It is immutable. The methods that look something up accept nil.
type Report struct {
	At time.Time
	// Window is the time between the readings. It is zero after a single one, which shows limits but no rates.
	Window time.Duration
	Rings  []*Ring
	// Tenants are sorted by what they send, the busiest first.
	Tenants      []*Tenant
	Distributors []*Member
	// Unread names the processes without metrics. If one is a distributor, the rates of tenants are too low.
	Unread   []string
	Problems []Problem

	view      *model.Snapshot
	product   *product.Product
	overrides *model.Overrides
	// suspected are the problems that may be chance, and count only if the next report has them too.
	suspected []string
}

// Ring is the load of a ring whose instances take writes.
type Ring struct {
	Name, Key, Unit string
	// PartitionKey is the key of the ring of the Partitions that the instances own, if any.
	PartitionKey          string
	Instances, Partitions []*Member
	// Estimated is true if instances do not count by tenant, so that each tenant's part follows from the ring.
	Estimated bool

	report *Report
	of     *model.Ring
	intake *product.Intake
	layout *layout
	shards model.Shards
	byID   map[string]*Member
	flows  []flow
}

// Member is the load of an instance, a partition or a distributor.
type Member struct {
	ID string `json:"-"`
	// Rate is in Unit per second. Ratio compares it with the mean of those that take writes.
	Rate  *float64 `json:"rate,omitempty"`
	Unit  string   `json:"unit"`
	Ratio *float64 `json:"ratioToMean,omitempty"`
	// Limit is the nearest one.
	Limit *Usage `json:"limit,omitempty"`

	reading *reading
	taken   column // per second
}

// Usage is the part of a limit that is used.
type Usage struct {
	Setting string  `json:"setting"`
	What    string  `json:"what"`
	Used    float64 `json:"used"`
	// Max is the limit as it applies on Instance, which may be a part of Setting.
	Max      float64 `json:"max"`
	Instance string  `json:"instance,omitempty"`
	// Tenant is "" for a limit of the whole instance.
	Tenant string `json:"tenant,omitempty"`
	// Assumed is true if Max is the default, because the tenant's overrides cannot be read.
	Assumed bool `json:"assumed,omitempty"`

	soft bool
}

// Share returns the used part: 1 at the limit, and 0 for nil.
func (u *Usage) Share() float64 {
	if u == nil {
		return 0
	}
	return u.Used / u.Max
}

// keepNearest replaces *nearest if u is nearer to its limit.
func keepNearest(nearest **Usage, u Usage) {
	if *nearest == nil || u.Share() > (*nearest).Share() {
		*nearest = new(u)
	}
}

// Tenant is the load of one tenant. Its rates are in Unit per second, without replication.
type Tenant struct {
	ID   string `json:"tenant"`
	Unit string `json:"unit"`
	// Rate counts what is accepted, and Refused what is not. Refusals has the reasons, the most frequent first.
	Rate     *float64  `json:"rate,omitempty"`
	Refused  *float64  `json:"refusedRate,omitempty"`
	Refusals []Refusal `json:"refusals,omitempty"`
	// Partial is true if the rates lack those of a distributor.
	Partial bool `json:"partial,omitempty"`
	// Limit is the nearest one on any instance or distributor.
	Limit *Usage `json:"limit,omitempty"`
	// Ring takes its writes. ShardSize is the setting, which is 0 for the whole ring; Shard then lists no instances.
	Ring        string   `json:"ring,omitempty"`
	ShardSize   *int     `json:"shardSize,omitempty"`
	Shard       []string `json:"shard,omitempty"`
	StoredBytes *float64 `json:"storedBytes,omitempty"`

	index     int // in columns
	rateLimit *Usage
	keyLimit  *Usage
	// offered counts what it sends to all distributors, and mostOffered to one, in the unit of the rate limit.
	offered, mostOffered float64
}

// Refusal is the rate at which data is discarded for one reason.
type Refusal struct {
	Reason string  `json:"reason"`
	Rate   float64 `json:"rate"`
	// Setting is the limit; "" for bad input, failures and unknown reasons.
	Setting string `json:"setting,omitempty"`
	// Unit is set if Rate counts whole requests, whose size is unknown. [Tenant].Refused does not include them.
	Unit string `json:"unit,omitempty"`

	sent float64 // all that the tenant sends in Unit, if Unit is set
}

// Part is the load of one tenant on one instance.
type Part struct {
	Tenant   string   `json:"tenant"`
	Ring     string   `json:"ring"`
	Instance string   `json:"instance"`
	Rate     *float64 `json:"rate,omitempty"`
	Unit     string   `json:"unit"`
	// Percent is its part of the instance's load. Estimated is that of the [Ring].
	Percent   *float64 `json:"percentOfInstance,omitempty"`
	Estimated bool     `json:"estimated,omitempty"`
	Limit     *Usage   `json:"limit,omitempty"`
}

// Ring returns the load of the instance ring with a name or key, or of the partition ring with a key; nil if none.
func (r *Report) Ring(name string) *Ring {
	if r == nil || name == "" {
		return nil
	}
	return find(r.Rings, func(x *Ring) bool { return x.Key == name || x.Name == name || x.PartitionKey == name })
}

// Tenant returns the tenant with an ID; nil if none.
func (r *Report) Tenant(id string) *Tenant {
	if r == nil {
		return nil
	}
	return find(r.Tenants, func(t *Tenant) bool { return t.ID == id })
}

// Member returns the load of an instance or partition in the ring with a key. It is nil in a ring that takes no writes.
func (r *Report) Member(key, id string) *Member {
	if r == nil {
		return nil
	}
	var found *Member
	unit := r.product.Load.Unit
	hasID := func(m *Member) bool { return m.ID == id }
	of, isRing := r.view.Ring(key)
	switch ring := r.Ring(key); {
	case ring != nil && ring.PartitionKey == key:
		found, unit = find(ring.Partitions, hasID), ring.Unit
	case ring != nil:
		found, unit = ring.byID[id], ring.Unit
	case isRing && of.Name == distributor:
		found = find(r.Distributors, hasID)
	default:
		return nil
	}
	if found == nil { // it has joined since
		return &Member{ID: id, Unit: unit}
	}
	return found
}

// Parts lists the load of one tenant on each instance, or of each tenant on one instance, the largest first. The other
// argument is "".
func (r *Report) Parts(tenant, instance string) (out []Part) {
	for i := 0; r != nil && i < len(r.Rings); i++ {
		ring := r.Rings[i]
		for _, f := range ring.flows {
			for n := 0; f.ID != "" && (tenant == "" || f.ID == tenant) && n < len(ring.Instances); n++ {
				m := ring.Instances[n]
				if (instance == "" || m.ID == instance) && (f.shares[m.ID] > 0 || m.taken.of(f.index) > 0) {
					out = append(out, ring.part(f, m))
				}
			}
		}
	}
	slices.SortStableFunc(out, func(a, b Part) int { return Descending(a.Rate, b.Rate) })
	return out
}

func (r *Ring) part(f flow, m *Member) Part {
	p := Part{Tenant: f.ID, Ring: r.Name, Instance: m.ID, Unit: r.Unit, Estimated: r.Estimated}
	if m.Rate != nil {
		p.Rate = new(m.taken.of(f.index))
		if r.Estimated {
			*p.Rate = min(f.volume*f.shares[m.ID], *m.Rate)
		}
		if *m.Rate > 0 {
			p.Percent = new(100 * *p.Rate / *m.Rate)
		}
	}
	for _, b := range r.bounds(f.Tenant, r.layout, r.shards) {
		if u, ok := b.on(m); ok {
			keepNearest(&p.Limit, u)
		}
	}
	return p
}

func find[T any](all []*T, is func(*T) bool) *T {
	if i := slices.IndexFunc(all, is); i >= 0 {
		return all[i]
	}
	return nil
}
