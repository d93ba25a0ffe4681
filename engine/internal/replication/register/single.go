package register

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// heldAlone is the ring in the record of a process that is no part of a cluster. No ring has this name, so no cluster
// takes the disk for one of its own.
const heldAlone = "single"

// renewPeriod is the time between two writes of the record while the disk has spans outside the bucket. After two such
// periods without a write, a successor on a new disk takes the process for dead, and answers queries again.
const renewPeriod = 10 * time.Second

// Single keeps the record of a process that is no part of a cluster, and implements replica.Record.
//
// The record says at which times the disk has spans that are not in the bucket. Only other processes need it, such as a
// successor on a new disk. So it never refuses a push. The mutex of its [Register] guards its fields.
type Single struct {
	r        *Register
	instance string
	stores   []Store
	disks    []string // under which its replicas have kept records of their own, as members of a cluster
	wake     chan struct{}

	id          identity
	arrivals    int
	isAnnounced bool // the bucket has had time to learn that the disk has spans
}

// KeepSingle starts the record of a process that is no part of a cluster. dir must be lost together with the spans.
// Call [Single.Run] before the replicas run, and end it after they have ended.
func (r *Register) KeepSingle(instance, dir string) *Single {
	s := &Single{r: r, instance: instance, wake: make(chan struct{}, 1), id: loadIdentity(dir)}
	r.mu.Lock()
	defer r.mu.Unlock()
	if s.id.disk == "" {
		s.renew()
	}
	r.single = s
	return s
}

// Add adds the spans of a replica with its directory to the record. Call it before Run.
func (s *Single) Add(store Store, dir string) {
	disk := loadIdentity(dir).disk
	s.r.mu.Lock()
	defer s.r.mu.Unlock()
	s.stores = append(s.stores, store)
	if disk != "" && disk != s.id.disk {
		s.disks = append(s.disks, disk)
	}
}

// has reports whether an ID belongs to the disk of this process. The caller holds mu.
func (s *Single) has(disk string) bool { return disk == s.id.disk || slices.Contains(s.disks, disk) }

// Disk returns the ID of the disk.
func (s *Single) Disk() string {
	s.r.mu.Lock()
	defer s.r.mu.Unlock()
	return s.id.disk
}

// renew gives the disk a new ID. The caller holds mu.
func (s *Single) renew() {
	var err error
	s.id, err = s.id.renewed()
	if err != nil {
		s.r.log.Warn("cannot store the ID of the disk, so the next start will look like a new disk", "err", err)
	}
}

// Run keeps the record up to date until ctx ends. It then writes the last record.
func (s *Single) Run(ctx context.Context) error {
	s.r.refresh(context.WithoutCancel(ctx)) // the disk may be an older copy, which must not replace the record
	for ctx.Err() == nil {
		if s.update() {
			s.announce(ctx)
		}
		select {
		case <-ctx.Done():
		case <-s.wake:
		case <-time.After(lookPeriod):
		}
	}
	s.update()
	if err := s.r.writeDue(context.WithoutCancel(ctx), false); err != nil {
		s.r.log.Warn("the bucket lacks the last record of this process", "err", err)
	}
	return nil
}

// update makes the record describe the disk as it is now. It reports whether the disk has spans that are not announced.
func (s *Single) update() (isNews bool) {
	r := s.r
	r.mu.Lock()
	arrivals := s.arrivals
	r.mu.Unlock()
	var spans extent
	for _, store := range s.stores {
		spans = spans.union(heldBy(store, 0))
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if spans.isEmpty() && s.arrivals != arrivals { // a span has come just now
		nudge(s.wake)
		return false
	}
	known := cmp.Or(r.records[s.id.disk], new(record))
	if !s.id.hasHad(known.count) {
		r.log.Warn("this disk is an older copy of the disk that has run here; it lacks the later spans", "disk", s.id.disk)
		s.renew()
		known = new(record)
	}
	h := ringapi.Holder{Disk: s.id.disk, Version: known.Version, Ring: heldAlone, Instance: s.instance, Partition: -1}
	if !spans.isEmpty() {
		known.isDue = true // the last process may have ended before the bucket had the record
		h = holding(h, spans, ringapi.Spread{Copies: 1})
		if h != known.Holder || time.Since(known.learnedAt) >= renewPeriod {
			s.change(h)
		}
		return !s.isAnnounced
	}
	if known.State == ringapi.HolderHolds {
		h = holding(h, extent{known.From, known.To}, ringapi.Spread{Copies: 1})
		h.State = ringapi.HolderUploaded
		h.UploadedAt = time.Now().UTC()
		s.change(h)
	}
	s.isAnnounced = false
	for _, disk := range s.disks {
		if rec := r.records[disk]; rec != nil && rec.State == ringapi.HolderHolds && !rec.InKafka {
			earlier := rec.Holder
			earlier.UploadedAt = time.Now().UTC()
			r.close(earlier, ringapi.HolderUploaded)
		}
	}
	r.announce() // for a push whose spans were uploaded at once
	return false
}

// change makes a record the next version. The caller holds mu, which it releases meanwhile.
func (s *Single) change(h ringapi.Holder) {
	id := s.id
	s.r.mu.Unlock()
	next, err := id.storeNextCount()
	s.r.mu.Lock()
	if err == nil { // a full disk is reported by the store
		s.id.first = cmp.Or(id.first, next)
		s.id.count = next
	}
	h.Version = max(time.Now().UnixMilli(), h.Version+1)
	s.r.learn(&entry{Holder: h, Count: s.id.count, installation: s.r.installation}).isDue = true
	nudge(s.r.wake)
}

// announce gives the bucket a moment to take the record, and another installation the time to read it.
func (s *Single) announce(ctx context.Context) {
	r := s.r
	briefly, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	r.mu.Lock()
	isDown := r.failure != nil
	hasCompany := len(r.pendingElsewhere()) > 0
	r.mu.Unlock()
	if !isDown && r.writeDue(briefly, false) == nil && hasCompany { // after a failure, the register goes on trying
		_ = clock.Sleep(ctx, freshFor) // the last record follows if ctx has ended
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	s.isAnnounced = true
	r.announce()
}

// Uploader is a store that can upload all its spans at once. *recent.Store is one.
type Uploader interface {
	Store
	Flush(ctx context.Context) error
}

// UploadForOthers uploads the spans of a store whenever the senders have moved to another installation, until ctx ends.
// ECS, for example, drains the old task for five minutes before it stops it, and the new task needs its spans.
func (s *Single) UploadForOthers(ctx context.Context, store Uploader) error {
	r := s.r
	earlier := 0
	for clock.Sleep(ctx, renewPeriod) == nil {
		r.mu.Lock()
		isQuiet := s.arrivals == earlier
		earlier = s.arrivals
		r.mu.Unlock()
		if !isQuiet || heldBy(store, 0).isEmpty() {
			continue
		}
		r.refresh(ctx)
		r.mu.Lock()
		isAwaited := len(r.pendingOf(senior, junior)) > 0
		r.mu.Unlock()
		if isAwaited {
			_ = store.Flush(ctx) // the store reports failed uploads, and repeats them
		}
	}
	return nil
}

// NoteArrival must be called after a push is stored.
func (s *Single) NoteArrival() {
	s.r.mu.Lock()
	defer s.r.mu.Unlock()
	s.arrivals++
}

// Admit delays the first push after all spans were uploaded, until the record is announced.
func (s *Single) Admit(ctx context.Context, _ ringapi.Spread) error {
	s.r.mu.Lock()
	defer s.r.mu.Unlock()
	if !s.isAnnounced {
		nudge(s.wake)
		s.r.await(ctx)
	}
	return nil
}

// Refusal returns nil, because a single process takes spans whatever the bucket does.
func (*Single) Refusal() error { return nil }

// FewestCopies returns 0, because a single process promises no more than one copy.
func (*Single) FewestCopies() int { return 0 }
