package register

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Gossip and the bucket bring a record sooner or later, which is too late for a query. So processes also exchange
// records directly. A replica tells more than half of the witnesses of its ring before it acknowledges a span under a
// new record, and a query first hears from at least half of them. One witness is in both halves.

const (
	// callTimeout bounds one exchange. It is long, because a query fails if most witnesses are slower.
	callTimeout = 5 * time.Second
	// patience bounds the wait for witnesses and for the bucket, if a replica can do without them.
	patience = time.Second
)

// witness is a disk whose process keeps the records of its ring: a member of that ring, or an open disk that is absent.
type witness struct {
	disk, ring, zone, addr string
	isHealthy              bool
	// needsProof says that no ring of this process has shown the address. It may come from a copy of the bucket or of a
	// disk, and then leads to the cluster that has the original.
	needsProof bool
}

// witnesses returns the witnesses of all rings in a view. The caller holds mu.
func (r *Register) witnesses(v View) (all []witness) {
	now := time.Now()
	for _, d := range r.look(v) {
		if !d.InRing && isOpen(&d.Holder) {
			rec := r.records[d.Disk]
			all = append(all, witness{
				disk: d.Disk, ring: d.Ring, zone: d.Zone, addr: rec.Addr, needsProof: rec.Addr != rec.memberAddr,
			})
		}
	}
	for name, members := range v.rings() {
		for _, i := range members.Undrained().Instances() {
			all = append(all, witness{
				disk: ringapi.DiskOf(&i), ring: name, zone: i.Zone, addr: i.Addr, isHealthy: isHealthy(members, &i, now),
			})
		}
	}
	return all
}

// responses has the witnesses that have responded. The value is false for a disk that is joining, which is no witness
// yet, because it may lack earlier records, and queries may not know it.
type responses map[witness]bool

// lead is positive if the witnesses of a ring that have responded outweigh the others, and 0 if they weigh the same.
// All zones have the same weight, so that the loss of the largest one leaves a majority. zones is their number.
func (responded responses) lead(witnesses []witness, ringName string) (n, zones int) {
	ahead := map[string]int{}
	all := map[string]int{}
	for _, w := range witnesses {
		switch counts, ok := responded[w]; {
		case w.ring != ringName:
		case counts:
			ahead[w.zone] = ahead[w.zone] + 1
			all[w.zone] = all[w.zone] + 1
		case !ok:
			ahead[w.zone] = ahead[w.zone] - 1
			all[w.zone] = all[w.zone] + 1
		}
	}
	for zone := range all {
		n += ahead[zone] << 20 / all[zone] // in fixed point, so that a tie is exactly 0
	}
	return n, len(all)
}

// areMost reports whether more than half of the witnesses of a ring have responded, or the ring has none.
func (responded responses) areMost(witnesses []witness, ringName string) bool {
	n, zones := responded.lead(witnesses, ringName)
	return n > 0 || zones == 0
}

// areHalf reports whether at least half of the witnesses of a ring have responded.
func (responded responses) areHalf(witnesses []witness, ringName string) bool {
	n, _ := responded.lead(witnesses, ringName)
	return n >= 0
}

// poll exchanges records with some witnesses. It returns the witnesses that have responded as soon as these are enough,
// or when all calls have ended. The remaining calls go on, because a late response is still news.
func (r *Register) poll(
	ctx context.Context, witnesses []witness, news []entry, enough func(responded responses) bool,
) responses {
	byAddr := map[string][]witness{}
	responded := responses{}
	r.mu.Lock()
	for _, w := range witnesses {
		if o := r.owners[w.disk]; o != nil {
			responded[w] = !o.isJoining()
		} else if w.addr != "" {
			byAddr[w.addr] = append(byAddr[w.addr], w)
		}
	}
	r.mu.Unlock()
	results := make(chan responses, len(byAddr))
	for addr, there := range byAddr {
		go func() { results <- r.exchange(context.WithoutCancel(ctx), addr, there, news) }()
	}
	for pending := len(byAddr); pending > 0 && !enough(responded) && ctx.Err() == nil; pending-- {
		select {
		case found := <-results:
			maps.Copy(responded, found)
		case <-ctx.Done():
		}
	}
	return responded
}

// pollAll gives all witnesses a moment to respond.
func (r *Register) pollAll(ctx context.Context, witnesses []witness, news []entry) responses {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	return r.poll(ctx, witnesses, news, func(responses) bool { return false })
}

// exchange makes this process and the one at an address know the same records. It returns those of the expected
// witnesses that are there.
func (r *Register) exchange(ctx context.Context, addr string, expected []witness, news []entry) responses {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	isTrusted := slices.ContainsFunc(expected, func(w witness) bool { return !w.needsProof })
	if !isTrusted && r.cfg.Prove != nil {
		proven, err := r.cfg.Prove(ctx)
		if err != nil {
			return nil
		}
		ctx = proven
	}
	theirs, err := r.reconcile(ctx, addr, expected, news)
	if err != nil {
		return nil
	}
	found := responses{}
	for _, w := range expected {
		if _, ok := theirs.GetCounts()[w.disk]; ok {
			found[w] = !slices.Contains(theirs.GetJoining(), w.disk)
		}
	}
	return found
}

// reconcile makes the calls of an exchange, and returns the last response.
//
// Usually the first call shows equal digests. Otherwise the second sends all records that count, in both directions.
// A closed record is not among them, so a third call corrects the records that the other process still takes for open.
// Without it, a live-store would never learn that an ingester has left, and each query would send all records again.
func (r *Register) reconcile(
	ctx context.Context, addr string, expected []witness, news []entry,
) (*peerpb.Records, error) {
	first, err := r.call(ctx, addr, expected, news, false)
	if err != nil || first.isSame {
		return first.Records, err
	}
	second, err := r.call(ctx, addr, expected, news, true)
	if err != nil || second.isSame || len(second.corrections) == 0 {
		return second.Records, err
	}
	third, err := r.call(ctx, addr, expected, second.corrections, false)
	return third.Records, err
}

// reply is the response to one call, compared with what this process knows after it.
type reply struct {
	*peerpb.Records
	isSame      bool    // the digests are equal
	corrections []entry // later records for those in the response
}

// call sends the news to a process, and learns the records in the response. With full, it also sends all records that
// count.
func (r *Register) call(ctx context.Context, addr string, expected []witness, news []entry, full bool) (reply, error) {
	r.mu.Lock()
	if full {
		news = append(r.current(), news...)
	}
	ours := r.message(news, full)
	for _, w := range expected {
		if rec := r.records[w.disk]; rec != nil {
			ours.Remembered[w.disk] = rec.count
		}
	}
	r.mu.Unlock()
	theirs, err := r.cfg.Exchange(ctx, addr, ours)
	if err != nil {
		return reply{}, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	received, err := r.receive(theirs)
	return reply{Records: theirs, isSame: theirs.GetDigest() == r.digest(), corrections: r.laterThan(received)}, err
}

// laterThan returns the records that replace some which were just received. The caller holds mu.
func (r *Register) laterThan(received []entry) (later []entry) {
	for i := range received {
		if rec := r.records[received[i].Disk]; objectOf(&rec.Holder).compare(objectOf(&received[i].Holder)) > 0 {
			later = append(later, rec.entry)
		}
	}
	return later
}

// Exchange serves the call of another process. What it learns is on its disk before it responds.
func (r *Register) Exchange(_ context.Context, theirs *peerpb.Records) (*peerpb.Records, error) {
	r.mu.Lock()
	remembered := map[string]int64{}
	for disk := range theirs.GetCounts() { // before receive replaces them
		if rec := r.records[disk]; rec != nil {
			remembered[disk] = rec.count
		}
	}
	received, err := r.receive(theirs)
	var news []entry
	if theirs.GetFull() {
		news = r.current()
	}
	news = append(news, r.laterThan(received)...)
	ours := r.message(news, false)
	r.mu.Unlock()
	ours.Remembered = remembered
	if len(received) > 0 {
		r.saveFile()
	}
	return ours, err
}

// message returns a message with some records. The caller holds mu.
func (r *Register) message(news []entry, full bool) *peerpb.Records {
	m := &peerpb.Records{Digest: r.digest(), Full: full, Counts: map[string]int64{}, Remembered: map[string]int64{}}
	for disk, o := range r.owners {
		m.Counts[disk] = o.id.count
		if o.isJoining() {
			m.Joining = append(m.Joining, disk)
		}
	}
	if len(news) > 0 {
		m.Records, _ = json.Marshal(news) // the times of a record are valid
	}
	return m
}

// receive learns what a message says, and returns its records. The caller holds mu.
func (r *Register) receive(m *peerpb.Records) (received []entry, _ error) {
	if len(m.GetRecords()) > 0 {
		if err := json.Unmarshal(m.GetRecords(), &received); err != nil {
			return nil, status.Errorf(codes.InvalidArgument, "malformed records of disks: %v", err)
		}
	}
	for i := range received {
		if !objectName.MatchString(objectOf(&received[i].Holder).name()) {
			return nil, status.Errorf(codes.InvalidArgument, "malformed record of disk %q", received[i].Disk)
		}
		r.learn(&received[i])
	}
	for disk, count := range m.GetRemembered() {
		r.learnCount(disk, count)
	}
	for disk, count := range m.GetCounts() {
		if rec := r.records[disk]; rec != nil {
			rec.heardAt = time.Now()
		}
		r.learnCount(disk, count)
	}
	return received, nil
}

// current returns the records that count. The caller holds mu.
func (r *Register) current() (all []entry) {
	for _, rec := range r.records {
		if r.counts(rec) {
			all = append(all, rec.entry)
		}
	}
	return all
}

// digest is the same in two processes that would judge a result alike. It leaves out what changes every few minutes in
// the record of an open disk. The caller holds mu.
func (r *Register) digest() (sum uint64) {
	for _, rec := range r.records {
		if r.counts(rec) {
			sum += rec.digest
		}
	}
	return sum
}

func digestOf(h *ringapi.Holder) uint64 {
	version := h.Version
	if isOpen(h) {
		version = 0
	}
	return xxhash.Sum64String(fmt.Sprint(h.Disk, " ", version, h.State, h.Copies, h.ZoneAware))
}
