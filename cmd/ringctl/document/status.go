package document

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/ops/processes"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// RingStatus summarizes a ring: a document of kind RingStatusList.
type RingStatus struct {
	Key     string        `json:"key"`
	Name    string        `json:"name"`
	Kind    string        `json:"kind"` // "ring" or "partition-ring"
	Product string        `json:"product,omitempty"`
	Verdict model.Verdict `json:"verdict"`
	Problem string        `json:"problem,omitempty"`
	// Problems lists all problems, the most severe first.
	Problems []string `json:"problems,omitempty"`
	// Reasons are the Problems with their codes.
	Reasons []model.Reason `json:"reasons,omitempty"`
	// Unused is true if no request depends on the ring.
	Unused            bool           `json:"unused,omitempty"`
	States            map[string]int `json:"states"`
	Members           int            `json:"members"`
	Healthy           int            `json:"healthy"`
	Zones             []string       `json:"zones"`
	ReplicationFactor int            `json:"replicationFactor,omitempty"`
	Assumed           bool           `json:"replicationFactorAssumed,omitempty"`
	HeartbeatTimeout  model.Duration `json:"heartbeatTimeoutSeconds"`
	Write             *model.Quorum  `json:"write,omitempty"`
	Read              *model.Quorum  `json:"read,omitempty"`
	Spread            model.Spread   `json:"ownership"`
	Tokens            int            `json:"tokens,omitempty"`
	Tombstones        int            `json:"tombstones,omitempty"`
	Hash              string         `json:"hash"`
	Bytes             int            `json:"bytes"`
	// EffectiveSpread describes the shares of all keys of which the instances hold a copy.
	EffectiveSpread model.Spread `json:"effectiveOwnership,omitzero"`
	// Copies are the shares of the keys by their number of healthy copies.
	Copies []model.CopyShare `json:"copies,omitempty"`
	// Facts are the inputs of its verdict with their sources, Leases those on its instances.
	Facts  []model.Fact  `json:"facts,omitempty"`
	Leases []model.Lease `json:"leases,omitempty"`
	// Absent are the replicas of tempod that have left the ring with spans that are not in the bucket.
	Absent []ringapi.Absence `json:"absent,omitempty"`
	// Refusal is the last one of the guard, unless it concerns another ring.
	Refusal *model.Refusal `json:"refusal,omitempty"`
	// Handovers are those of its instances that the guard carries out.
	Handovers []model.Handover `json:"handovers,omitempty"`
	// Guard is the state and the progress of the guard, the same for all rings.
	Guard *model.Guard `json:"guard,omitempty"`
}

// Status lists every ring in one line: kind RingStatusList. If isBrief is true, its table leaves out the rings that no
// tenant uses, and names each unhealthy process only once.
func Status(s *model.Snapshot, isBrief bool) *render.Document {
	var items []RingStatus
	for i := range s.Rings {
		item := statusOfRing(&s.Rings[i])
		item.Write, item.Read = s.Margins(item.Key)
		item.Facts, item.Leases = s.Facts(&s.Rings[i]), leasesIn(s, &s.Rings[i])
		if r := s.LastRefusal(); r != nil && (r.Ring == "" || r.Ring == item.Name) {
			item.Refusal = r
		}
		item.Guard, item.Absent = s.Guard(), s.Absent(item.Name)
		item.Handovers = slices.DeleteFunc(s.Handovers(), func(h model.Handover) bool { return h.Ring != s.Rings[i].Key })
		items = append(items, item)
	}
	for i := range s.PartitionRings {
		item := StatusOfPartitions(&s.PartitionRings[i])
		item.Write, item.Read = s.Margins(item.Key)
		items = append(items, item)
	}
	t := &render.Table{Columns: []render.Column{{Title: "RING"}, {Title: "VERDICT"}, {Title: "HEALTHY"}, {Title: "STATES"}, {Title: "ZONES"},
		{Title: "WRITE"}, {Title: "READ"}, {Title: "SPREAD", Right: true}, {Title: "KEY", Wide: true}, {Title: "RF", Wide: true, Right: true},
		{Title: "TIMEOUT", Wide: true}, {Title: "TOKENS", Wide: true, Right: true}, {Title: "BYTES", Wide: true, Right: true}, {Title: "HASH", Wide: true}, {Title: "PROBLEM"}}}
	t.DropInOrder("ZONES", "STATES", "SPREAD")
	d := &render.Document{Kind: "RingStatusList", Data: items, View: ViewOf(s), Table: t}
	d.Headline, d.Notes = new(model.HeadlineOf(s)), slices.Concat(ReplicationLines(s.Rings...), s.AbsentLines(""))
	for i := range s.Rings {
		if limit := unexpectedLimit(s, &s.Rings[i]); limit != "" {
			d.Notes = append(d.Notes, s.Rings[i].Name+" "+limit)
		}
	}
	repeated := processes.RepeatedProblems(s)
	for _, r := range items {
		d.Names = append(d.Names, r.Name)
		if isBrief && r.Unused && r.Verdict == model.OK {
			continue
		}
		if isBrief && repeated[r.Key] != "" {
			r.Problem = "see " + repeated[r.Key]
		}
		if r.Unused {
			r.Write, r.Read = nil, nil
		}
		t.Add(r.Name, VerdictCell(r.Verdict), fmt.Sprintf("%d/%d", r.Healthy, r.Members), humanize.Counts(r.States), zonesText(r.Zones),
			quorumCell(r.Write), quorumCell(r.Read), spreadText(r.EffectiveSpread, r.Spread), r.Key,
			factorText(r.ReplicationFactor, r.Assumed),
			humanize.Duration(time.Duration(r.HeartbeatTimeout)), r.Tokens, r.Bytes, r.Hash, r.Problem)
	}
	return d
}

// unexpectedLimit says which instances may stop, and why, if that is fewer than the quorums of a ring suggest.
func unexpectedLimit(s *model.Snapshot, r *model.Ring) string {
	if write, read := s.Margins(r.Key); write == r.Write && read == r.Read {
		return ""
	}
	return s.Limit(r)
}

func statusOfRing(r *model.Ring) RingStatus {
	out := RingStatus{Key: r.Key, Name: r.Name, Kind: "ring", Product: r.Product, Verdict: r.Verdict, Problem: r.Problem, Problems: r.Problems,
		Reasons: r.Reasons, Unused: r.Unused, Copies: r.Copies, EffectiveSpread: r.EffectiveSpread,
		States: r.States, Members: len(r.Instances), Healthy: r.HealthyCount, HeartbeatTimeout: r.HeartbeatTimeout, Write: r.Write, Read: r.Read,
		Spread: r.Spread, Tokens: r.Tokens, Tombstones: len(r.Tombstones), Hash: r.Hash, Bytes: r.Bytes, Zones: []string{}}
	if !r.Stateless {
		out.ReplicationFactor, out.Assumed = r.ReplicationFactor, r.Assumed
	}
	for _, z := range r.Zones {
		if z.Name != "" {
			out.Zones = append(out.Zones, z.Name)
		}
	}
	return out
}

// StatusOfPartitions summarizes a partition ring.
func StatusOfPartitions(r *model.PartitionRing) RingStatus {
	out := RingStatus{Key: r.Key, Name: r.Name, Kind: "partition-ring", Product: r.Product, Verdict: r.Verdict, Problem: r.Problem, Problems: r.Problems,
		Reasons: r.Reasons, Unused: r.Unused, Write: r.Write, Read: r.Read,
		States: r.States, Members: len(r.Partitions), HeartbeatTimeout: r.HeartbeatTimeout, Spread: r.Spread, Tombstones: r.Tombstones,
		Hash: r.Hash, Bytes: r.Bytes, Zones: []string{}}
	for i := range r.Partitions {
		if r.Partitions[i].HealthyOwners > 0 {
			out.Healthy++
		}
		out.Tokens += r.Partitions[i].Tokens
	}
	for _, z := range r.Zones {
		if z != "" {
			out.Zones = append(out.Zones, z)
		}
	}
	return out
}

func zonesText(zones []string) string {
	if len(zones) > 4 {
		return strconv.Itoa(len(zones)) + " zones"
	}
	return strings.Join(zones, ",")
}

// quorumCell shows how many more instances can fail ("ok +1"), or the share of keys without a quorum.
func quorumCell(q *model.Quorum) render.Cell {
	switch {
	case q == nil:
		return render.Cell{}
	case q.Unknown:
		return render.Cell{Text: "unknown", Tone: render.Warn}
	case q.Error != "":
		return render.Cell{Text: "LOST", Tone: render.Bad}
	case !q.OK:
		return render.Cell{Text: "LOST " + humanize.WholePercent(q.Without), Tone: render.Bad,
			CSV: fmt.Sprintf("LOST %.0f%%", max(q.Without, 1))}
	case q.Margin == 0:
		return render.Cell{Text: "ok +0", Tone: render.Warn}
	default:
		return render.Cell{Text: fmt.Sprintf("ok +%d", q.Margin), Tone: render.Good}
	}
}

// spreadText returns the load of the busiest owner relative to the mean. A partition ring has only the spread of its
// tokens.
func spreadText(effective, tokens model.Spread) string {
	s := cmp.Or(effective, tokens)
	if s.MaxOverMean == 0 {
		return "-"
	}
	return fmt.Sprintf("%.2fx", s.MaxOverMean)
}

func factorText(rf int, assumed bool) string {
	switch {
	case rf == 0:
		return "-"
	case assumed:
		return strconv.Itoa(rf) + "?"
	default:
		return strconv.Itoa(rf)
	}
}

// RingItem is a key in the gossip store: a document of kind RingList.
type RingItem struct {
	Key     string `json:"key"`
	Name    string `json:"name"`
	Kind    string `json:"kind"`
	Product string `json:"product,omitempty"`
	Entries int    `json:"entries"`
	Bytes   int    `json:"bytes"`
	Hash    string `json:"hash,omitempty"`
	Deleted bool   `json:"deleted,omitempty"`
	Codec   string `json:"codec"`
	Error   string `json:"error,omitempty"`
}

// Rings lists the keys in the gossip store: kind RingList.
func Rings(s *model.Snapshot) *render.Document {
	var items []RingItem
	for i := range s.Rings {
		r := &s.Rings[i]
		items = append(items, RingItem{Key: r.Key, Name: r.Name, Kind: "ring", Product: r.Product, Entries: len(r.Instances), Bytes: r.Bytes, Hash: r.Hash, Deleted: r.Deleted, Codec: "ringDesc"})
	}
	for i := range s.PartitionRings {
		r := &s.PartitionRings[i]
		items = append(items, RingItem{Key: r.Key, Name: r.Name, Kind: "partition-ring", Product: r.Product, Entries: len(r.Partitions), Bytes: r.Bytes, Hash: r.Hash, Deleted: r.Deleted, Codec: "partitionRingDesc"})
	}
	for _, o := range s.Opaque {
		items = append(items, RingItem{Key: o.Key, Name: o.Key, Kind: "opaque", Bytes: o.Bytes, Deleted: o.Deleted, Codec: o.Codec, Error: o.Error})
	}
	t := &render.Table{Columns: []render.Column{{Title: "NAME"}, {Title: "KIND"}, {Title: "KEY"}, {Title: "ENTRIES", Right: true}, {Title: "BYTES", Right: true},
		{Title: "CODEC", Wide: true}, {Title: "HASH"}, {Title: "NOTE"}}}
	d := &render.Document{Kind: "RingList", Data: items, View: ViewOf(s), Table: t}
	for _, r := range items {
		note := r.Error
		if r.Deleted {
			note = "deleted"
		}
		d.Names = append(d.Names, r.Name)
		t.Add(r.Name, r.Kind, r.Key, r.Entries, r.Bytes, r.Codec, r.Hash, note)
	}
	return d
}
