package spanlog

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
)

// ledger knows which records of one topic are in blocks. A topic that is created again gets a new ledger.
//
// The bucket has a [Progress] for each partition. Writing it for every section would add a quarter to the uploads, so
// it is written every savePeriod. In between, a block-builder commits the same value as the metadata of its offset.
// Such a commit counts only if it names this topic's ID and this installation. Any other offset is ignored, and the
// block-builder then repeats what came after the progress in the bucket.
type ledger struct {
	topicID    string
	sawOtherID atomic.Bool // in a commit, since clusterIDs were read

	mu         sync.Mutex
	origin     *origin  // nil until the bucket was reached
	clusterIDs []string // likewise
	parts      map[int32]*ledgerEntry
}

// ledgerEntry holds the state of one partition in this process.
type ledgerEntry struct {
	known   Progress  // the latest that was seen anywhere; empty for none
	readAt  time.Time // when the bucket was last read
	built   Progress  // the last commit of this process
	saved   Progress  // the last one that this process has written to the bucket
	savedAt time.Time
	holeAt  time.Time // since when this process sees that the log begins after known
}

// origin describes where an installation has begun to use a topic.
type origin struct {
	Topic string `json:"topic"`
	// Starts has the offsets before which no record belongs to the installation, or needs a block any more.
	Starts map[int32]int64 `json:"starts,omitempty"`
	// Upgraded says that block-builders of 0.7.0 have worked on the topic for this bucket.
	Upgraded bool `json:"upgraded,omitempty"`
	// IsShared says that the topic belonged to others.
	IsShared bool `json:"shared,omitempty"`
	// ReplacedAt is set, in Unix seconds, if an earlier topic was still open.
	ReplacedAt int64 `json:"replacedAt,omitempty"`
}

const (
	ledgerPrefix = "~kafka/"
	// savePeriod is the time after which the bucket gets the progress of a partition.
	savePeriod = 5 * time.Minute
	// keepPeriod is the time after which the offset of an idle partition is committed again. Kafka forgets an offset a
	// week after its last commit (offsets.retention.minutes).
	keepPeriod = 12 * time.Hour
	// The bucket is read again after these times while Kafka has no valid commit, and while records are missing.
	rereadUncommitted = 30 * time.Second
	rereadHole        = time.Second
)

func (l *ledger) originName() string { return ledgerPrefix + l.topicID + "/origin.json" }

func (l *ledger) progressName(partition int32) string {
	return fmt.Sprintf("%s%s/%d.json", ledgerPrefix, l.topicID, partition)
}

// update calls f with the entry of a partition, and returns a copy of it.
func (l *ledger) update(partition int32, f func(*ledgerEntry)) ledgerEntry {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.parts[partition] == nil {
		l.parts[partition] = new(ledgerEntry)
	}
	f(l.parts[partition])
	return *l.parts[partition]
}

func (l *ledger) entry(partition int32) ledgerEntry {
	return l.update(partition, func(*ledgerEntry) {})
}

func (e *ledgerEntry) learn(p Progress) {
	if p.isAfter(e.known) {
		e.known = p
	}
}

func (l *ledger) identity() (*origin, []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.origin, l.clusterIDs
}

// read learns the progress of a partition in the bucket.
func (l *ledger) read(ctx context.Context, b Bucket, partition int32) error {
	var p Progress
	found, err := getJSON(ctx, b, l.progressName(partition), &p)
	if err == nil {
		l.update(partition, func(e *ledgerEntry) {
			e.readAt = time.Now()
			if found && p.TopicID == l.topicID {
				e.learn(p)
			}
		})
	}
	return err
}

// save writes the progress of a partition to the bucket.
func (l *ledger) save(ctx context.Context, b Bucket, partition int32, p Progress) error {
	if err := putJSON(ctx, b, l.progressName(partition), p); err != nil {
		return err
	}
	l.update(partition, func(e *ledgerEntry) {
		e.saved, e.savedAt = p, time.Now()
		if !e.known.isAfter(p) {
			e.known = p
		}
	})
	return nil
}

// PartitionStatus describes one partition of the topic.
type PartitionStatus struct {
	Begin, End int64    // offsets of the oldest record and behind the newest one
	Built      Progress // of the block-builders
	// Unverified says that blocks may have more records than Built says, because the bucket cannot be read.
	Unverified bool
	// NeedsCommit says that Kafka or the bucket should get Built again, even if no record follows.
	NeedsCommit bool
	// IsCompacted says that Kafka may delete any record, although Begin stays the same.
	IsCompacted bool
}

// Next returns the offset of the first record that is not in a block.
func (s PartitionStatus) Next() int64 { return s.Built.Next() }

// Lost returns the number of records that Kafka has deleted before they were in a block, and that are not marked yet.
func (s PartitionStatus) Lost() int64 {
	if s.Unverified {
		return 0
	}
	return max(0, s.Begin-s.Next())
}

// Status returns all partitions of the topic that can be reached.
func (c *Client) Status(ctx context.Context) (map[int32]PartitionStatus, error) {
	l, _, err := c.currentLedger(ctx)
	if err != nil {
		return nil, err
	}
	return c.status(ctx, l)
}

func (c *Client) status(ctx context.Context, l *ledger) (map[int32]PartitionStatus, error) {
	out, err := c.extents(ctx)
	if err != nil {
		return nil, err
	}
	commits, err := c.commits(ctx, c.groupPrefix+BuilderGroup)
	if err != nil {
		return nil, err
	}
	began, clusterIDs := l.identity()
	earlier := sync.OnceValues(func() (map[int32]commit, error) { return c.commits(ctx, BuilderGroup) })
	inBucket, cancel := context.WithTimeout(ctx, bucketTimeout)
	defer cancel()
	for id, s := range out {
		committed, isValid := l.verify(commits[id], clusterIDs)
		e := l.update(id, func(e *ledgerEntry) { e.learn(committed) })
		if e.isWorthReading(&s, isValid) {
			s.Unverified = began == nil || l.read(inBucket, c.in.Bucket, id) != nil
			e = l.entry(id)
		}
		s.Built = e.known
		if len(s.Built.Boundaries) == 0 {
			if err := s.startAt(began, id, earlier); err != nil {
				return nil, err
			}
		}
		s.Built.TopicID = l.topicID
		s.IsCompacted = c.topic.Load().unwritable() != nil
		isUnsaved := e.saved.Next() != s.Next() && time.Since(e.savedAt) > savePeriod
		isStale := !isValid || committed.Next() != s.Next() || time.Since(committed.Committed()) > keepPeriod
		hasNews := isUnsaved || isStale || s.Built.Uncounted > 0
		s.NeedsCommit = s.End > 0 && !s.Unverified && hasNews
		out[id] = s
	}
	return out, nil
}

// isWorthReading reports whether the bucket may know more of a partition than Kafka: records are missing before the
// known progress, or the partition has records and no valid commit.
func (e *ledgerEntry) isWorthReading(s *PartitionStatus, hasValidCommit bool) bool {
	age := time.Since(e.readAt)
	hasHole := s.Begin > e.known.Next()
	isUncommitted := !hasValidCommit && s.End > 0
	return (hasHole && age > rereadHole) || (isUncommitted && age > rereadUncommitted)
}

// startAt sets the first offset of a partition, from the origin or from an earlier release. The origin may be nil.
func (s *PartitionStatus) startAt(began *origin, partition int32, earlier func() (map[int32]commit, error)) error {
	s.Built = began.start(partition)
	mayBeUpgraded := began == nil || began.Upgraded
	if s.End <= 0 || !mayBeUpgraded {
		return nil
	}
	all, err := earlier()
	if err != nil && !IsDenied(err) {
		return err
	}
	if p, isTempod := all[partition].position(); isTempod && p.Next() >= s.Next() {
		s.Built = p
	}
	return nil
}

// start returns the progress of a partition on which no block-builder has worked. The origin may be nil.
func (o *origin) start(partition int32) Progress {
	if o == nil {
		return Progress{Boundaries: []Boundary{{}}}
	}
	p := Progress{Floor: o.Starts[partition], Boundaries: []Boundary{{o.Starts[partition], o.ReplacedAt}}}
	if o.ReplacedAt > 0 { // no live-store can read what came before, and queries learn of its loss only later
		p.Boundaries = slices.Insert(p.Boundaries, 0, Boundary{Offset: -1})
	}
	return p
}

// verify returns the progress in a commit, if it is about this topic and this installation. While the bucket is down
// the IDs of the installation are unknown, and the name of the group has to do.
func (l *ledger) verify(committed commit, clusterIDs []string) (p Progress, isValid bool) {
	if json.Unmarshal([]byte(committed.metadata), &p) != nil || p.TopicID != l.topicID || p.Next() != committed.offset {
		return Progress{}, false
	}
	if clusterIDs != nil && !slices.Contains(clusterIDs, p.Cluster) {
		l.sawOtherID.Store(true)
		return Progress{}, false
	}
	return p, true
}

// extents returns the beginning and the end of the partitions that can be reached.
func (c *Client) extents(ctx context.Context) (map[int32]PartitionStatus, error) {
	begin, err := c.admin.ListStartOffsets(ctx, c.cfg.Topic)
	if err = unlessPartial(err); err != nil {
		return nil, fmt.Errorf("kafka: %w", err)
	}
	end, err := c.admin.ListEndOffsets(ctx, c.cfg.Topic)
	if err = unlessPartial(err); err != nil {
		return nil, fmt.Errorf("kafka: %w", err)
	}
	out := map[int32]PartitionStatus{}
	for partition, e := range end[c.cfg.Topic] {
		if b, ok := begin.Lookup(c.cfg.Topic, partition); ok && b.Err == nil && e.Err == nil {
			out[partition] = PartitionStatus{Begin: b.Offset, End: e.Offset}
		}
	}
	return out, nil
}

var errNoBucket = errors.New("the bucket has not been reached yet")

// sign returns the ledger to which a progress belongs, and adds the ID of the installation. It asks Kafka for the ID of
// the topic, because the records may have come from a topic that was created after the progress was read.
func (c *Client) sign(ctx context.Context, p *Progress) (*ledger, error) {
	l, _, err := c.currentLedger(kadm.WithAuthorizedOps(ctx)) // the option bypasses the client's cache
	if err != nil {
		return nil, err
	}
	if l.topicID != p.TopicID {
		return nil, ErrNewTopic
	}
	_, ids := l.identity()
	if ids == nil {
		return nil, errNoBucket
	}
	p.Cluster = ids[0]
	return l, nil
}

// Commit records that blocks have the records from the end of a progress up to offset. The caller must count
// the lost records that the result no longer calls Uncounted. That holds after an error too, because the bucket can
// take a progress that Kafka then refuses.
func (c *Client) Commit(
	ctx context.Context, partition int32, from Progress, offset int64, now time.Time,
) (Progress, error) {
	p := from.with(offset, now)
	p.Uncounted = 0
	l, err := c.sign(ctx, &p)
	if err != nil {
		return from, err
	}
	e := l.entry(partition)
	if from.Uncounted > 0 || (e.saved.Next() != offset && time.Since(e.savedAt) > savePeriod) {
		if err := l.save(ctx, c.in.Bucket, partition, p); err != nil {
			return from, err
		}
	}
	if err := c.commit(ctx, c.groupPrefix+BuilderGroup, partition, offset, p); err != nil {
		return p, err
	}
	l.update(partition, func(e *ledgerEntry) {
		e.built = p
		e.learn(p)
	})
	return p, nil
}

// CommitRescued is [Client.Commit] for a live-store that has uploaded records which Kafka has deleted. It needs no
// permission on the group of the block-builders: they read the bucket when they find that records are missing.
func (c *Client) CommitRescued(ctx context.Context, partition int32, p Progress, offset int64, now time.Time) error {
	_, err := c.saveProgress(ctx, partition, p.with(offset, now))
	return err
}

func (c *Client) saveProgress(ctx context.Context, partition int32, p Progress) (Progress, error) {
	l, err := c.sign(ctx, &p)
	if err != nil {
		return p, err
	}
	return p, l.save(ctx, c.in.Bucket, partition, p)
}

// SaveCommits writes to the bucket what this process has committed only to Kafka so far.
func (c *Client) SaveCommits(ctx context.Context) (err error) {
	a := c.admitted.Load()
	if a == nil {
		return nil
	}
	unsaved := map[int32]Progress{}
	a.ledger.mu.Lock()
	for id, e := range a.ledger.parts {
		if e.built.isAfter(e.saved) && !e.known.isAfter(e.built) {
			unsaved[id] = e.built
		}
	}
	a.ledger.mu.Unlock()
	for id, p := range unsaved {
		err = errors.Join(err, a.ledger.save(ctx, c.in.Bucket, id, p))
	}
	return err
}
