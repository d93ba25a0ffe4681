package querier

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/support/census"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// withCopies returns the plan of a request to some replicas, of which so many have each span. The last ones are
// the spares.
func withCopies(copies int, ids ...string) Plan {
	p := Plan{groups: map[groupID]*group{}}
	g := p.group(groupID{})
	g.spread.Copies = copies
	for n, id := range ids {
		i := &ring.Instance{ID: id, Addr: id, State: ring.Active}
		g.addMember(i, true, true)
		p.Replicas = append(p.Replicas, Replica{rank: uint64(n)}.at(i))
	}
	return p
}

// threeIngesters plans with the ingesters a, b and c, which are also zones, and with some records.
func threeIngesters(zoneAware bool, disks ...census.Disk) *Rings {
	now, d := time.Now(), ring.NewDesc()
	for n, id := range []string{"a", "b", "c"} {
		d.Instances[id] = ring.Instance{
			ID: id, Addr: id, Zone: id, State: ring.Active, Timestamp: now.Unix(), Tokens: []uint32{uint32(n + 1)},
			Versions: map[uint64]uint64{ring.MarkDisk: uint64(0xa + n)},
		}
	}
	ingesters := ring.New(d, ring.Config{ReplicationFactor: 3, ZoneAwareness: zoneAware, HeartbeatTimeout: time.Hour})
	at := Placement{
		Ingesters: ingesters, Shard: ingesters, LiveStores: ring.New(ring.NewDesc(), ring.Config{}),
		Partitions: partition.New(&partition.Desc{}), Disks: disks,
	}
	return &Rings{Place: func(string) Placement { return at }, Now: time.Now, Zone: "a", Sources: noSources}
}

// diskOf returns the open record of an ingester in a zone. The disks 0xa to 0xc are those of the members.
func diskOf(mark uint64, zone string, copies int) census.Disk {
	d := census.Disk{Mark: mark, Serves: mark <= 0xc}
	d.Name, d.InRing = fmt.Sprintf("%x", mark), d.Serves
	d.Holder = ringapi.Holder{
		Disk: fmt.Sprintf("%012x", mark), State: ringapi.HolderHolds, Ring: ringapi.HeldByIngesters, Zone: zone,
		Copies: copies, ZoneAware: zone != "",
	}
	return d
}

func TestTheDisksThatASearchNeeds(t *testing.T) {
	uploaded, unseen, livestore := diskOf(0xd, "", 2), diskOf(0xe, "", 2), diskOf(0xf, "", 1)
	uploaded.State, uploaded.UploadAge = ringapi.HolderUploaded, time.Second
	unseen.Responds, livestore.Ring = true, ringapi.HeldByLiveStores
	for name, c := range map[string]struct {
		zoneAware bool
		disks     []census.Disk
		failed    string
		want      string
		listAge   time.Duration
	}{
		"one member fails":                {failed: "a"},
		"two members fail":                {failed: "ab", want: "do not respond: a, b; see: ringctl status"},
		"one disk is absent":              {disks: []census.Disk{diskOf(0xd, "", 2)}},
		"and a member fails":              {disks: []census.Disk{diskOf(0xd, "", 2)}, failed: "a", want: "--everywhere d --force\n"},
		"in the same zone":                {zoneAware: true, disks: []census.Disk{diskOf(0xd, "a", 2)}, failed: "a"},
		"in another zone":                 {zoneAware: true, disks: []census.Disk{diskOf(0xd, "b", 2)}, failed: "a", want: "absent"},
		"a member with single copies":     {disks: []census.Disk{diskOf(0xa, "", 1)}, failed: "a", want: "do not respond: a;"},
		"another member than that one":    {disks: []census.Disk{diskOf(0xa, "", 1)}, failed: "b"},
		"a disk has uploaded":             {disks: []census.Disk{uploaded}},
		"and its partner fails":           {disks: []census.Disk{uploaded}, failed: "a", listAge: time.Second},
		"the ring lacks a running disk":   {disks: []census.Disk{unseen}, failed: "a", want: "this querier lacks: e; see"},
		"the tenant has left a partition": {disks: []census.Disk{livestore}, want: "--everywhere f"},
	} {
		failed := Excluded{}
		for _, id := range strings.Split(c.failed, "") {
			failed[ReplicaKey{peer.RoleIngester, id}] = Exclusion{Failed: true}
		}
		plan := threeIngesters(c.zoneAware, c.disks...).Plan(&query.Request{Search: &search.Request{}}, nil)
		v := plan.judgeWithout(failed)
		got := strings.Join(gap.Texts(v.gaps()), "\n")
		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) || v.maxListAge != c.listAge {
			t.Errorf("%s: got %q and a list age of %s, want %q and %s", name, got, v.maxListAge, c.want, c.listAge)
		}
	}
}

// The replica that counts knows only its ring, by which it can do without one member. The querier knows an absent disk.
func TestACountNeedsThePartnerOfAnAbsentDisk(t *testing.T) {
	req := countRequest()
	for _, heard := range [][]uint64{{0xa, 0xb, 0xc}, {0xa, 0xb}} {
		plan := threeIngesters(false, diskOf(0xd, "", 2)).Plan(&req, nil)
		r := &round{plan: plan, excluded: Excluded{}}
		responses := []*query.Response{{Heard: heard}}
		r.judgeCount(responses)
		if !plan.Replicas[0].Placement.NeedsAll || (responses[0] != nil) != slices.Contains(heard, 0xc) {
			t.Errorf("after it has heard %x: got the response %v and the exclusions %v", heard, responses[0], r.excluded)
		}
	}
}

func TestReplicasOfAFormerPathCheckWhileTheirRecordsAreOpen(t *testing.T) {
	for _, disks := range [][]census.Disk{nil, {diskOf(0xa, "", 2)}} {
		rings := threeIngesters(false, disks...)
		at := rings.Place("")
		at.InPartitions = true
		rings.Place = func(string) Placement { return at }
		req := countRequest()
		if got := rings.Plan(&req, nil).Replicas[0].Placement.Receives; got != (disks != nil) {
			t.Errorf("with the records %v: got Receives %t", disks, got)
		}
	}
}

func noSources(peer.Role, *query.Request) ([]columnar.Source, bool) { return nil, false }
