package spanlog

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
)

// ErrRefused reports that this process must not use the topic. The error says why.
var ErrRefused = errors.New("the topic is refused")

// admission is the last decision on whether this process may use the topic. It never changes.
type admission struct {
	ledger    *ledger
	brokerID  kadm.TopicID // zero as long as the brokers have named none
	doubt     error        // why the bucket has not confirmed that the ledger belongs to the topic; nil if it has
	refusal   error
	starts    map[int32]int64 // where the partitions began when this process first saw the topic
	decidedAt time.Time
	claimedAt time.Time
}

// isAbout reports whether the admission, which may be nil, is about a topic. While brokers are upgraded, only some of
// them name its ID, so a missing ID is no sign of another topic.
func (a *admission) isAbout(topic kadm.TopicDetail) bool {
	return a != nil && (topic.ID == a.brokerID || !hasID(topic))
}

// admissionLasts is the time after which a process that does not watch the topic decides again.
const admissionLasts = time.Minute

// claim names the installation that owns a topic. It is the metadata of an offset in a consumer group that has no
// members, because that is the only place in Kafka that a client can write without adding a record to the topic.
type claim struct {
	Cluster string `json:"cluster"`
	Label   string `json:"label"`
}

func (c *Client) ownerGroup() string { return defaultGroupPrefix(c.cfg.Topic) + "owner" }

// describeTopic returns the topic, or an error if the brokers do not have it.
func (c *Client) describeTopic(ctx context.Context) (kadm.TopicDetail, error) {
	cluster, err := c.admin.Metadata(ctx, c.cfg.Topic)
	topic := cluster.Topics[c.cfg.Topic]
	if err == nil {
		err = topic.Err
	}
	if err == nil && len(topic.Partitions) == 0 {
		err = ErrNoTopic
	}
	if err != nil {
		return topic, fmt.Errorf("kafka: topic %s: %w", c.cfg.Topic, err)
	}
	return topic, nil
}

// currentLedger returns the ledger of the topic that the brokers have now, unless this process must not use the topic.
func (c *Client) currentLedger(ctx context.Context) (*ledger, kadm.TopicDetail, error) {
	topic, err := c.describeTopic(ctx)
	if err != nil {
		return nil, topic, err
	}
	a := c.admitted.Load()
	if !a.isAbout(topic) || time.Since(a.decidedAt) > admissionLasts {
		if a, err = c.admit(ctx, false); err != nil {
			return nil, topic, err
		}
	}
	return a.ledger, topic, a.refusal
}

// refusal returns why this process must not use the topic, as far as it knows without a request.
func (c *Client) refusal() error {
	if a := c.admitted.Load(); a != nil {
		return a.refusal
	}
	return nil
}

// isAdmitted reports whether this process is known to be allowed on the topic.
func (c *Client) isAdmitted() bool { return c.admitted.Load() != nil && c.refusal() == nil }

// admit decides whether this process may use the topic. Without again, a decision about the same topic stands.
//
// A process refuses only on evidence that the topic is another's. An outage of the bucket, or a missing permission on
// a consumer group, leaves it on the topic, because Kafka keeps the spans during such an outage.
func (c *Client) admit(ctx context.Context, again bool) (*admission, error) {
	if err := c.admitting.LockContext(ctx); err != nil {
		return nil, err
	}
	defer c.admitting.Unlock()
	topic, err := c.describeTopic(kadm.WithAuthorizedOps(ctx)) // the option bypasses the client's cache
	if err != nil {
		return nil, err
	}
	last := c.admitted.Load()
	if last.isAbout(topic) && !again && time.Since(last.decidedAt) <= admissionLasts {
		return last, nil
	}
	a, err := c.nextAdmission(ctx, last, topic)
	if err != nil {
		return nil, err
	}
	if err := c.adopt(ctx, topic, a.ledger.topicID); err != nil {
		return nil, err
	}
	a.decidedAt = time.Now()
	a.refusal = c.decide(ctx, a)
	if a.refusal != nil && !errors.Is(a.refusal, ErrRefused) {
		return nil, a.refusal
	}
	c.admitted.Store(a)
	return a, nil
}

// nextAdmission returns an admission to be decided. It continues the last one, unless the topic is another.
func (c *Client) nextAdmission(ctx context.Context, last *admission, topic kadm.TopicDetail) (*admission, error) {
	if last.isAbout(topic) && last.doubt == nil {
		return new(*last), nil
	}
	id, doubt := c.identify(ctx, topic)
	if doubt != nil {
		id = c.presumeID(ctx, last, topic)
	}
	var a admission
	var err error
	if last != nil && last.ledger.topicID == id {
		a = *last
	} else {
		a.ledger = &ledger{topicID: id, parts: map[int32]*ledgerEntry{}}
		a.starts, err = c.beginnings(ctx)
	}
	if hasID(topic) {
		a.brokerID = topic.ID
	}
	a.doubt = doubt
	return &a, err
}

func (c *Client) beginnings(ctx context.Context) (map[int32]int64, error) {
	all, err := c.extents(ctx)
	starts := map[int32]int64{}
	for id, s := range all {
		if s.Begin > 0 {
			starts[id] = s.Begin
		}
	}
	return starts, err
}

// ownership has what Kafka and the bucket say about whose topic this is.
type ownership struct {
	claim       claim
	claimOffset int64
	isClaimed   bool
	isOwn       bool // the claim is this installation's

	began     *origin  // nil if the bucket has no note of the topic
	ids       []string // of this installation
	bucketErr error    // began and ids are only remembered, and nothing may be noted

	earlier    map[int32]commit // of the block-builders of Tempo or an earlier release
	isUpgraded bool             // these were this installation's
	stranger   string           // names the owner if that is another installation
}

// decide returns a refusal, or another error if Kafka has failed. It claims a topic that has no owner.
func (c *Client) decide(ctx context.Context, a *admission) error {
	o, err := c.readOwnership(ctx, a)
	if err != nil {
		return err
	}
	c.stranger = ""
	acceptsStranger := c.cfg.ForeignTopic == foreignShare || c.cfg.ForeignTopic == foreignTakeOver
	if o.stranger != "" && !acceptsStranger {
		if o.isClaimed || o.bucketErr == nil {
			c.stranger = o.stranger
		}
		return fmt.Errorf("kafka: %w: %s belongs to %s; name a topic of its own for this cluster in "+
			"ingest.kafka.topic, or set ingest.kafka.foreign_topic to share or take_over", ErrRefused, c.cfg.Topic, o.stranger)
	}
	if o.bucketErr != nil {
		return nil
	}
	err = c.begin(ctx, a.ledger, c.originOf(o, a), o.ids)
	if errors.Is(err, ErrRefused) {
		return err
	}
	if err != nil {
		c.log.Warn("cannot note in the bucket that this cluster uses the Kafka topic, retrying", "err", err)
	}
	if !o.isOwn && c.cfg.ForeignTopic == foreignShare {
		return nil
	}
	return c.keepClaim(ctx, o, a)
}

// readOwnership returns an error only if Kafka has failed.
func (c *Client) readOwnership(ctx context.Context, a *admission) (*ownership, error) {
	claims, err := c.awaitCommits(ctx, c.ownerGroup())
	if err != nil && !IsDenied(err) {
		return nil, err
	}
	o := &ownership{claimOffset: claims[0].offset}
	o.isClaimed = json.Unmarshal([]byte(claims[0].metadata), &o.claim) == nil && o.claim.Cluster != ""
	o.began, o.ids = a.ledger.identity()
	o.bucketErr = a.doubt // nothing may be noted under an ID that is only presumed
	if o.bucketErr == nil {
		o.began, o.ids, o.bucketErr = c.readIdentity(ctx, a.ledger, o.claim.Cluster)
	}
	if o.bucketErr != nil {
		c.log.Debug("cannot read from the bucket whose topic this is", "err", o.bucketErr)
	}
	if o.began == nil || (o.began.IsShared && !o.isClaimed) {
		o.earlier, err = c.awaitCommits(ctx, BuilderGroup)
		if err != nil && !IsDenied(err) {
			return nil, err
		}
	}
	o.isUpgraded, o.stranger, err = c.judgeEarlier(ctx, o.earlier, o.bucketErr == nil)
	if err != nil {
		return nil, err
	}
	hasOwnLabel := o.isClaimed && o.claim.Label == c.in.Label
	o.isOwn = slices.Contains(o.ids, o.claim.Cluster) || (o.ids == nil && hasOwnLabel)
	switch {
	case o.isOwn:
		o.stranger = ""
	case o.isClaimed:
		o.stranger = fmt.Sprintf("another installation of tempod (label %q, ID %q)", o.claim.Label, o.claim.Cluster)
	case c.stranger != "": // Kafka deletes the claim with the topic, and its owner must get it back
		o.stranger = c.stranger
	}
	return o, nil
}

// originOf returns where this installation has begun in the topic, or where it begins now.
func (c *Client) originOf(o *ownership, a *admission) *origin {
	if o.began != nil {
		return o.began
	}
	began := &origin{Topic: c.cfg.Topic, Starts: a.starts, Upgraded: o.isUpgraded}
	began.IsShared = o.stranger != "" && c.cfg.ForeignTopic == foreignShare
	takesOver := c.cfg.ForeignTopic == foreignTakeOver && (o.isOwn || !o.isClaimed)
	if o.isUpgraded || takesOver {
		began.Starts = continueAt(a.starts, o.earlier)
	}
	return began
}

// keepClaim makes or renews the claim of this installation.
func (c *Client) keepClaim(ctx context.Context, o *ownership, a *admission) error {
	isDue := !o.isOwn || time.Since(a.claimedAt) >= keepPeriod
	err := c.renewClaim(ctx, claim{o.ids[0], c.in.Label}, o.claimOffset, isDue)
	if !isDue { // the next admission moves the offset
		return nil
	}
	a.claimedAt = time.Now()
	if IsDenied(err) { // a distributor may lack the permission, and leaves the claim to the readers
		return nil
	}
	return err
}

// renewClaim commits a claim if that is due, or if partition 0 has grown beyond the claim's offset. Tools that watch
// Kafka take the group for a consumer, so an offset that stood still would show as a lag that grows for ever.
func (c *Client) renewClaim(ctx context.Context, owner claim, offset int64, isDue bool) error {
	end, err := c.End(ctx, 0)
	if err != nil { // a partition without a leader must not delay the claim
		end = offset
	}
	if end == offset && !isDue {
		return nil
	}
	return c.commit(ctx, c.ownerGroup(), 0, end, owner)
}

// readIdentity returns the origin of the topic and the IDs of the installation. It reads what the ledger lacks. The
// processes that start an installation together each add an ID, so an unknown ID may be its own.
func (c *Client) readIdentity(ctx context.Context, l *ledger, owner string) (*origin, []string, error) {
	ctx, cancel := context.WithTimeout(ctx, bucketTimeout)
	defer cancel()
	began, ids := l.identity()
	if l.sawOtherID.Swap(false) || ids == nil || (owner != "" && !slices.Contains(ids, owner)) {
		fresh, err := c.in.Bucket.ClusterIDs(ctx)
		if err != nil {
			return began, ids, err
		}
		ids = fresh
	}
	if began != nil {
		return began, ids, nil
	}
	var stored origin
	found, err := getJSON(ctx, c.in.Bucket, l.originName(), &stored)
	if found {
		began = &stored
		l.setIdentity(began, ids)
	}
	return began, ids, err
}

func (l *ledger) setIdentity(began *origin, ids []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.origin, l.clusterIDs = began, ids
}

// judgeEarlier says whose offsets the group without a prefix has. Block-builders of 0.7.0 name no installation, so they
// count as this one's unless its bucket has no block.
func (c *Client) judgeEarlier(
	ctx context.Context, earlier map[int32]commit, hasBucket bool,
) (isUpgraded bool, stranger string, _ error) {
	var hasBuilt bool
	for _, committed := range earlier {
		_, isTempod := committed.position()
		isUpgraded, hasBuilt = isUpgraded || isTempod, hasBuilt || committed.offset > 0
	}
	switch {
	case !hasBuilt:
		return isUpgraded, "", nil
	case !isUpgraded:
		return false, "Tempo, whose consumer group " + BuilderGroup + " has offsets in it", nil
	case !hasBucket:
		return true, "", nil
	}
	hasBlocks, err := c.in.Bucket.HasBlocks(ctx)
	if err != nil || hasBlocks {
		return true, "", err
	}
	return false, "an installation of tempod 0.7.0 with another bucket", nil
}

// continueAt returns the offsets of earlier block-builders, and the beginnings of the partitions without one.
func continueAt(beginnings map[int32]int64, earlier map[int32]commit) map[int32]int64 {
	starts := map[int32]int64{}
	maps.Copy(starts, beginnings)
	for id, committed := range earlier {
		starts[id] = committed.offset
	}
	return starts
}

// begin settles the topics that the installation has used before, and notes this one, before any span is written.
func (c *Client) begin(ctx context.Context, l *ledger, began *origin, ids []string) error {
	ctx, cancel := context.WithTimeout(ctx, bucketTimeout)
	defer cancel()
	stored, _ := l.identity()
	if stored != nil {
		l.setIdentity(stored, ids)
	}
	if stored != nil && c.hasBegun == l {
		return nil
	}
	wasReplaced, err := c.syncOpen(ctx, l, c.writes(), false)
	if err != nil {
		return err
	}
	if stored == nil {
		if wasReplaced {
			began.ReplacedAt = time.Now().Unix()
		}
		if err := putJSON(ctx, c.in.Bucket, l.originName(), began); err != nil {
			return err
		}
		l.setIdentity(began, ids)
	}
	c.hasBegun = l
	return nil
}

// writes reports whether this process may write spans to the topic.
func (c *Client) writes() bool { return c.in.IsWriter && c.in.InUse() }
